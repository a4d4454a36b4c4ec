package dev.isochrone.region.grpc;

import dev.isochrone.api.internal.v1.KeyDirectoryGrpc;
import dev.isochrone.api.internal.v1.SetKeysRequest;
import dev.isochrone.api.v1.KeyChangeAnswer;
import dev.isochrone.region.control.ControlPlane;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import io.grpc.stub.StreamObserver;

/** {@code isochrone.internal.v1.KeyDirectory}. Controllers never see an unwrapped key. */
public final class KeyDirectoryService extends KeyDirectoryGrpc.KeyDirectoryImplBase {
  private final ControlPlane controlPlane;

  public KeyDirectoryService(ControlPlane controlPlane) {
    this.controlPlane = controlPlane;
  }

  @Override
  public void setKeys(SetKeysRequest request, StreamObserver<KeyChangeAnswer> observer) {
    DirectoriesService.respond(
        observer,
        DirectoriesService.execute(
            () ->
                controlPlane
                    .nodes()
                    .change(
                        DirectoriesWire.cluster(request.getClusterId()),
                        new RegionDirectoryCommand.SetKeys(
                            FetchedDirectoryWire.keys(request.getKeys())))),
        state ->
            KeyChangeAnswer.newBuilder().setVersion(state.keys().orElseThrow().version()).build());
  }
}
