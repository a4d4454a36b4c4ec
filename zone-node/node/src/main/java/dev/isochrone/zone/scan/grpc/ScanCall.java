package dev.isochrone.zone.scan.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.EncodedRow;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.health.stats.RequestKind;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.health.stats.RequestStats;
import dev.isochrone.zone.routing.RowViews;
import dev.isochrone.zone.routing.ShownRows;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.ScanParts;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serves a scan over gRPC, as far as this node can read it itself. {@code serve} is the entry of
 * all scans. A scan in the order of the primary key must merge the rows of all partitions, and is
 * handed to a {@link MergeCall}. A {@link ScanForwarder} continues at other nodes what this node
 * can't read.
 *
 * <p>When the stream is ready, the next page is read on a thread of {@link ScanManager}; at most
 * one page is read at a time. The scan is closed once the stream ends, by its last page, a refusal,
 * the caller or the node, but never while a page is being read.
 */
public final class ScanCall {

  private final ScanManager scans;
  private final Optional<ScanForwarder> forwarder;
  private final ScanPages pages;

  /** Null until the scan is open. */
  @GuardedBy("this") private @Nullable Scan scan;

  @GuardedBy("this") private boolean isReading;

  /**
   * Whether this call reads no further page. The stream itself may go on, at the nodes to which the
   * scan is forwarded.
   */
  @GuardedBy("this") private boolean isEnded;

  /** The refusal that ends the stream after the page that is being read. */
  @GuardedBy("this") private @Nullable Refusal pendingRefusal;

  private ScanCall(ScanManager scans, Optional<ScanForwarder> forwarder, ScanPages pages) {
    this.scans = scans;
    this.forwarder = forwarder;
    this.pages = pages;
  }

  /**
   * Serves a scan. Returns immediately; pages are read on other threads.
   *
   * @param forwarder gets what this node can't read, if the request allows that
   * @param views translate stored documents into the table's present columns for a client; empty if
   *     the caller is a server, which gets stored documents
   * @param complete adds the order and the filter, which the message lacks
   */
  public static void serve(
      ScanManager scans,
      Optional<ScanForwarder> forwarder,
      Optional<RowViews> views,
      RequestStats stats,
      String requestId,
      dev.isochrone.api.v1.ScanRequest message,
      UnaryOperator<ScanRequest> complete,
      ServerCallStreamObserver<ScanPage> observer) {
    ScanRequest asked;
    try {
      asked = complete.apply(ScanWire.fromProto(message, () -> requestId).orThrow());
    } catch (RefusedException e) {
      stats.record(RequestKind.SCAN, RequestOutcome.of(e.refusal().code()), stats.nanos());
      UnaryResponses.refuse(observer, e.refusal(), requestId);
      return;
    }
    boolean asksForColumns = message.getHeader().getSqlColumns();
    Optional<ShownRows> shown =
        views.map(all ->
            all.open(
                asked.table(),
                asked.moment(),
                all.isByColumn(asksForColumns, message.getPacked())));
    ScanRequest request = shown.map(rows -> withPageRows(asked, rows)).orElse(asked);
    var pages =
        new ScanPages(request, message.getPacked(), shown, scans.redirects(), stats, observer);
    var call = new ScanCall(scans, forwarder.filter(any -> !request.header().noForward()), pages);
    // There are three cases. With parts, the scan must be merged from all partitions, and this call
    // only forwards what the merge refuses. Without parts, this call reads the scan itself. And a
    // refusal ends the scan, or forwards it.
    Outcome<Optional<ScanParts>> divided = scans.divide(request);
    Optional<ScanParts> parts = divided.toOptional().flatMap(Function.identity());
    if (parts.isPresent()) {
      var merge =
          new MergeCall(
              scans,
              parts.get(),
              pages,
              part -> CollectedScan.readPart(scans, forwarder, stats, part, pages),
              call::forwardOrRefuse);
      observer.setOnCancelHandler(merge::cancel);
      merge.start();
      return;
    }
    pages.onReady(call::readIfReady);
    observer.setOnCancelHandler(call::cancel);
    if (divided instanceof Outcome.Refused<?> refused) {
      call.end(refused.refusal());
    } else {
      var _ = scans.open(request, call::end).whenComplete(call::onOpened);
    }
  }

  private static ScanRequest withPageRows(ScanRequest asked, ShownRows shown) {
    var limits =
        new ScanRequest.Limits(asked.limits().rows(), shown.pageRows(asked.limits().pageRows()));
    return asked.withRest(limits, asked.resume());
  }

