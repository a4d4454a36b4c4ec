package dev.isochrone.chaos.sim;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.placement.Departure;
import dev.isochrone.zone.store.memory.StoreSnapshot;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the outcome of every operation against all changes that partitions have ever written, with
 * a model that is much simpler than the product. Runs after all faults have ended and all changes
 * were replicated.
 */
final class OutcomeChecker {
  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SortedMap<Bytes, Operation> byDocument = new TreeMap<>();
  private final SortedMap<StoredKey, SortedMap<Version, Operation>> deletes = new TreeMap<>();
  private final SortedMap<StoredKey, Integer> maybeDeletes = new TreeMap<>();
  private final SortedMap<StoredKey, List<InvariantChecker.WrittenChange>> changesByKey =
      new TreeMap<>();
  private final SortedMap<StoredKey, NavigableMap<Version, Operation>> writers = new TreeMap<>();
  private final SortedMap<Integer, SortedSet<StoredKey>> changedKeys = new TreeMap<>();
  private final List<InvariantChecker.WrittenChange> vanished = new ArrayList<>();

  OutcomeChecker(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
  }

  void check() {
    cluster.clients().operations().forEach(this::register);
    // The former homes of a row come first.
    for (Departure departure : cluster.directory().departures()) {
      checkChanges(cluster.region(departure.origin()));
      removeVanished();
    }
    cluster.directory().members().forEach(this::checkChanges);
    cluster.clients().operations().forEach(this::checkEffect);
    writers.values().forEach(this::checkRealTimeOrder);
    cluster.clients().reads().forEach(this::checkStrongRead);
    vanished.forEach(this::checkVanished);
    cluster.directory().members().forEach(region -> region.partitions().forEach(this::checkRows));
    changesByKey.keySet().stream()
        .filter(key -> Tables.isHomed(key.tableId()))
        .forEach(new PastChecker(cluster)::check);
    new SimulatedLossChecker(cluster, changesByKey).check();
  }

  private void checkChanges(SimulatedRegion region) {
    for (SimulatedPartition partition : region.partitions()) {
      cluster.invariantChecker().changesOf(partition.self()).forEach(this::checkChange);
    }
  }

  /** Takes the writes of a lost region that no survivor has received out of the history. */
  private void removeVanished() {
    changesByKey.forEach((key, all) -> {
      for (InvariantChecker.WrittenChange change : List.copyOf(all)) {
        if (cluster.arrivals().hasVanished(key, version(change).stamp())) {
          all.remove(change);
          vanished.add(change);
          writers.getOrDefault(key, new TreeMap<>()).remove(version(change));
        }
      }
    });
    changesByKey.values().removeIf(List::isEmpty);
  }

  /**
   * Checks that a missing write is newer than the frontier of each survivor that may hold its row.
   * A copy of all rows may have skipped it for a later version.
   */
  private void checkVanished(InvariantChecker.WrittenChange change) {
    StoredKey key = change.change().key();
    Stamp stamp = version(change).stamp();
    scheduler.count("writes lost with their region");
    boolean mayBeSkipped =
        scheduler.counts().containsKey("copied rows")
            && changesByKey.getOrDefault(key, List.of()).stream()
                .anyMatch(other -> version(other).compareTo(version(change)) > 0);
    for (SimulatedRegion survivor : cluster.arrivals().survivorsOf(stamp.origin())) {
      for (SimulatedReplica replica : survivor.partition(key.slot().orElseThrow()).replicas()) {
        scheduler.require(
            mayBeSkipped
                || !replica.mustHold(key)
                || stamp.at().isAfter(replica.replica().frontier(stamp.origin()).frontier()),
            () -> stamp + " is missing, but not newer than the frontier of " + replica);
      }
    }
  }

  private void register(Operation operation) {
    changedKeys.put(operation.id(), new TreeSet<>());
    if (operation.request().document().isPresent()) {
      byDocument.put(operation.request().document().get(), operation);
      return;
    }
    for (StoredKey key : operation.request().keys()) {
      if (operation.hasVerdict(Operation.Verdict.DONE)) {
        deletes
            .computeIfAbsent(key, none -> new TreeMap<>())
            .put(operation.version().orElseThrow(), operation);
      } else if (operation.hasVerdict(Operation.Verdict.UNKNOWN)) {
        maybeDeletes.merge(key, 1, Integer::sum);
      }
    }
  }

