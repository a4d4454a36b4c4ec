package dev.isochrone.cli.bench;

import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.server.Threads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Sends the scans of the scan workload. Each reads a number of rows after a given row, in the
 * stored order of the table. Each row of this table has its own partition key, so these scans span
 * partition keys and are eventual.
 *
 * <p>The client's scans block, so each one in flight needs a thread. Threads are created on demand.
 */
final class ScanWorkload implements AutoCloseable {
  private final Table table;
  private final Directory directory;
  private final TableSpec spec;
  private final int scanRows;
  private final ThreadPoolExecutor threads;

  /**
   * The result of a scan.
   *
   * @param rows number of rows; fewer than requested at the end of the table
   */
  record Scanned(int rows) {}

  private ScanWorkload(Table table, Directory directory, int scanRows, ThreadPoolExecutor threads) {
    this.table = table;
    this.directory = directory;
    this.spec = directory.table(table.name()).orElseThrow();
    this.scanRows = scanRows;
    this.threads = threads;
  }

  /**
   * Creates the workload; the caller closes it.
   *
   * @param directory a directory that contains the table
   * @param scanRows maximum number of rows per scan
   * @param outstandingMax maximum number of scans in flight
   */
  static ScanWorkload start(Table table, Directory directory, int scanRows, int outstandingMax) {

    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            outstandingMax,
            outstandingMax,
            /* keepAliveTime= */ 0,
            TimeUnit.SECONDS,
            // The queue is needed because a scan completes, and the next one is sent, shortly
            // before its thread is free.
            new ArrayBlockingQueue<>(outstandingMax),
            task -> Threads.daemon("scan", task));
    return new ScanWorkload(table, directory, scanRows, threads);
  }

  /** Scans the rows after this one. */
  CompletableFuture<Scanned> scanAfter(Key row) {
    CompletableFuture<Scanned> answer = new CompletableFuture<>();
    threads.execute(() -> {
      try {
        answer.complete(new Scanned(scan(row)));
      } catch (RefusedException | RuntimeException e) {
        answer.completeExceptionally(e);
      }
    });
    return answer;
  }

  private int scan(Key row) throws RefusedException {
    // A made-up resume token starts the scan after this row.
    ResumeToken resumeToken =
        new ResumeToken(
            spec.id(), ScanRange.ALL, Placement.place(directory, spec, row).orThrow().key());
    ScanOptions options =
        ScanOptions.DEFAULT
            .withConsistency(Consistency.EVENTUAL)
            .withLimit(scanRows)
            .resumeFrom(resumeToken.encode());
    int rows = 0;
    try (RowScan scan = table.scan(ScanRange.ALL, options)) {
      while (scan.next().isPresent()) {
        rows++;
      }
    }
    return rows;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
