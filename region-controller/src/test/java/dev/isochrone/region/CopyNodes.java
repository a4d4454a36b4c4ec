package dev.isochrone.region;

import static org.awaitility.Awaitility.await;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.api.internal.v1.RegisterNodeRequest;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.region.directory.Places;
import dev.isochrone.server.ListenConfig;
import dev.isochrone.server.RpcServer;
import dev.isochrone.wire.EndpointWire;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The three nodes of a region. They only serve a copy of the directories. */
final class CopyNodes extends DirectoriesGrpc.DirectoriesImplBase implements AutoCloseable {
  private final List<RpcServer> servers = new ArrayList<>();
  volatile int readableLevel = FormatLevel.NEWEST;
  private volatile FetchAnswer copy = FetchAnswer.getDefaultInstance();

  /** Starts the nodes, and registers them. */
  void register(Controllers controllers, Region region) throws IOException {
    for (int i = 0; i < 3; i++) {
      RpcServer server = RpcServer.listen(ListenConfig.loopback(0), List.of(this));
      servers.add(server);
      RegisterNodeRequest.Builder request =
          Controllers.report(region, Places.node(region, i)).toBuilder();
      request.getNodeBuilder().getInternalBuilder().setHost("127.0.0.1").setPort(server.port());
      var _ = controllers.callLeader(at -> at.registerNode(request.build()), region);
    }
  }

  /** Copies the directories of a controller until they are as expected. */
  FetchAnswer copyFrom(Controllers controllers, String id, Predicate<FetchAnswer> isExpected) {
    copy =
        await()
            .atMost(Duration.ofMinutes(2))
            .ignoreExceptions()
            .until(() -> controllers.at(id).fetch(FetchRequest.getDefaultInstance()), isExpected);
    return copy;
  }

  /** Tells a controller that lacks the directories where a copy is, as a node's fetch does. */
  void askForNewer(Controllers controllers, String id, FetchAnswer known) {
    FetchRequest.Builder request =
        FetchRequest.newBuilder().setClusterId(known.getDirectory().getClusterId());
    request.setNode(
        EndpointWire.toProto(new Endpoint(new NodeId("node"), "127.0.0.1", servers.get(0).port())));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            Controllers.refusal(() -> controllers.at(id).fetch(request.build()))
                .filter(why -> why.message().contains("not joined a cluster"))
                .isPresent());
  }

  void stop(int node) {
    servers.get(node).close();
  }

  @Override
  public void fetch(FetchRequest request, StreamObserver<FetchAnswer> observer) {
    observer.onNext(copy);
    observer.onCompleted();
  }

  @Override
  public void readableFormats(
      ReadableFormatsRequest request, StreamObserver<ReadableFormatsAnswer> observer) {
    observer.onNext(ReadableFormatsAnswer.newBuilder().setNewestFormatLevel(readableLevel).build());
    observer.onCompleted();
  }

  @Override
  public void close() {
    servers.forEach(RpcServer::close);
  }
}
