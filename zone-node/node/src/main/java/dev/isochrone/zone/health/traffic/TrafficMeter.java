package dev.isochrone.zone.health.traffic;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.traffic.NodeWriters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Samples the reads and writes of single rows that this node serves from its replicas. A request
 * that it only forwards is counted by the node that serves it. Thread-safe; its memory is bounded
 * by three {@link Sampler}s and a cache.
 *
 * <p>A table can <b>follow its users</b>: the controllers then move its rows to the region that
 * writes them most. They learn of those writes from the reports of {@code writers}.
 */
public final class TrafficMeter {
  private static final int TENANTS_MAX = 10_000;

  private final Ticker ticker;
  private final long startNanos;

  // Three separate samples, so that many reads don't crowd out the writes, and writes to other
  // tables don't crowd out those to tables whose rows follow their users.
  private final Sampler<StoredKey> reads;
  private final Sampler<StoredKey> writes;
  private final Sampler<WriterCounts.Write> followed;

  /**
   * The keys of the reported tenants, by their tokens. A report contains no keys, only hashes of
   * them, the tokens. A request to move a tenant names its token, and this node looks the key up.
   */
  private final Cache<Bytes, Key> tenants =
      Caffeine.newBuilder().maximumSize(TENANTS_MAX).executor(Runnable::run).build();

  public TrafficMeter(Ticker ticker) {
    this.ticker = ticker;
    this.startNanos = ticker.nanos();
    this.reads = new Sampler<>(ticker);
    this.writes = new Sampler<>(ticker);
    this.followed = new Sampler<>(ticker);
  }

  public void onRead(RowPlace row) {
    reads.offer(row.key());
  }

  /** Counts a write of rows that share a partition key. */
  public void onWrite(TableSpec table, List<RowPlace> rows, Optional<Region> caller) {
    for (RowPlace row : rows) {
      writes.offer(row.key());
    }
    if (table.placement().followUsers().isObserved()) {
      followed.offer(new WriterCounts.Write(rows.get(0), caller, /* isTenant= */ false));
    }
  }

  /** Counts a statement that writes rows of a tenant which follows its users. */
  public void onTenantWrite(RowPlace tenant, Region user) {
    followed.offer(new WriterCounts.Write(tenant, Optional.of(user), /* isTenant= */ true));
  }

  /** The stored key that a tenant had in this node's last report of it. */
  public Optional<Key> findTenant(Bytes token) {
    return Optional.ofNullable(tenants.getIfPresent(token));
  }

  /** The requests of the last ten seconds, or since the node started. */
  public RecentRequests recent(Directory directory, Region region) {
    long end = ticker.nanos() + 1;
    long nanos = Math.min(Sampler.WINDOW.toNanos(), end - startNanos);
    return RecentRequests.of(
        directory,
        directory.region(region),
        reads.between(end - nanos, end),
        writes.between(end - nanos, end),
        Duration.ofNanos(nanos));
  }

  /**
   * Reports from which regions the tables that follow their users were written since the last
   * report. The report is empty and incomplete if it is the first one, or if the sample does not
   * reach back that far.
   *
   * @param since where the last report ended, by this node's ticker; empty for the first one
   */
  public NodeWriters writers(Directory directory, OptionalLong since) {
    long now = ticker.nanos();
    // Without `since`, the age is -1, which fails the test below.
    long age = now - since.orElse(now + 1);
    return age >= 0 && age <= Math.min(Sampler.WINDOW.toNanos(), now - startNanos)
        ? new NodeWriters(
            now,
            true,
            WriterCounts.of(directory, followed.between(now - age, now), tenants::put),
            /* isLagging= */ false)
        : new NodeWriters(now, false, List.of(), /* isLagging= */ false);
  }
}
