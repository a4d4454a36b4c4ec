package dev.isochrone.zone.scan.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.scan.ScanRedirects;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The caller's stream of one scan. It takes pages from one source after the other: first from a
 * {@link ScanCall} or {@link MergeCall}, which this node serves, then from a {@link ScanRelay},
 * which continues the scan at other nodes. It remembers the last resume token and the number of
 * rows, so that the next source can continue. It counts the scan in the statistics once, when the
 * stream first ends. Thread-safe, but only one source may use it at a time.
 */
final class ScanPages {
  private final ScanRequest request;

  /** Whether the caller wants documents as encoded bytes, and not as typed fields. */
  private final boolean isPacked;

  /** Translates stored fields to the columns of SQL; empty if the pages are sent as they are. */
  private final Optional<ShownRows> shown;

  private final ScanRedirects redirects;
  private final RequestStats stats;
  private final ServerCallStreamObserver<ScanPage> observer;
  private final Context context = Context.current();
  private final long startNanos;
  private final AtomicBoolean isEnded = new AtomicBoolean();
  private volatile Runnable onReady = () -> {};

  @GuardedBy("this") private boolean hasPages;

  @GuardedBy("this") private long rows;

  @GuardedBy("this") private Optional<ResumeToken> resume;

  @GuardedBy("this") private ByteString sessionToken = ByteString.EMPTY;

  /** Must be called while gRPC starts the call. */
  ScanPages(
      ScanRequest request,
      boolean isPacked,
      Optional<ShownRows> shown,
      ScanRedirects redirects,
      RequestStats stats,
      ServerCallStreamObserver<ScanPage> observer) {
    this.request = request;
    this.isPacked = isPacked;
    this.shown = shown;
    this.redirects = redirects;
    this.stats = stats;
    this.observer = observer;
    this.startNanos = stats.nanos();
    this.resume = request.resume();
    observer.setOnReadyHandler(() -> onReady.run());
  }

  boolean isPacked() {
    return isPacked;
  }

  ScanRedirects redirects() {
    return redirects;
  }

  /** Has the caller's deadline, and is cancelled when the caller leaves. */
  Context context() {
    return context;
  }

  /** Whether the caller can take another page. */
  boolean isReady() {
    return observer.isReady();
  }

  /** Sets what runs whenever the caller becomes ready. */
  void onReady(Runnable source) {
    onReady = source;
  }

  /**
   * Sends a page of stored documents, translated if the caller needs that.
   *
   * @throws FormatException one of its tokens is damaged
   */
  void send(ScanPage page) throws FormatException, RefusedException {
    observer.onNext(
        advance(
            shown.isEmpty()
                ? page
                : shown.get().show(Outcome.done(page), ScanWire::show).orThrow()));
  }

  /**
   * Notes how far the scan has come. Returns the page with a session token that also covers the
   * earlier pages, which other sources may have read.
   */
  private synchronized ScanPage advance(ScanPage page) throws FormatException {
    ScanPage joined = ScanWire.joinSessionToken(page, sessionToken);
    resume =
        page.getResumeToken().isEmpty()
            ? Optional.empty()
            : Optional.of(ResumeToken.decode(ProtoBytes.fromProto(page.getResumeToken())));
    sessionToken = joined.getHeader().getSessionToken();
    rows += page.getRowCount();
    hasPages = true;
    return joined;
  }

  synchronized boolean hasPages() {
    return hasPages;
  }

  /**
   * Whether the caller has all the rows that it asked for: the last page had no resume token, or
   * the request's limit of rows is reached. A limit of 0 means no limit.
   */
  synchronized boolean hasLastPage() {
    return hasPages && (resume.isEmpty() || (rows > 0 && rows == request.limits().rows()));
  }

  /**
   * Whether another source can continue without reading a partition at a second log position. The
   * rows of one partition should all show the same state. That is safe before the first page, and
   * if the resume token points to the start of a slot instead of after a row.
   */
  synchronized boolean isBetweenPartitions() {
    return !hasPages
        || resume.filter(token -> token.position() instanceof ResumeToken.AtSlot).isPresent();
  }

  /** The request for the rows after the last page. */
  synchronized ScanRequest rest() {
    ScanRequest.Limits limits = request.limits();
    return request.withRest(
        new ScanRequest.Limits(Math.max(0, limits.rows() - rows), limits.pageRows()), resume);
  }

  void complete() {
    if (end(RequestOutcome.DONE)) {
      observer.onCompleted();
    }
  }

  void refuse(Refusal cause) {
    Refusal refusal = redirects.complete(cause, rest());
    if (end(RequestOutcome.of(refusal.code()))) {
      UnaryResponses.refuse(observer, refusal, request.header().requestId());
    }
  }

  void fail(Throwable failure) {
    if (end(RequestOutcome.DEFECT)) {
      String id = request.header().requestId();
      UnaryResponses.logFailure(id, failure);
      observer.onError(
          Status.INTERNAL.withDescription("internal error; request " + id).asRuntimeException());
    }
  }

  /** A caller that has the last page may leave before the stream ends; its scan counts as done. */
  void onCancel() {
    var _ = end(hasLastPage() ? RequestOutcome.DONE : RequestOutcome.CANCELLED);
  }

  private boolean end(RequestOutcome outcome) {
    boolean isFirst = isEnded.compareAndSet(false, true);
    // A request with a part reads one partition for a scan in the order of the primary key. The
    // node that merges the parts counts that scan.
    if (isFirst && request.part().isEmpty()) {
      stats.record(RequestKind.SCAN, outcome, startNanos);
    }
    return isFirst;
  }
}
