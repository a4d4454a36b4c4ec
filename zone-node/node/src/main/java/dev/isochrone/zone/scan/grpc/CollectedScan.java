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
 * Reads the next rows of a scan for a caller on this node. It poses as the response stream of a
 * gRPC call, so that {@link ScanCall} serves it like any client, and joins the pages that it gets
 * into one. Nothing stays open afterwards. Thread-safe; never blocks.
 */
public final class CollectedScan extends ServerCallStreamObserver<dev.isochrone.api.v1.ScanPage> {
  /** The chunk ends after the page that exceeds this size. */
  private static final int BYTES_MAX = 2 << 20;

  private final CompletableFuture<Outcome<dev.isochrone.api.v1.ScanPage>> result =
      new CompletableFuture<>();

  @GuardedBy("this") private final dev.isochrone.api.v1.ScanPage.Builder pages =
      dev.isochrone.api.v1.ScanPage.newBuilder();

  @GuardedBy("this") private long bytes;

  private volatile Runnable onCancel = () -> {};

  private CollectedScan() {}

  /**
   * Returns one page with at most the request's limit of rows. A refusal after the first page is
   * not reported: the result then has the rows so far, and the token to continue.
   */
  public static CompletableFuture<Outcome<ScanPage<ScannedRow>>> read(
      ScanManager scans, ScanForwarder forwarder, RequestStats stats, ScanRequest request) {
    return collect(
            scans, Optional.of(forwarder), stats, ScanWire.toProto(request), request, Context.ROOT)
        .thenApply(outcome -> outcome.flatMap(ScanWire::fromProto));
  }

  /**
   * Reads the next rows of one part of a scan that was divided, and whose parts this node merges
   * into one stream for {@code caller}. Any node of this region may serve the part. The rows stay a
   * message, in the encoding that {@code caller} has asked for.
   */
  static CompletableFuture<Outcome<dev.isochrone.api.v1.ScanPage>> readPart(
      ScanManager scans,
      Optional<ScanForwarder> forwarder,
      RequestStats stats,
      ScanRequest part,
      ScanPages caller) {
    var message = ScanWire.toProto(part).toBuilder();
    message.setPacked(caller.isPacked()).getHeaderBuilder().setNoForward(false);
    return collect(scans, forwarder, stats, message.build(), part, caller.context());
  }

  private static CompletableFuture<Outcome<dev.isochrone.api.v1.ScanPage>> collect(
      ScanManager scans,
      Optional<ScanForwarder> forwarder,
      RequestStats stats,
      dev.isochrone.api.v1.ScanRequest message,
      ScanRequest request,
      Context parent) {
    CollectedScan chunk = new CollectedScan();
    Context.CancellableContext context = parent.withCancellation();
    context.run(() ->
        ScanCall.serve(
            scans,
            forwarder,
            /* views= */ Optional.empty(),
            stats,
            message.getHeader().getRequestId(),
            message,
            asked -> asked.withOrder(request.order()).withFilter(request.filter()),
            chunk));
    return chunk.result.whenComplete((page, failure) -> {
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
    result.complete(Outcome.done(joined()));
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