  private void checkChange(InvariantChecker.WrittenChange change) {
    if (change.row().isEmpty()) {
      return;
    }
    StoredKey key = change.change().key();
    RowVersion row = change.row().get();
    List<InvariantChecker.WrittenChange> before =
        changesByKey.computeIfAbsent(key, none -> new ArrayList<>());
    Operation operation = operationOf(key, row);
    if (operation != null) {
      scheduler.require(
          !operation.hasVerdict(Operation.Verdict.REFUSED)
              && (!operation.hasVerdict(Operation.Verdict.DONE)
                  || operation.version().equals(Optional.of(row.version())))
              && changedKeysOf(operation).add(key),
          () -> operation + " took effect as " + row.version());
      if (operation.request().isHomed()) {
        scheduler.require(
            isConditionMet(operation, key, before),
            () -> operation + " took effect although its condition did not hold");
        if (!cluster.clients().firstHome(key).equals(row.version().stamp().origin())) {
          scheduler.count("writes of heirs");
        }
        writers.computeIfAbsent(key, none -> new TreeMap<>()).put(row.version(), operation);
      } else {
        scheduler.require(
            hasCorrectContext(operation, change, row),
            () -> operation + " has the wrong context " + row.context());
      }
    }
    before.add(change);
  }

  /**
   * Returns whether the version has the context that the client sent. The context of a blind write
   * may only cover versions that the partition had of the row, and those their writers had read.
   */
  private boolean hasCorrectContext(
      Operation operation, InvariantChecker.WrittenChange change, RowVersion row) {
    if (operation.request().context().isPresent()) {
      return operation.request().context().get().equals(row.context());
    }
    List<RowVersion> versions = arrivedVersions(change, row);
    return row.context().upTo().entrySet().stream()
        .map(entry -> new Stamp(entry.getValue(), entry.getKey()))
        .allMatch(stamp ->
            versions.stream()
                .anyMatch(arrived ->
                    arrived.version().stamp().equals(stamp) || arrived.context().endsWith(stamp)));
  }

  private static long received(PartitionMetadata metadata, OriginPartition origin) {
    return metadata.parts().cursors().getOrDefault(origin, Cursor.NONE).sequence();
  }

  /** Returns all versions of the row that had arrived where this version was written. */
  private List<RowVersion> arrivedVersions(InvariantChecker.WrittenChange change, RowVersion row) {
    // Any region may have copied the row with the versions of all others.
    boolean hasCopies =
        scheduler.counts().containsKey("copied rows")
            || !cluster.directory().departures().isEmpty();
    List<RowVersion> versions = new ArrayList<>();
    for (SimulatedRegion region : cluster.regions()) {
      for (SimulatedPartition partition : region.partitions()) {
        PartitionMetadata metadata = change.metadata();
        long upTo =
            region.origin().equals(row.version().stamp().origin())
                ? change.change().sequence() - 1
                : hasCopies ? Long.MAX_VALUE : received(metadata, partition.self());
        for (InvariantChecker.WrittenChange other :
            cluster.invariantChecker().changesOf(partition.self())) {
          if (other.change().sequence() <= upTo
              && other.change().key().equals(change.change().key())) {
            other.row().ifPresent(versions::add);
          }
        }
      }
    }
    return versions;
  }

  /**
   * Returns the operation that wrote the version, or null if it is a delete whose outcome is
   * unknown.
   */
  private @Nullable Operation operationOf(StoredKey key, RowVersion row) {
    if (!row.tombstone()) {
      Operation operation = byDocument.get(row.payload());
      scheduler.require(operation != null, () -> "no operation wrote " + row.version());
      return operation;
    }
    Operation operationOfDelete = deletes.getOrDefault(key, new TreeMap<>()).get(row.version());
    if (operationOfDelete == null) {
      int remaining = maybeDeletes.merge(key, -1, Integer::sum);
      scheduler.require(remaining >= 0, () -> "no operation wrote the deletion " + row.version());
    }
    return operationOfDelete;
  }

  private static boolean isConditionMet(
      Operation operation, StoredKey key, List<InvariantChecker.WrittenChange> before) {
    Condition condition = operation.request().condition();
    if (condition == Condition.None.NONE || !operation.request().keys().get(0).equals(key)) {
      return true;
    }
    Optional<InvariantChecker.WrittenChange> last =
        before.isEmpty() ? Optional.empty() : Optional.of(before.get(before.size() - 1));
    return condition instanceof Condition.IsVersion is
        ? last.isPresent() && version(last.get()).equals(is.version())
        : last.isEmpty() || last.get().row().orElseThrow().tombstone();
  }

  /**
   * Checks that an acknowledged write took effect completely, and an unknown one completely or not
   * at all.
   */
  private void checkEffect(Operation operation) {
    int rows = changedKeysOf(operation).size();
    boolean all = rows == operation.request().keys().size();
    boolean isConsistent =
        switch (operation.verdict()) {
          case DONE -> all;
          case REFUSED -> rows == 0;
          case UNKNOWN -> rows == 0 || all;
          case OPEN -> false;
        };
    scheduler.require(
        isConsistent,
        () -> operation + " changed " + rows + " rows of " + operation.request().keys());
  }

  private SortedSet<StoredKey> changedKeysOf(Operation operation) {
    return changedKeys.getOrDefault(operation.id(), new TreeSet<>());
  }

