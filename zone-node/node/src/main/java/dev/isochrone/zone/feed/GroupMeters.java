package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.feed.GroupRows;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.KeyedRow;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exports the lag of the consumer groups whose positions this node leads. Thread-safe. */
public final class GroupMeters {
  private static final Logger LOG = LoggerFactory.getLogger(GroupMeters.class);

  private final LocalNode node;
  private final Gateway gateway;
  private final LocalReplicas replicas;
  private final HybridClock clock;
  private @Nullable MultiGauge lags;

  public GroupMeters(LocalNode node, Gateway gateway, LocalReplicas replicas, HybridClock clock) {
    this.node = node;
    this.gateway = gateway;
    this.replicas = replicas;
    this.clock = clock;
  }

  public synchronized void bind(MeterRegistry registry) {
    lags =
        MultiGauge.builder("isochrone_feed_group_lag_seconds")
            .description(
                "The age of the time up to which a consumer group has committed all changes")
            .register(registry);
  }

  /** Reads the positions. Call it after {@link #bind}. Blocks on the disk. */
  public synchronized void refresh() {
    Directory directory = gateway.directory();
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    for (TableSpec table : directory.tables().values()) {
      try {
        if (GroupRows.isGroup(table)) {
          findUpTo(directory, table)
              .map(upTo -> Math.max(0, clock.now().millis() - upTo.millis()) / 1e3)
              .ifPresent(
                  lag -> rows.add(MultiGauge.Row.of(Tags.of("group", table.name().table()), lag)));
        }
      } catch (FormatException | RefusedException | StoreException | IllegalArgumentException e) {
        LOG.debug("the positions in {} can't be read", table.name());
      }
    }
    Objects.requireNonNull(lags).register(rows, /* overwrite= */ true);
  }

  private Optional<HlcTimestamp> findUpTo(Directory directory, TableSpec table)
      throws RefusedException, FormatException {
    RangeLocation place =
        RangePlacement.place(directory, table, ScanRange.of(GroupRows.POSITIONS)).orThrow();
    Optional<PartitionReplica> leader =
        place
            .partitionKey()
            .filter(key -> key.home().region().equals(gateway.localRegion()))
            .flatMap(key -> replicas.findLeader(node.region().layout().owner(key.slot()).id()));
    if (leader.isEmpty()) {
      return Optional.empty();
    }
    List<HlcTimestamp> times = new ArrayList<>();
    try (StoreSnapshot snapshot = leader.get().store().snapshot()) {
      Iterator<KeyedRow> rows = snapshot.rows(place.keys());
      while (rows.hasNext() && times.size() < FeedScope.Shard.COUNT_MAX) {
        KeyedRow row = rows.next();
        node.sealer()
            .document(row.key(), RecordCodec.decode(row.key(), row.row().record()))
            .ifPresent(position -> times.add(GroupRows.Position.of(position).upTo()));
      }
    }
    return times.stream().min(Comparator.naturalOrder());
  }
}
