package dev.isochrone.chaos.sim;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that every version of a multi-master row is either visible, replaced by a writer that had
 * read it, or recorded as lost.
 *
 * <p>Under LWW, a row has only one visible version. So the last stamp of a writer's context is the
 * version it had read.
 */
final class SimulatedLossChecker {
  private static final int RECORDS_MAX = 10_000;

  private final SimulatedCluster cluster;
  private final SortedMap<StoredKey, List<InvariantChecker.WrittenChange>> changesByKey;

  SimulatedLossChecker(
      SimulatedCluster cluster,
      SortedMap<StoredKey, List<InvariantChecker.WrittenChange>> history) {
    this.cluster = cluster;
    this.changesByKey = history;
  }

  void check() {
    for (SimulatedRegion region : cluster.directory().members()) {
      region.partitions().forEach(this::check);
    }
    checkEqualLogs();
  }

  /** Checks that all nodes of all regions have the same records, with winners and states. */
  private void checkEqualLogs() {
    List<SimulatedNode> nodes =
        cluster.directory().members().stream().flatMap(region -> region.nodes().stream()).toList();
    SortedMap<ConflictId, Bytes> first = log(nodes.get(0));
    for (SimulatedNode node : nodes) {
      SortedMap<ConflictId, Bytes> log = log(node);
      cluster
          .scheduler()
          .require(
              log.equals(first),
              () -> node.id() + " has another conflict log: " + Maps.difference(log, first));
    }
  }

  private static SortedMap<ConflictId, Bytes> log(SimulatedNode node) {
    SortedMap<ConflictId, Bytes> log = new TreeMap<>();
    for (SimulatedReplica replica : node.replicas()) {
      records(replica, Tables.LWW)
          .forEach(record -> log.put(record.id(), ConflictCodec.encode(record)));
    }
    return log;
  }

  private void check(SimulatedPartition partition) {
    SortedSet<ConflictId> lost = new TreeSet<>();
    changesByKey.forEach((key, all) -> {
      if (key.tableId() == Tables.LWW && partition.holds(key.slot().orElseThrow().number())) {
        lostStamps(key, all).forEach(stamp -> lost.add(new ConflictId(key, stamp)));
      }
    });
    // A copy lacks versions that were replaced, and with them the proof that a writer had read one.
    boolean hasCopies = cluster.scheduler().counts().containsKey("copied rows");
    for (SimulatedReplica simulatedReplica : partition.replicas()) {
      SortedSet<ConflictId> conflictIds = recordedLosses(simulatedReplica, Tables.LWW);
      SortedSet<ConflictId> siblings = recordedLosses(simulatedReplica, Tables.VECTOR);
      List<ConflictId> missing = lost.stream().filter(id -> !conflictIds.contains(id)).toList();
      List<ConflictId> wrong =
          conflictIds.stream()
              .filter(id -> !lost.contains(id) && !hasCopies && !mayLackProof(id))
              .toList();
      cluster
          .scheduler()
          .require(
              missing.isEmpty() && wrong.isEmpty(),
              () ->
                  simulatedReplica + " lacks the losses " + missing + ", and wrongly has " + wrong);
      cluster
          .scheduler()
          .require(
              siblings.isEmpty(),
              () -> simulatedReplica + " recorded siblings as lost: " + siblings);
    }
    SimulatedReplica any = partition.replicas().get(0);
    records(any, Tables.LWW).stream()
        .filter(record ->
            record.state() == ConflictRecord.State.RECORDED && !lost.contains(record.id()))
        .forEach(record -> cluster.scheduler().count("reported beyond the model"));
    any.replica().store().conflicts().list(Tables.LWW, Optional.empty(), RECORDS_MAX).stream()
        .filter(stored -> ConflictCodec.isUndecided(stored.record()))
        .forEach(stored -> cluster.scheduler().count("left undecided"));
    lost.forEach(conflict -> cluster.scheduler().count("lost"));
  }

  /** Returns whether the version, or all that prove that it was read, are of lost regions. */
  private boolean mayLackProof(ConflictId id) {
    List<Stamp> readers = readers(id.key(), id.loser());
    return cluster.directory().isLost(id.origin())
        || (!readers.isEmpty()
            && readers.stream().allMatch(reader -> cluster.directory().isLost(reader.origin())));
  }

  /** Returns the versions whose writers had read this one. */
  private List<Stamp> readers(StoredKey key, Stamp read) {
    return cluster.invariantChecker().versions(key).stream()
        .filter(row -> latestStamp(row.context().upTo()).equals(Optional.of(read)))
        .map(row -> row.version().stamp())
        .toList();
  }

  private SortedSet<Stamp> lostStamps(StoredKey key, List<InvariantChecker.WrittenChange> all) {
    SortedSet<Stamp> lost = new TreeSet<>();
    all.forEach(change -> lost.add(change.row().orElseThrow().version().stamp()));
    lost.remove(lost.last()); // The greatest version is visible.
    lost.removeIf(stamp -> !readers(key, stamp).isEmpty());
    return lost;
  }

  private static Optional<Stamp> latestStamp(SortedMap<Origin, HlcTimestamp> context) {
    return context.entrySet().stream()
        .map(entry -> new Stamp(entry.getValue(), entry.getKey()))
        .max(Stamp::compareTo);
  }

  private SortedSet<ConflictId> recordedLosses(SimulatedReplica simulatedReplica, int table) {
    SortedSet<ConflictId> ids = new TreeSet<>();
    for (ConflictRecord record : records(simulatedReplica, table)) {
      if (record.state() == ConflictRecord.State.RECORDED) {
        ids.add(record.id());
      } else {
        cluster.scheduler().count("withdrawn");
      }
    }
    return ids;
  }

  private static List<ConflictRecord> records(SimulatedReplica simulatedReplica, int table) {
    if (simulatedReplica.replica().records().conflicts(table, Optional.empty(), RECORDS_MAX)
        instanceof Outcome.Done<List<ConflictRecord>> done) {
      return done.value();
    }
    throw new AssertionError(simulatedReplica + " can't read its conflict log");
  }
}
