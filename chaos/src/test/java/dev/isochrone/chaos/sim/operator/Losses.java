package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.check.transaction.ListTransaction;
import dev.isochrone.chaos.sim.SimulationScheduler;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.wire.failover.Standbys;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The only exception to the checks of transactions. A failover, a forgotten region or older disks
 * lose the transactions that were not replicated, and only in the cases of {@link #mayTear} in
 * part. A row is <b>exposed</b> if its home ever was such a region. Without a loss, nothing is left
 * out.
 */
final class Losses {
  /** What a reader has seen, and when it was done. */
  record Seen<T>(T view, long millis) {}

  /** Transactions, and their lists at the end. */
  record Lists(List<ListTransaction> history, Map<String, List<Long>> finalLists) {}

  private final SimulationScheduler scheduler;
  private final History history;
  private final List<Directory> directories = new ArrayList<>();

  /** When each region was first failed over or declared lost. */
  private final SortedMap<Region, Long> ousted = new TreeMap<>();

  private boolean hasForgotten;

  private boolean mayTear;
  private @Nullable GlobalDirectoryState last;

  Losses(SimulationScheduler scheduler, History history) {
    this.scheduler = scheduler;
    this.history = history;
  }

  void onChange(GlobalDirectoryState state) {
    if (state.tables().containsKey(Appends.TABLE)) {
      directories.add(state.directory());
      mayTear |= last != null && isBeyondPromise(last, state);
      last = state;
    }
    state.homes().versions().failovers().keySet().forEach(this::oust);
    for (Departure departure : state.departures().all()) {
      if (departure.wasLost()) {
        hasForgotten = true;
        oust(departure.region());
      }
    }
  }

  /** The limits that docs/transactions.md names. */
  private static boolean isBeyondPromise(GlobalDirectoryState before, GlobalDirectoryState after) {
    HomeVersions versions = after.homes().versions();
    Set<Region> failed = new TreeSet<>(versions.failovers().keySet());
    List<Region> forgotten =
        after.departures().pending().stream()
            .filter(Departure::isSealed)
            .map(Departure::region)
            .toList();
    boolean isForgottenWithoutFailover = failed.addAll(forgotten);
    boolean hasStandbysChanged =
        !versions.openCuts().isEmpty()
            && !(after.directory().joinedLater().isEmpty()
                && after.departures().all().stream().allMatch(Departure::isPending));
    return failed.size() > 1
        || isForgottenWithoutFailover
        || hasStandbysChanged
        || versions.openCuts().stream()
            .anyMatch(cut -> cut.at().equals(Optional.of(HlcTimestamp.MAX)))
        || versions.failovers().keySet().stream()
            .filter(region -> !before.homes().isFailedOver(region))
            .anyMatch(region -> hasOtherHeirs(before, after, region));
  }

  /**
   * Whether rows have left the region before its failover, or have not gone to a region that was
   * their standby throughout.
   */
  private static boolean hasOtherHeirs(
      GlobalDirectoryState before, GlobalDirectoryState after, Region failed) {
    int version = after.homes().versions().current();
    Standbys standbys = new Standbys(before.directory());
    return after.homes().all().stream()
        .filter(moved -> !moved.table().equals(Row.TABLE) && moved.former().containsKey(failed))
        .anyMatch(
            moved ->
                moved.epoch() < version
                    || before.homes().versions().cuts().stream()
                        .anyMatch(cut -> cut.region().equals(moved.home()))
                    || !standbys
                        .heir(
                            before.directory().table(moved.table()).orElseThrow(),
                            failed,
                            Optional.empty())
                        .equals(Optional.of(moved.home())));
  }

  boolean mayTear() {
    return mayTear || history.rollback().isPresent();
  }

  /**
   * Whether a region may have been failed over since this home version. It serves old rows until it
   * hears of that.
   */
  boolean hasFailoverAfter(int homeVersion) {
    return last != null
        && last.homes().versions().cuts().stream().anyMatch(cut -> cut.since() > homeVersion);
  }

  /** The views that must show whole transactions. */
  <T> List<T> whole(List<Seen<T>> views) {
    return mayTear() ? before(views) : views.stream().map(Seen::view).toList();
  }

  private void oust(Region region) {
    ousted.putIfAbsent(region, scheduler.millis());
  }

  boolean isEmpty() {
    return regions().isEmpty();
  }

  /** Whether each lost version must be a conflict record. */
  boolean areRecorded() {
    return !hasForgotten && history.rollback().isEmpty();
  }

  /** The views from before the first loss. A torn transfer spoils all later totals. */
  <T> List<T> before(List<Seen<T>> views) {
    long first = regions().values().stream().reduce(Long.MAX_VALUE, Math::min);
    return views.stream().filter(seen -> seen.millis() < first).map(Seen::view).toList();
  }

  /**
   * Leaves out the exposed lists. Also leaves out each transaction with such a list that may be
   * committed but was not acknowledged, because its verdict can be lost.
   */
  Lists spared(Lists all, List<Row> rows) {
    Set<String> exposed =
        rows.stream().filter(this::isExposed).map(Row::toString).collect(Collectors.toSet());
    List<ListTransaction> kept = new ArrayList<>();
    Set<Long> torn = new LinkedHashSet<>();
    for (ListTransaction each : all.history()) {
      if (each.outcome() != ListTransaction.Outcome.ABORTED
          && each.acknowledgedNanos() == ListTransaction.NEVER
          && each.accesses().stream().anyMatch(access -> exposed.contains(access.key()))) {
        each.appends().forEach(append -> torn.add(append.element()));
      } else {
        kept.add(each);
      }
    }
    Map<String, List<Long>> finalLists = new TreeMap<>(all.finalLists());
    finalLists.keySet().removeAll(exposed);
    finalLists.replaceAll((key, elements) -> without(torn, elements));
    return new Lists(kept.stream().map(each -> without(exposed, torn, each)).toList(), finalLists);
  }

  private static ListTransaction without(
      Set<String> keys, Set<Long> elements, ListTransaction all) {
    return new ListTransaction(
        all.id(),
        all.readsNewest(),
        all.invokedNanos(),
        all.acknowledgedNanos(),
        all.outcome(),
        all.accesses().stream()
            .filter(access -> !keys.contains(access.key()))
            .map(
                access ->
                    access instanceof ListTransaction.Read read
                        ? new ListTransaction.Read(read.key(), without(elements, read.elements()))
                        : access)
            .toList());
  }

  private static List<Long> without(Set<Long> some, List<Long> all) {
    return all.stream().filter(element -> !some.contains(element)).toList();
  }

  private boolean isExposed(Row row) {
    Set<Region> regions = regions().keySet();
    return directories.stream().anyMatch(each -> regions.contains(row.place(each).home().region()));
  }

  private SortedMap<Region, Long> regions() {
    SortedMap<Region, Long> regions = new TreeMap<>(ousted);
    history.rollback().ifPresent(done -> regions.merge(done.region(), done.millis(), Math::min));
    return regions;
  }
}
