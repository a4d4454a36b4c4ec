package dev.isochrone.sql.session;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.sql.plan.Sample;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.store.Store;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Caches samples of the rows of tables, on which the planner estimates conditions. A sample is
 * taken when a plan needs it, and expires soon. It stays in this node's memory: the directory
 * reaches all regions, and so must hold no values of rows. Thread-safe.
 */
final class Samples {
  /** How long a sample lasts. A plan that has used a sample lasts as long. */
  static final Duration AGE_MAX = Duration.ofSeconds(10);

  private static final int ROWS_MAX = 2_000;
  private static final long BYTES_MAX = 32 << 20;

  private record Entry(Optional<Sample> sample, TimeLimit expiry) {
    int bytes() {
      return 1_024
          + sample.stream()
              .flatMap(each -> each.rows().stream())
              .mapToInt(row -> (int) Memory.sizeOf(Arrays.asList(row)))
              .sum();
    }
  }

  private final Ticker ticker;
  private final Cache<Table, Entry> byTable =
      CacheBuilder.newBuilder()
          .weakKeys()
          .concurrencyLevel(1)
          .maximumWeight(BYTES_MAX)
          .<Table, Entry>weigher((table, entry) -> entry.bytes())
          .build();

  Samples(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Returns a table's sample; empty if this region has no copy of the table. Only a caller who may
   * read all rows gets a sample, because a plan could reveal the sampled values.
   */
  Optional<Sample> of(Table table, Store store) {
    if (!store.hasCopy(table.spec()) || !store.canRead(table.spec())) {
      return Optional.empty();
    }
    Entry entry = byTable.getIfPresent(table);
    if (entry == null || entry.expiry().isExpired()) {
      entry =
          new Entry(
              store.sample(table.spec(), ROWS_MAX).map(first -> decode(table, first, store)),
              TimeLimit.in(AGE_MAX, ticker));
      byTable.put(table, entry);
    }
    return entry.sample();
  }

  /**
   * Decodes sampled rows, and estimates the table's size. For a table with subjects it keeps only
   * the size, because their rows must not outlive an erasure.
   */
  private static Sample decode(Table table, Store.FirstRows first, Store store) {
    return new Sample(
        store.hasSubjects(table.spec())
            ? List.of()
            : first.rows().stream()
                .map(row -> table.codec().decode(row.key(), Chunks.withNulls(row.document())))
                .toList(),
        first.rows().size() / first.share());
  }

  void forgetExpired() {
    byTable.asMap().values().removeIf(entry -> entry.expiry().isExpired());
  }

  void forgetAll() {
    byTable.invalidateAll();
  }
}
