package dev.isochrone.model.table;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The directory's state of moves and failovers. It numbers the changes of homes in a cluster. Rows
 * that move take the number of their move as their home epoch, so the first write at a new home
 * wins over all versions from the old one.
 *
 * <p>A failover is <b>open</b> until the heirs have received all that the failed region wrote. Its
 * cut is <b>open</b> until the heirs have undone the writes after the cut's time.
 *
 * <p>The list of cuts also records losses: if a region has lost writes in another way, as by a
 * start from older disks, it gets a {@link Cut} that reverts nothing.
 *
 * @param current the home version: the number of the last change; 0 before the first one
 * @param failovers the regions with an open failover, each with the home version that took its rows
 * @param leases the policy of region leases, which stop a region before its failover
 * @param cuts the open ones and the last that have ended, oldest first
 * @param standbys by home region, the regions that its failover would avoid as heirs, because they
 *     are away or behind. A home that avoids none has no entry
 * @param returning the failed-over regions that keep up again, and so {@linkplain #counts count}
 */
public record HomeVersions(
    int current,
    SortedMap<Region, Integer> failovers,
    LeasePolicy leases,
    List<Cut> cuts,
    SortedMap<Region, StandbyChoice> standbys,
    SortedSet<Region> returning) {
  public static final HomeVersions NONE = new HomeVersions(0, Collections.emptySortedMap());

  /**
   * The home version of the first change. Lower numbers are taken: rows have epoch 1 at first, and
   * epoch 2 if they name a region that was removed.
   */
  public static final int FIRST = 3;

  /**
   * A restore of the directory raises the home version by this much. That is far more than the
   * versions that a restore loses, or by which a server lags behind.
   */
  public static final int SKIPPED_BY_RESTORE = 100_000;

  /** Far more failovers than a cluster has within the longest window of history. */
  private static final int CUTS_MAX = 64;

  public HomeVersions {
    cuts = List.copyOf(cuts);
    standbys = Collections.unmodifiableSortedMap(new TreeMap<>(standbys));
    failovers = Collections.unmodifiableSortedMap(new TreeMap<>(failovers));
    returning = Collections.unmodifiableSortedSet(new TreeSet<>(returning));
    if (!failovers.keySet().containsAll(returning)) {
      throw new IllegalArgumentException(returning + " can't return without a failover");
    } else if (current != 0 && current < FIRST) {
      throw new IllegalArgumentException("invalid home version " + current);
    }
    for (int version : failovers.values()) {
      if (version < FIRST || version > current) {
        throw new IllegalArgumentException("a failover at version " + version + " of " + current);
      }
    }
  }

  /** Versions in which no region returns. */
  public HomeVersions(
      int current,
      SortedMap<Region, Integer> failovers,
      LeasePolicy leases,
      List<Cut> cuts,
      SortedMap<Region, StandbyChoice> standbys) {
    this(current, failovers, leases, cuts, standbys, Collections.emptySortedSet());
  }

  /** Versions in which no region avoids an heir. */
  public HomeVersions(
      int current, SortedMap<Region, Integer> failovers, LeasePolicy leases, List<Cut> cuts) {
    this(current, failovers, leases, cuts, Collections.emptySortedMap());
  }

  /** Versions without cuts. */
  public HomeVersions(int current, SortedMap<Region, Integer> failovers, LeasePolicy leases) {
    this(current, failovers, leases, List.of());
  }

  /** Versions without region leases and cuts. */
  public HomeVersions(int current, SortedMap<Region, Integer> failovers) {
    this(current, failovers, LeasePolicy.NONE, List.of());
  }

  /** The same versions with this policy. */
  public HomeVersions with(LeasePolicy policy) {
    return new HomeVersions(current, failovers, policy, cuts, standbys, returning);
  }

  /** The same versions with a new cut, or with the next stage of its region's open one. */
  public HomeVersions with(Cut cut) {
    List<Cut> all = new ArrayList<>(cuts);
    openCut(cut.region()).ifPresent(all::remove);
    if (all.size() >= CUTS_MAX) {
      all.stream().filter(each -> !each.isOpen()).findFirst().ifPresent(all::remove);
    }
    all.add(cut);
    return new HomeVersions(current, failovers, leases, all, standbys, returning);
  }

  /**
   * The same versions with these open failovers. The open cuts of all other regions are removed. A
   * region stays returning only if its failover is still the same one.
   */
  public HomeVersions withFailovers(SortedMap<Region, Integer> open) {
    List<Cut> kept =
        cuts.stream().filter(cut -> !cut.isOpen() || open.containsKey(cut.region())).toList();
    SortedSet<Region> back = new TreeSet<>(returning);
    back.removeIf(region -> !Objects.equals(open.get(region), failovers.get(region)));
    return new HomeVersions(current, open, leases, kept, standbys, back);
  }

  public HomeVersions withReturning(SortedSet<Region> regions) {
    return new HomeVersions(current, failovers, leases, cuts, standbys, regions);
  }

  /**
   * Whether the region's failover has begun and not ended. It then serves no rows, and inherits
   * none.
   */
  public boolean isFailedOver(Region region) {
    return failovers.containsKey(region);
  }

  /**
   * Whether work that needs other regions waits for this one: write concerns, DDL, feeds and nodes
   * that start. A region stops counting with its failover. It counts again shortly before that
   * ends, so that it has every write which did not wait for it by the time it can inherit rows.
   */
  public boolean counts(Region region) {
    return !isFailedOver(region) || returning.contains(region);
  }

  /**
   * Whether tables may have been filled and published without waiting for this region. DDL skips a
   * region that is failed over, or that a home has barred from inheriting its rows.
   */
  public boolean mayHaveMissedFences(Region region) {
    return isFailedOver(region)
        || (!standbys.isEmpty()
            && standbys.values().stream().anyMatch(choice -> choice.barred().contains(region)));
  }

  public HomeVersions withStandbys(SortedMap<Region, StandbyChoice> choices) {
    return new HomeVersions(current, failovers, leases, cuts, choices, returning);
  }

  public StandbyChoice standbysOf(Region region) {
    return standbys.getOrDefault(region, StandbyChoice.NONE);
  }

  /**
   * Whether the directory already records that a region has lost writes from before this time, so
   * that sequences have jumped past the values that it may have forgotten. That is so if the region
   * is failed over, or has a cut that ended at or after the time.
   */
  public boolean hasLoss(Region region, HlcTimestamp before) {
    return failovers.containsKey(region)
        || cuts.stream()
            .filter(cut -> cut.region().equals(region))
            .flatMap(cut -> cut.endedAt().stream())
            .anyMatch(end -> !before.isAfter(end));
  }

  /**
   * Whether the heirs of a failed-over region are known to get only a part of its late writes,
   * because the region has given up an outbox or has older disks. That is recorded as an ended cut
   * with a later version than the failover.
   */
  public boolean hasGap(Region failed) {
    int failedAt = failovers.getOrDefault(failed, Integer.MAX_VALUE);
    return cuts.stream()
        .filter(cut -> cut.region().equals(failed) && cut.since() > failedAt)
        .anyMatch(cut -> !cut.isOpen());
  }

  public List<Cut> openCuts() {
    return cuts.stream().filter(Cut::isOpen).toList();
  }

  public Optional<Cut> openCut(Region region) {
    return openCuts().stream().filter(cut -> cut.region().equals(region)).findAny();
  }

  /**
   * The cuts that may have changed rows with these former homes. An open cut counts if it has taken
   * the rows from its region. An ended cut counts if it began no later than the rows' last move.
   *
   * @param former the rows' former homes, each with the home version at which it lost them
   */
  public List<Cut> cutsOf(SortedMap<Region, Integer> former) {
    return former.isEmpty()
        ? List.of()
        : cuts.stream()
            .filter(cut ->
                cut.isOpen()
                    ? cut.hasTaken(former)
                    : cut.since() <= Collections.max(former.values()))
            .toList();
  }

  /**
   * Whether a home rule has got this version from a relocation, which gives it a home version. All
   * other rules have version 1.
   */
  public static boolean isOfRelocation(int ruleVersion) {
    return ruleVersion >= FIRST;
  }

  /** The versions after one more change of homes. */
  public HomeVersions next() {
    return new HomeVersions(
        Math.max(FIRST, Math.addExact(current, 1)), failovers, leases, cuts, standbys, returning);
  }

  /** Whether another version is so far ahead that the directory was restored in between. */
  public boolean isRestoredBefore(int version) {
    return version - current > SKIPPED_BY_RESTORE / 2;
  }

  /**
   * Whether the new home serves the rows that {@code formerHome} lost at this version without
   * waiting for a freeze there. A planned move waits until the former home has stopped writing; a
   * failover can't. So this is true if the former home's open failover happened at that version or
   * later.
   */
  public boolean isForced(Region formerHome, int version) {
    return failovers.getOrDefault(formerHome, 0) >= version;
  }
}
