package dev.isochrone.chaos.sim;

import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.row.Cause;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Checks what clients were told about rows that move, against all versions that regions have
 * written. Runs after all faults have ended and all changes were replicated.
 */
final class MovedRowChecker {
  /**
   * A version of a row.
   *
   * @param operation empty for an heir's rewrite, and for a deletion whose outcome is unknown
   */
  private record Written(InvariantChecker.WrittenChange change, Optional<Operation> operation) {
    RowVersion row() {
      return change.row().orElseThrow();
    }

    Version version() {
      return row().version();
    }

    long acknowledgedMillis() {
      return operation.map(Operation::endedMillis).orElse(Long.MAX_VALUE);
    }

    @Override
    public String toString() {
      return version() + " from " + change.millis() + " ms";
    }
  }

  private final SimulatedCluster cluster;
  private final SimulationScheduler scheduler;
  private final SimulatedHomes homes;

  MovedRowChecker(SimulatedCluster cluster, SimulatedHomes homes) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.homes = homes;
  }

  void check() {
    for (Key key : homes.keys()) {
      StoredKey stored = homes.place(homes.newest(), key).key();
      List<Written> versions = matchOperations(stored);
      LateWrites late = new LateWrites(cluster, homes, key);
      List<InvariantChecker.WrittenChange> changes = changesOf(stored);
      List<Written> kept =
          versions.stream().filter(it -> !late.isLost(it.change(), changes)).toList();
      versions.forEach(version -> checkNotFrozen(key, version));
      checkOneWriter(key, kept);
      if (late.isExact()) {
        checkOrder(kept);
        checkNoneShown(stored, late, versions.stream().filter(it -> !kept.contains(it)).toList());
      }
      homes.history().reads().stream()
          .filter(read -> read.key().equals(stored))
          .forEach(read -> checkRead(read, late, versions, kept));
      checkCopies(stored, versions);
    }
  }

  /** Returns the row's versions, ascending, and checks that each write has taken effect once. */
  private List<Written> matchOperations(StoredKey key) {
    List<Operation> unmatched = new ArrayList<>(homes.history().writes());
    unmatched.removeIf(write ->
        !write.request().keys().contains(key) || write.hasVerdict(Operation.Verdict.REFUSED));
    unmatched.sort(Comparator.comparing(Operation::verdict)); // Acknowledged ones first.
    List<Written> versions = new ArrayList<>();
    for (InvariantChecker.WrittenChange change : changesOf(key)) {
      RowVersion row = change.row().orElseThrow();
      if (isRewrite(row)) {
        versions.add(new Written(change, Optional.empty()));
        continue;
      }
      Optional<Operation> operation =
          unmatched.stream().filter(write -> mayHaveWritten(write, row)).findFirst();
      scheduler.require(
          operation.isPresent(), () -> row.version() + " repeats a write, or was refused");
      operation.ifPresent(unmatched::remove);
      versions.add(
          new Written(
              change, operation.filter(write -> !row.tombstone() || write.version().isPresent())));
    }
    unmatched.forEach(
        write -> scheduler.require(write.version().isEmpty(), () -> write + " took no effect"));
    return versions;
  }

  private List<InvariantChecker.WrittenChange> changesOf(StoredKey key) {
    return cluster.regions().stream()
        .map(region -> region.partition(key.slot().orElseThrow()).self())
        .flatMap(partition -> cluster.invariantChecker().changesOf(partition).stream())
        .filter(change -> change.row().isPresent() && change.change().key().equals(key))
        .sorted(Comparator.comparing(change -> change.row().orElseThrow().version()))
        .toList();
  }

  private static boolean isRewrite(RowVersion row) {
    return row.cause().cause() == Cause.RE_HOME;
  }

  private static boolean mayHaveWritten(Operation write, RowVersion row) {
    return write.request().document().equals(document(row))
        && write.version().orElse(row.version()).equals(row.version());
  }

  /** Checks that no log takes a write after it has frozen the version that ended its epoch. */
  private void checkNotFrozen(Key key, Written write) {
    Freeze freeze = write.change().metadata().parts().freeze();
    scheduler.require(
        !write.version().stamp().at().isAfter(freeze.at())
            || homes.homeAt(freeze.homeVersion(), key).epoch() <= write.version().homeEpoch(),
        () -> write + " was written after " + freeze);
  }

  /** Checks that only the home of an epoch writes in it, and only after all earlier homes. */
  private void checkOneWriter(Key key, List<Written> versions) {
    for (int i = 0; i < versions.size(); i++) {
      Written next = versions.get(i);
      Home home = homes.homeAt(next.version().homeEpoch(), key);
      scheduler.require(
          home.epoch() == next.version().homeEpoch()
              && homes.region(home.region()).origin().equals(next.version().stamp().origin()),
          () -> next + " is not of " + home);
      if (i > 0) {
        Written before = versions.get(i - 1);
        scheduler.require(
            before.change().millis() <= next.change().millis(),
            () -> "two regions wrote at once: " + before + " and " + next);
        if (before.version().homeEpoch() < home.epoch()) {
          scheduler.count("first writes of new homes");
        }
      }
    }
  }

  /** Checks that each writer had the version before, and that versions follow real time. */
  private void checkOrder(List<Written> versions) {
    long lastInvoked = 0;
    Optional<Written> before = Optional.empty();
    List<Version> sameContent = new ArrayList<>();
    for (Written next : versions) {
      scheduler.require(
          next.acknowledgedMillis() >= lastInvoked,
          () -> next + " is newer than a write that began after it");
      before.ifPresent(last -> checkHadArrived(last, next));
      Optional<RowVersion> live = before.map(Written::row).filter(row -> !row.tombstone());
      if (next.operation().isPresent()) {
        Condition condition = next.operation().get().request().condition();
        lastInvoked = Math.max(lastInvoked, next.operation().get().invokedMillis());
        scheduler.require(
            condition instanceof Condition.IsVersion is
                ? sameContent.contains(is.version())
                : condition == Condition.None.NONE || live.isEmpty(),
            () -> next + " was written although its condition did not hold");
      }
      if (isRewrite(next.row())) {
        scheduler.count("rewrites");
        scheduler.require(
            live.map(RowVersion::payload).equals(document(next.row())),
            () -> "the rewrite " + next + " changed the row");
      } else {
        sameContent.clear();
      }
      sameContent.add(next.version());
      before = Optional.of(next);
    }
  }

  private static Optional<Bytes> document(RowVersion row) {
    return row.tombstone() ? Optional.empty() : Optional.of(row.payload());
  }

  private void checkHadArrived(Written before, Written next) {
    scheduler.require(
        before.version().stamp().origin().equals(next.version().stamp().origin())
            || LateWrites.cursor(next.change().metadata(), before.change()).sequence()
                >= before.change().change().sequence(),
        () -> next + " replaced " + before + " unseen, and that is not in the conflict log");
  }

  /** Checks that no heir has served a lost version. */
  private void checkNoneShown(StoredKey key, LateWrites late, List<Written> lost) {
    for (HomeHistory.Read read : homes.history().reads()) {
      for (Written write : lost) {
        scheduler.require(
            read.level() != Consistency.STRONG
                || !read.key().equals(key)
                || !read.answer().version().equals(Optional.of(write.version()))
                || !late.isKnownAt(read.homeVersion()),
            () -> read + " returned a write that is in the conflict log");
      }
    }
  }

  private void checkRead(
      HomeHistory.Read read, LateWrites late, List<Written> all, List<Written> kept) {
    Optional<Version> shown = read.answer().version();
    for (Written write : kept) {
      boolean isShown =
          shown.isPresent()
              ? shown.get().compareTo(write.version()) >= 0
              : mayBeForgotten(read, all.subList(all.indexOf(write), all.size()));
      if (!isShown) {
        scheduler.require(
            read.floor().filter(floor -> floor.compareTo(write.version()) >= 0).isEmpty(),
            () -> read + " went back in its session: it missed " + write);
        // A node that knows nothing of a failover trusts the old home.
        if (!late.hasFailoverBetween(read.homeVersion(), write.version().homeEpoch())) {
          checkMissed(read, write);
        }
      }
    }
    scheduler.count(read.level() + " reads");
  }

  /** Whether one of these versions is a deletion that a replica may have forgotten by then. */
  private static boolean mayBeForgotten(HomeHistory.Read read, List<Written> versions) {
    return versions.stream()
        .anyMatch(it -> it.row().tombstone() && it.change().millis() <= read.endedMillis());
  }

  /**
   * Checks that a read may miss a write. Staleness is measured by the clocks of nodes, which can be
   * wrong by seconds here. So a missed write must be too old both by its stamp and in real time.
   */
  private void checkMissed(HomeHistory.Read read, Written write) {
    boolean wasAcknowledged = write.acknowledgedMillis() < read.beganMillis();
    boolean wasApplied = write.change().millis() < read.beganMillis();
    scheduler.require(
        read.level() != Consistency.STRONG
            || !(wasAcknowledged || (wasApplied && wasShown(read, write))),
        () -> read + " is not linearizable: it missed " + write);
    scheduler.require(
        !wasAcknowledged
            || read.answer()
                .staleness()
                .filter(age ->
                    write.version().stamp().at().millis()
                        < read.answer().hlc().millis() - age.toMillis())
                .isEmpty(),
        () -> read + " is staler than it says: it missed " + write);
  }

  /** Whether a read had returned the write before this one began. */
  private boolean wasShown(HomeHistory.Read read, Written write) {
    return homes.history().reads().stream()
        .anyMatch(earlier ->
            earlier.endedMillis() < read.beganMillis()
                && earlier.answer().version().equals(Optional.of(write.version())));
  }

  /** Checks that all replicas have the newest version. Only a deletion may be missing. */
  private void checkCopies(StoredKey key, List<Written> versions) {
    Optional<Written> newest = versions.stream().reduce((a, b) -> b);
    for (SimulatedRegion region : cluster.regions()) {
      for (SimulatedReplica replica : region.partition(key.slot().orElseThrow()).replicas()) {
        Optional<StoredRow> stored = replica.replica().store().newest(key);
        if (stored.isEmpty() && newest.filter(it -> it.row().tombstone()).isPresent()) {
          scheduler.count("forgotten");
        } else {
          scheduler.require(
              stored.map(StoredRow::record).equals(newest.map(it -> it.change().change().record())),
              () -> replica + " ends with " + stored.map(StoredRow::version) + ", not " + newest);
        }
      }
    }
  }
}