  private void onOpened(@Nullable Outcome<Scan> outcome, @Nullable Throwable failure) {
    if (outcome instanceof Outcome.Done<Scan> done) {
      if (accept(done.value())) {
        readIfReady();
      } else {
        done.value().close();
      }
    } else if (outcome instanceof Outcome.Refused<Scan> refused) {
      end(refused.refusal());
    } else {
      fail(failure == null ? new AssertionError("no outcome") : failure);
    }
  }

  /**
   * Takes over the opened scan. Returns false if the call has ended meanwhile, so that the caller
   * must close the scan.
   */
  private synchronized boolean accept(Scan opened) {
    if (!isEnded) {
      scan = opened;
    }
    return !isEnded;
  }

  private void readIfReady() {
    Scan current;
    synchronized (this) {
      if (scan == null || isReading || isEnded || !pages.isReady()) {
        return;
      }
      isReading = true;
      current = scan;
    }
    if (!scans.execute(() -> read(current))) {
      // The node is stopping, which has already ended the call. But `isReading` is set, so no other
      // thread will close the scan. `read` sees the end, reads nothing, and closes it.
      read(current);
    }
  }

  private void read(Scan current) {
    try {
      if (!isEnding()) {
        Outcome<dev.isochrone.model.scan.ScanPage<EncodedRow>> page = current.next();
        if (page instanceof Outcome.Refused<?> refused) {
          endAfterPage(refused.refusal());
        } else if (page
            instanceof Outcome.Done<dev.isochrone.model.scan.ScanPage<EncodedRow>> read) {
          pages.send(ScanWire.toProto(read.value(), pages.isPacked()));
        }
      }
      onPageDone(current);
    } catch (RefusedException e) {
      endAfterPage(e.refusal());
      onPageDone(current);
    } catch (FormatException e) {
      endAfterPage(Scan.corrupt());
      onPageDone(current);
    } catch (RuntimeException | Error failure) {
      current.close();
      fail(failure);
    }
  }

  private synchronized boolean isEnding() {
    return isEnded || pendingRefusal != null;
  }

  private synchronized void endAfterPage(Refusal refusal) {
    if (pendingRefusal == null) {
      pendingRefusal = refusal;
    }
  }

  /**
   * Continues or ends the stream after a page was sent, or after reading it failed. While a page is
   * being read, {@code end} and {@code cancel} only leave a note, so this method closes the scan
   * for them.
   */
  private void onPageDone(Scan current) {
    boolean wasEnded;
    Refusal refusal;
    synchronized (this) {
      isReading = false;
      wasEnded = isEnded;
      refusal = pendingRefusal;
      isEnded = wasEnded || refusal != null || current.isFinished();
    }
    if (wasEnded) {
      current.close();
    } else if (refusal != null) {
      current.close();
      forwardOrRefuse(refusal);
    } else if (current.isFinished()) {
      current.close();
      pages.complete();
    } else {
      readIfReady();
    }
  }

  /** Ends the stream with a refusal, immediately or after the page that is being read. */
  private void end(Refusal refusal) {
    Scan idleScan;
    synchronized (this) {
      if (isEnded) {
        return;
      }
      if (isReading) {
        endAfterPage(refusal);
        return;
      }
      isEnded = true;
      idleScan = scan;
    }
    if (idleScan != null) {
      idleScan.close();
    }
    forwardOrRefuse(refusal);
  }

  /**
   * Hands the rest of the scan to the forwarder, which continues it at other nodes, or passes the
   * refusal on if none can help.
   */
  private void forwardOrRefuse(Refusal refusal) {
    if (forwarder.isPresent()) {
      forwarder.get().forward(pages, refusal);
    } else {
      pages.refuse(refusal);
    }
  }

  /** The caller has disconnected. */
  private void cancel() {
    Scan idleScan;
    synchronized (this) {
      // Only an idle scan is closed here. If the call has ended, the scan was closed then, and if a
      // page is being read, onPageDone closes it.
      idleScan = isEnded || isReading ? null : scan;
      isEnded = true;
    }
    pages.onCancel();
    if (idleScan != null && !scans.execute(idleScan::close)) {
      idleScan.close();
    }
  }

  /** Ends the stream after an unexpected exception. Unlike a refusal, that is never forwarded. */
  private void fail(Throwable failure) {
    synchronized (this) {
      isEnded = true;
    }
    pages.fail(failure);
  }
}
