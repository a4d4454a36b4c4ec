package dev.isochrone.zone.scan.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanPage;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the next rows of a scan for a caller on this node, as a stream of gRPC would. Nothing stays
 * open afterwards. Thread-safe; never blocks.
 */
public final class ScanChunk extends ServerCallStreamObserver<dev.isochrone.api.v1.ScanPage> {
  /** The chunk ends after the page that exceeds this size. */
  private static final int BYTES_MAX = 2 << 20;

  private final CompletableFuture<Outcome<ScanPage<ScannedRow>>> result = new CompletableFuture<>();

  @GuardedBy("this") private final dev.isochrone.api.v1.ScanPage.Builder pages =
      dev.isochrone.api.v1.ScanPage.newBuilder();

  @GuardedBy("this") private long bytes;

  private volatile Runnable onCancel = () -> {};

  private ScanChunk() {}

  /**
   * Returns one page with at most the request's limit of rows. A refusal after the first rows only
   * ends it.
   */
  public static CompletableFuture<Outcome<ScanPage<ScannedRow>>> read(
      ScanManager scans, ScanForwarder forwarder, RequestStats stats, ScanRequest request) {
    ScanChunk chunk = new ScanChunk();
    Context.CancellableContext context = Context.ROOT.withCancellation();
    context.run(
        () ->
            ScanCall.serve(
                scans,
                Optional.of(forwarder),
                /* views= */ Optional.empty(),
                stats,
                request.header().requestId(),
                ScanWire.toProto(request),
                chunk));
    return chunk.result.whenComplete(
        (page, failure) -> {
          context.close();
          chunk.onCancel.run();
        });
  }

  @Override
  public void onNext(dev.isochrone.api.v1.ScanPage page) {
    if (add(page) > BYTES_MAX) {
      onCompleted();
    }
  }

  private synchronized long add(dev.isochrone.api.v1.ScanPage page) {
    pages
        .setHeader(page.getHeader())
        .addAllRow(page.getRowList())
        .setResumeToken(page.getResumeToken());
    bytes += page.getSerializedSize();
    return bytes;
  }

  private synchronized dev.isochrone.api.v1.ScanPage joined() {
    return pages.build();
  }

  @Override
  public void onCompleted() {
    result.complete(ScanWire.fromProto(joined()));
  }

  @Override
  public void onError(Throwable failure) {
    if (joined().hasHeader()) {
      onCompleted();
    } else {
      result.complete(Outcome.refused(GrpcRefusals.ofRead((StatusRuntimeException) failure)));
    }
  }

  @Override
  public boolean isReady() {
    return !result.isDone();
  }

  @Override
  public boolean isCancelled() {
    return result.isDone();
  }

  @Override
  public void setOnCancelHandler(Runnable handler) {
    onCancel = handler;
  }

  @Override
  public void setOnReadyHandler(Runnable handler) {}

  @Override
  public void setCompression(String compression) {}

  @Override
  public void setMessageCompression(boolean enable) {}

  @Override
  public void disableAutoInboundFlowControl() {}

  @Override
  public void request(int count) {}
}
