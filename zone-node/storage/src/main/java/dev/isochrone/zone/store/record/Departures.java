package dev.isochrone.zone.store.record;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.placement.Departure;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The <b>departures</b> that a partition's log knows: the regions that are leaving the cluster, are
 * lost, or were removed.
 *
 * <p>When a region is lost or removed, the partition <b>seals</b> it, and takes nothing more from
 * it. The other regions may then have different parts of its last changes. So the partition
 * <b>relays</b> them: it goes through its rows, and puts the sealed region's latest versions into
 * its own outbox.
 *
 * @param relayed the stored key up to which the relay has come, which has no bytes at first; empty
 *     if no relay is under way
 * @param keepsUndecided whether the partition keeps <b>undecided</b> conflict records. When a
 *     version of a multi-master row is replaced, only the region that wrote it decides whether it
 *     is a lost write. That region can be lost first, so the partition keeps such versions of other
 *     regions until their decision arrives
 */
public record Departures(
    SortedMap<Origin, Departure> byOrigin, Optional<Bytes> relayed, boolean keepsUndecided) {

  public static final Departures NONE =
      new Departures(new TreeMap<>(), Optional.empty(), /* keepsUndecided= */ false);

  public Departures {
    byOrigin = Collections.unmodifiableSortedMap(new TreeMap<>(byOrigin));
  }

  /**
   * Whether the region was declared lost, so that some of its decisions about conflicts may never
   * arrive.
   */
  public boolean wasLost(Origin origin) {
    Departure known = byOrigin.get(origin);
    return known != null && known.wasLost();
  }

  /** Whether the region has begun to depart. */
  public boolean contains(Origin origin) {
    return byOrigin.containsKey(origin);
  }

  /** Whether the departure has reached this stage or a later one. */
  public boolean hasReached(Departure departure) {
    return hasReached(departure.origin(), departure.stage());
  }

  /** Whether the partition takes nothing more from the region. */
  public boolean isSealed(Origin origin) {
    return hasReached(origin, Departure.Stage.LOST);
  }

  /** Whether all regions have the same versions of the region. */
  public boolean isRemoved(Origin origin) {
    return hasReached(origin, Departure.Stage.REMOVED);
  }

  private boolean hasReached(Origin origin, Departure.Stage stage) {
    Departure known = byOrigin.get(origin);
    return known != null && known.stage().compareTo(stage) >= 0;
  }

  /**
   * The number of sealed regions. It identifies the present relay, because each seal begins a new
   * one.
   */
  public int seals() {
    return (int) byOrigin.values().stream().filter(Departure::isSealed).count();
  }

  /**
   * Whether another region may lack this version, and will not get it from its writer. That is so
   * if the writer has begun to depart, and the version is later than {@code sharedUpTo()}.
   */
  public boolean needsRelay(Stamp version) {
    return contains(version.origin()) && version.at().isAfter(sharedUpTo());
  }

  /**
   * All regions have the versions of departed regions up to this time. Only a region that is lost,
   * and not yet removed, lowers it. A region that leaves as planned sends its last changes itself,
   * and a removal ends only when all regions have the same versions. Without such a lost region,
   * the time is {@code MAX}, and no version needs a relay.
   */
  public HlcTimestamp sharedUpTo() {
    return byOrigin.values().stream()
        .filter(Departure::isPending)
        .map(Departure::sharedUpTo)
        .min(Comparator.naturalOrder())
        .orElse(HlcTimestamp.MAX);
  }

  /** Adds a departure or its next stage. A new seal begins the relay again. */
  public Departures with(Departure departure) {
    if (hasReached(departure)) {
      return this;
    }
    SortedMap<Origin, Departure> next = new TreeMap<>(byOrigin);
    next.put(departure.origin(), departure);
    boolean isNewSeal = departure.isSealed() && !isSealed(departure.origin());
    return new Departures(next, isNewSeal ? Optional.of(Bytes.EMPTY) : relayed, keepsUndecided);
  }

  /** Returns a copy whose relay has come to this key; empty if it is complete. */
  public Departures relayedUpTo(Optional<Bytes> key) {
    return new Departures(byOrigin, key, keepsUndecided);
  }

  /** Returns a copy that keeps undecided versions. */
  public Departures keepingUndecided() {
    return new Departures(byOrigin, relayed, /* keepsUndecided= */ true);
  }
}
