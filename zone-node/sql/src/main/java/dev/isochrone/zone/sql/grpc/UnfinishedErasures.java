package dev.isochrone.zone.sql.grpc;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the erasures at this node that have deleted their rows, and then failed before they had
 * hidden the rows' history. It reports each as a stall, so that an operator runs it again. The list
 * is only in memory. Thread-safe.
 */
final class UnfinishedErasures {
  private static final int COUNT_MAX = 1_000;

  /**
   * Identifies an erasure. It has only a hash of the row's key, so the erased value is not kept.
   */
  private record Erasure(int firstTableId, Bytes keyHash) {}

  private record Failure(String table, long atNanos, Duration window) {}

  private final Ticker ticker;
  private final Map<Erasure, Failure> failures = new ConcurrentHashMap<>();

  UnfinishedErasures(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Runs an erasure, and notes whether it has finished. */
  <T> T track(TableSpec table, Key key, Supplier<T> work) {
    Erasure erasure =
        new Erasure(
            table.firstId(), Bytes.wrap(Sha256.of(new ByteWriter().raw(KeyTuple.encode(key)))));
    try {
      T result = work.get();
      failures.remove(erasure);
      return result;
    } catch (SqlException e) {
      // An erasure reports this state if it fails after its deletions may have committed.
      if (e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN && failures.size() < COUNT_MAX) {
        failures.putIfAbsent(
            erasure, new Failure(table.label(), ticker.nanos(), table.attributes().history()));
      }
      throw e;
    }
  }

  /**
   * Lists the unfinished erasures, oldest first. It drops those that are older than their table's
   * window of history, because a repeat can't finish them any more.
   */
  List<Stall> list() {
    failures.values().removeIf(failure -> ageOf(failure).compareTo(failure.window()) > 0);
    return failures.values().stream()
        .sorted(Comparator.comparing(this::ageOf).reversed())
        .map(failure ->
            new Stall(
                "an erasure in " + failure.table(),
                "an erasure in %s has deleted its rows, but their past may still be readable"
                    .formatted(failure.table()),
                ageOf(failure),
                "run that erasure again, through the same node",
                /* isFailure= */ false))
        .toList();
  }

  private Duration ageOf(Failure failure) {
    return Duration.ofNanos(ticker.nanos() - failure.atNanos());
  }
}
