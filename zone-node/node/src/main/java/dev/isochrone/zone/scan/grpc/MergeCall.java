package dev.isochrone.zone.scan.grpc;

import com.google.common.util.concurrent.MoreExecutors;
import dev.isochrone.api.v1.AnswerHeader;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRequest;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.zone.scan.KeyMerge;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.ScanParts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves a scan in the order of the primary key from all partitions of this region. It reads a page
 * of each partition (a "part"), and sends the rows up to the key that all of them have reached.
 * Then it reads the next page of each partition that is <b>due</b>, because its rows have run out.
 * It reads only while the caller can take rows, and holds no snapshot between pages. A refusal of
 * one partition, as in a split, ends the stream.
 *
 * <p>Thread-safe; never blocks. Its steps run one at a time, on the threads that cause them.
 */
final class MergeCall {
  /**
   * The most partitions that are read at once; also at most a quarter of all. Each read takes up
   * one of the open scans that its node allows.
   */
  private static final int READS_MAX = 8;

  /** A partition is asked for so many rows beyond its even share of a page. */
  private static final int SPARE_ROWS = 20;

  private interface Step {
    void run() throws RefusedException, FormatException;
  }

  private final Executor steps = MoreExecutors.newSequentialExecutor(Runnable::run);
  private final ScanManager scans;
  private final ScanParts scan;

  /** The stream of merged pages to the caller. */
  private final ScanPages pages;

  private final Function<ScanRequest, CompletableFuture<Outcome<ScanPage>>> reader;
  private final Consumer<Refusal> onRefused;
  private final KeyMerge<ScanRequest.Part, ScanPage.Row> merge;

  /**
   * The header of the next page. It has the latest time and the greatest staleness of all
   * partitions' pages so far, and a session token that covers them all.
   */
  private AnswerHeader header = AnswerHeader.newBuilder().setStalenessKnown(true).build();

  /**
   * When the first of the pages read so far becomes staler than requested; empty without a limit.
   */
  private Optional<TimeLimit> freshUntil = Optional.empty();

  /** Frees this scan's place among the merges that the node allows at once. */
  private Runnable release = () -> {};

  /** How many pages of partitions are being read. */
  private int reads;

  private boolean isEnded;

  MergeCall(
      ScanManager scans,
      ScanParts scan,
      ScanPages pages,
      Function<ScanRequest, CompletableFuture<Outcome<ScanPage>>> reader,
      Consumer<Refusal> onRefused) {
    this.scans = scans;
    this.scan = scan;
    this.pages = pages;
    this.reader = reader;
    this.onRefused = onRefused;
    this.merge = new KeyMerge<>(scan.parts(), scan.direction());
  }

  void start() {
    pages.onReady(() -> run(this::advance));
    run(() -> {
      release = scans.admitMerge(refusal -> run(() -> end(() -> pages.refuse(refusal)))).orThrow();
      advance();
    });
  }

  void cancel() {
    steps.execute(() -> end(pages::onCancel));
  }

  private void run(Step step) {
    steps.execute(() -> {
      try {
        if (!isEnded) {
          step.run();
        }
      } catch (RefusedException e) {
        end(() -> onRefused.accept(e.refusal()));
      } catch (FormatException | RuntimeException e) {
        end(() -> pages.fail(e));
      }
    });
  }

  /**
   * Sends pages while no partition is due, and otherwise starts the next reads. It does nothing
   * while any read is under way; the last answer calls it again.
   */
  private void advance() throws RefusedException, FormatException {
    while (!isEnded && reads == 0 && pages.isReady()) {
      List<ScanRequest.Part> due = merge.due();
      if (due.isEmpty()) {
        send();
      } else {
        due.stream().limit(Math.min(READS_MAX, (scan.parts().size() + 3) / 4)).forEach(this::read);
      }
    }
  }

  private void read(ScanRequest.Part part) {
    int rowsMax = Math.min(pageRows(), pageRows() / scan.parts().size() + SPARE_ROWS);
    reads++;
    CompletableFuture<Outcome<ScanPage>> answer =
        reader.apply(scan.request(part, merge.position(), rowsMax));
    var _ =
        answer.whenComplete((page, failure) -> run(() -> onPage(part, answer.join().orThrow())));
  }

  private void onPage(ScanRequest.Part part, ScanPage page)
      throws RefusedException, FormatException {
    Map<Bytes, ScanPage.Row> rows = new HashMap<>();
    for (ScanPage.Row row : page.getRowList()) {
      rows.put(ScanOrderWire.tuple(row), row);
    }
    Bytes token = ProtoBytes.fromProto(page.getResumeToken());
    merge.add(
        part,
        rows,
        token.isEmpty()
            ? Optional.empty()
            : Optional.of(ResumeToken.decode(token).afterKey().orElseThrow().tuple()));
    addHeader(ScanWire.joinSessionToken(page, header.getSessionToken()).getHeader());
    reads--;
    advance();
  }

  /**
   * Merges the header of a partition's page into {@code header}. If the scan has a bound of
   * staleness, that page stays within it for the bound minus its own staleness. {@code freshUntil}
   * keeps the earliest such limit.
   */
  private void addHeader(AnswerHeader next) {
    header =
        next.toBuilder()
            .setNode(scans.context().localNode().node().name())
            .setHlc(Math.max(header.getHlc(), next.getHlc()))
            .setStalenessKnown(header.getStalenessKnown() && next.getStalenessKnown())
            .setStalenessMillis(Math.max(header.getStalenessMillis(), next.getStalenessMillis()))
            .build();
    scan.whole()
        .level()
        .flatMap(ReadLevel::stalenessMax)
        .map(bound ->
            TimeLimit.in(bound.minusMillis(next.getStalenessMillis()), scans.context().ticker()))
        .filter(limit ->
            freshUntil.isEmpty() || limit.remainingNanos() < freshUntil.get().remainingNanos())
        .ifPresent(limit -> freshUntil = Optional.of(limit));
  }

  private void send() throws RefusedException, FormatException {
    // Rows that have waited here for a slow caller may have become too stale. The first page is
    // sent in any case.
    if (pages.hasPages() && freshUntil.filter(TimeLimit::isExpired).isPresent()) {
      throw Scan.tooStale().asException();
    }
    ScanPage.Builder page =
        ScanPage.newBuilder()
            .setHeader(header)
            .addAllRow(
                merge.take(
                    pageRows(), scans.limits().pageBytesMax(), ScanPage.Row::getSerializedSize));
    merge
        .position()
        .ifPresent(key -> page.setResumeToken(ProtoBytes.toProto(scan.token(key).encode())));
    pages.send(page.build());
    if (pages.hasLastPage()) {
      end(pages::complete);
    }
  }

  /** The most rows of the next page. */
  private int pageRows() {
    ScanRequest.Limits rest = pages.rest().limits();
    int rowsMax = scans.limits().withPageRows(rest.pageRows()).pageRowsMax();
    return rest.rows() == 0 ? rowsMax : (int) Math.min(rowsMax, rest.rows());
  }

  private void end(Runnable answer) {
    isEnded = true;
    release.run();
    answer.run();
  }
}