  /** Checks that a write that was done before another one began has the smaller version. */
  private void checkRealTimeOrder(NavigableMap<Version, Operation> byVersion) {
    long firstEnd = Long.MAX_VALUE;
    for (Operation operation : byVersion.descendingMap().values()) {
      scheduler.require(
          operation.invokedMillis() <= firstEnd,
          () ->
              operation + " has a smaller version than an operation that was done before it began");
      firstEnd = Math.min(firstEnd, operation.endedMillis());
    }
  }

  /**
   * Checks that a strong read misses no write that was done before it began, and shows no write
   * that began after it.
   */
  private void checkStrongRead(SimulatedClients.StrongRead read) {
    NavigableMap<Version, Operation> byVersion = writers.getOrDefault(read.key(), new TreeMap<>());
    Optional<Version> shown = read.version().or(() -> forgottenDeletion(read));
    for (Map.Entry<Version, Operation> write : byVersion.entrySet()) {
      boolean isShown = shown.isPresent() && shown.get().compareTo(write.getKey()) >= 0;
      if (!isShown) {
        scheduler.require(
            write.getValue().endedMillis() >= read.beganMillis(),
            () -> "a strong read of " + read.version() + " missed " + write.getValue());
      }
    }
    read.version()
        .map(byVersion::get)
        .ifPresent(operation ->
            scheduler.require(
                operation.invokedMillis() <= read.endedMillis(),
                () -> "a strong read returned " + operation + ", which began later"));
  }

  /** The last deletion before the end of a read that found no version. */
  private Optional<Version> forgottenDeletion(SimulatedClients.StrongRead read) {
    return changesByKey.getOrDefault(read.key(), List.of()).stream()
        .filter(change -> change.millis() <= read.endedMillis())
        .map(change -> change.row().orElseThrow())
        .filter(RowVersion::tombstone)
        .map(RowVersion::version)
        .max(Comparator.naturalOrder());
  }

  /**
   * Checks that each replica has exactly the rows it may hold, in the state that results from all
   * their versions. Only deletions may be missing.
   */
  private void checkRows(SimulatedPartition partition) {
    SortedMap<StoredKey, Bytes> expected = new TreeMap<>();
    changesByKey.forEach((key, all) -> {
      if (partition.holds(key.slot().orElseThrow().number())
          && partition.region().mayHold(key.tableId())) {
        expected.put(key, record(key, all));
      }
    });
    for (SimulatedReplica simulatedReplica : partition.replicas()) {
      SortedMap<StoredKey, Bytes> actual = new TreeMap<>();
      try (StoreSnapshot snapshot = simulatedReplica.replica().store().snapshot()) {
        for (int table : Tables.ALL) {
          snapshot
              .rows(StoredKeyRange.ofTable(table))
              .forEachRemaining(row -> actual.put(row.key(), row.row().record()));
        }
      }
      expected.forEach((key, record) -> {
        if (isForgettable(key, record) && actual.putIfAbsent(key, record) == null) {
          scheduler.count("forgotten");
        }
      });
      scheduler.require(
          actual.equals(expected),
          () -> simulatedReplica + " has wrong values of the rows " + different(actual, expected));
    }
  }

  private static boolean isForgettable(StoredKey key, Bytes record) {
    return Tables.isHomed(key.tableId()) && RecordCodec.isTombstone(record);
  }

  private static SortedSet<StoredKey> different(
      SortedMap<StoredKey, Bytes> actual, SortedMap<StoredKey, Bytes> expected) {
    SortedSet<StoredKey> keys = new TreeSet<>(actual.keySet());
    keys.addAll(expected.keySet());
    keys.removeIf(key -> Objects.equals(actual.get(key), expected.get(key)));
    return keys;
  }

  private static Bytes record(StoredKey key, List<InvariantChecker.WrittenChange> all) {
    InvariantChecker.WrittenChange newest = all.get(0);
    for (InvariantChecker.WrittenChange change : all) {
      newest = version(change).compareTo(version(newest)) > 0 ? change : newest;
    }
    return switch (key.tableId()) {
      case Tables.HOMED, Tables.BOUND -> newest.change().record();
      case Tables.LWW -> SiblingCodec.encode(key, SiblingSet.of(newest.row().orElseThrow()));
      case Tables.VECTOR -> SiblingCodec.encode(key, SiblingSet.of(currentSiblings(all)));
      default -> throw new AssertionError(key.tableId());
    };
  }

  /** Returns the versions that no other version's context covers. */
  private static List<RowVersion> currentSiblings(List<InvariantChecker.WrittenChange> all) {
    List<RowVersion> versions = all.stream().map(change -> change.row().orElseThrow()).toList();
    return versions.stream()
        .filter(version ->
            versions.stream().noneMatch(other -> other.context().covers(version.version().stamp())))
        .toList();
  }

  private static Version version(InvariantChecker.WrittenChange change) {
    return change.row().orElseThrow().version();
  }
}
