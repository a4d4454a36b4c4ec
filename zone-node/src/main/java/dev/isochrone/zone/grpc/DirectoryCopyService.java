package dev.isochrone.zone.grpc;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsAnswer;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The calls of {@code isochrone.internal.v1.Directories} that a node answers: it returns its own
 * copy of the directory to a controller that lost its disk or a node that reaches none, and what it
 * can read.
 */
public final class DirectoryCopyService extends DirectoriesGrpc.DirectoriesImplBase {
  private final ClusterId cluster;
  private final Supplier<Optional<FetchedDirectory>> newest;

  public DirectoryCopyService(ClusterId cluster, Supplier<Optional<FetchedDirectory>> newest) {
    this.cluster = cluster;
    this.newest = newest;
  }

  @Override
  public void readableFormats(
      ReadableFormatsRequest request, StreamObserver<ReadableFormatsAnswer> observer) {
    observer.onNext(
        ReadableFormatsAnswer.newBuilder().setNewestFormatLevel(FormatLevel.NEWEST).build());
    observer.onCompleted();
  }

  @Override
  public void fetch(FetchRequest request, StreamObserver<FetchAnswer> observer) {
    Optional<FetchedDirectory> copy = newest.get();
    if (copy.isEmpty() || !request.getClusterId().equals(cluster.hex())) {
      Refusal refusal =
          Refusal.of(RefusalCode.WRONG_CLUSTER, "this node has no directory of that cluster");
      observer.onError(GrpcRefusals.toStatus(refusal, /* requestId= */ ""));
      return;
    }
    boolean isNewer =
        copy.get().globalVersion() > request.getKnownGlobal()
            || copy.get().regionVersion() > request.getKnownRegion();
    observer.onNext(
        isNewer ? FetchedDirectoryWire.toProto(copy.get()) : FetchAnswer.getDefaultInstance());
    observer.onCompleted();
  }
}
