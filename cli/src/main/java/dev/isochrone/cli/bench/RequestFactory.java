package dev.isochrone.cli.bench;

import dev.isochrone.client.Table;
import dev.isochrone.model.Version;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.WriteAnswer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates and sends the requests of a workload. A single thread sends them. */
final class RequestFactory {
  /** Sends a request for the row with this number. */
  @FunctionalInterface
  interface Sending {
    CompletableFuture<?> send(int row);
  }

  /** The workloads with their own tables and threads, as far as a benchmark has started them. */
  record Started(Optional<TransferWorkload> transfers, Optional<SqlWorkload> sql) {}

  private static final Patch INCREMENT = Patch.EMPTY.add(BenchTable.COUNTER, 1);

  private final Table table;
  private final Optional<Table> counters;
  private final BenchRows rows;
  private final Consistency consistency;
  private final RandomGenerator random;
  private final ScanWorkload scans;

  /** The version of the last acknowledged write of each row; null after a failed one. */
  private final AtomicReferenceArray<@Nullable Version> versions;

  private long sent; // selects documents; only used by the sending thread

  RequestFactory(
      Table table,
      Optional<Table> counters,
      BenchRows rows,
      Consistency consistency,
      RandomGenerator random,
      ScanWorkload scans) {
    this.table = table;
    this.counters = counters;
    this.rows = rows;
    this.consistency = consistency;
    this.random = random;
    this.scans = scans;
    this.versions = new AtomicReferenceArray<>(rows.count());
  }

  Sending of(Workload workload, Started started) {
    return switch (workload) {
      case PUT -> this::put;
      case GET -> this::get;
      case MIX -> row -> random.nextBoolean() ? put(row) : get(row);
      case CONDITIONAL_PUT -> this::putIfUnchanged;
      case PATCH -> row -> counters.orElseThrow().patchAsync(rows.key(row), INCREMENT);
      case SCAN -> row -> scans.scanAfter(rows.key(row).key());
      case TRANSFER -> row -> started.transfers().orElseThrow().send();
      case SQL_SELECT -> started.sql().orElseThrow()::select;
      case SQL_UPDATE -> started.sql().orElseThrow()::update;
    };
  }

  CompletableFuture<WriteAnswer> put(int row) {
    return table.putAsync(rows.key(row), rows.document(sent++), Condition.None.NONE);
  }

  private CompletableFuture<?> get(int row) {
    return table.getAsync(rows.key(row), consistency);
  }

  private CompletableFuture<WriteAnswer> putIfUnchanged(int row) {
    Version last = versions.get(row);
    Condition condition = last == null ? Condition.None.NONE : new Condition.IsVersion(last);
    return table
        .putAsync(rows.key(row), rows.document(sent++), condition)
        .whenComplete((answer, failure) ->
            versions.set(row, answer == null ? null : answer.header().version().orElse(null)));
  }
}
