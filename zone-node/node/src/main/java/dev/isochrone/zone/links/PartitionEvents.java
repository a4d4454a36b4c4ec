package dev.isochrone.zone.links;

import dev.isochrone.model.Origin;
import dev.isochrone.placement.Departure;
import dev.isochrone.replication.Peer;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.PeerProgress.State;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares two states of a partition, and describes for the server's log what has happened in
 * between. Drills kill servers when these lines appear. Pure. It reports three things:
 *
 * <ul>
 *   <li>A <b>copy of all rows</b>. A peer that is new or too far behind lacks changes that the
 *       outbox no longer has, so the partition adds each of its rows to the outbox.
 *   <li>The freezes of home versions, by which homes move: the partition's own, and those that have
 *       arrived from peers.
 *   <li>The <b>departure</b> of a region from the cluster. The partition <b>seals</b> a lost or
 *       removed region, that is, takes nothing more from it. Then it <b>relays</b> that region's
 *       latest versions through its own outbox, because other regions may lack them.
 * </ul>
 */
final class PartitionEvents {
  private static final PeerProgress UP_TO_DATE = new PeerProgress(State.ACTIVE, 0);

  private PartitionEvents() {}

  /** Returns the steps in the order in which they happen. */
  static List<String> between(
      PartitionMetadata.Parts before,
      PartitionMetadata.Parts after,
      Origin self,
      List<Peer> peers) {
    List<String> events = new ArrayList<>();
    for (Peer peer : peers) {
      PeerProgress former = before.peers().get(peer.origin());
      PeerProgress progress = after.peers().getOrDefault(peer.origin(), UP_TO_DATE);
      // Report the need only when it is new: the peer has just been added with a copy, which may
      // have begun already, or it has just entered the state in which it waits for a copy.
      boolean hasJoined = former == null && progress.lacksRows();
      if (hasJoined || (needsCopy(progress) && (former == null || !needsCopy(former)))) {
        events.add("%s needs a copy of all rows".formatted(peer.region()));
      }
      if (progress.state() == State.ACTIVE) {
        addCopy(former == null ? UP_TO_DATE : former, progress, peer, events);
      }
    }
    for (Departure departure : after.departures().byOrigin().values()) {
      if (!departure.origin().equals(self)) {
        addSeal(before.departures(), after.departures(), departure, events);
      } else if (!before.departures().contains(self)) {
        events.add("frozen, because its region %s departs".formatted(departure.region()));
      }
    }
    addFreezes(before, after, peers, events);
    return events;
  }

  private static void addFreezes(
      PartitionMetadata.Parts before,
      PartitionMetadata.Parts after,
      List<Peer> peers,
      List<String> events) {
    if (!after.freeze().equals(before.freeze())) {
      events.add("froze home version %s".formatted(after.freeze().homeVersion()));
    }
    for (Peer peer : peers) {
      int received = OriginFrontier.receivedFreeze(after, peer.origin());
      if (received > OriginFrontier.receivedFreeze(before, peer.origin())) {
        events.add(
            "has all that %s wrote before home version %s".formatted(peer.region(), received));
      }
    }
  }

  /**
   * Reports the stages that the copy for an active peer has reached between two states; that can be
   * several. {@code lacksRows} says that the peer has a copy. The copy is new if the peer was
   * waiting for one before, or if it begins at another position of the outbox than the former copy.
   * The stages of a former copy don't count for a new one.
   */
  private static void addCopy(
      PeerProgress before, PeerProgress after, Peer peer, List<String> events) {
    boolean isNew =
        after.lacksRows() && (needsCopy(before) || before.copyBegin() != after.copyBegin());
    if (isNew) {
      events.add("the copy for %s begins".formatted(peer.region()));
    }
    if (hasSentRows(after) && (isNew || !hasSentRows(before))) {
      long rows = after.copy().orElseThrow().rows();
      events.add("the copy for %s is under way, with %s rows".formatted(peer.region(), rows));
    }
    if (hasAllRows(after) && (isNew || !hasAllRows(before))) {
      events.add("the copy for %s has arrived completely".formatted(peer.region()));
    }
  }

  /**
   * Reports the seal of a departed region, and the beginning of the relay. A seal makes the relay
   * due. The relay has begun when it no longer awaits its first step, although it did before, or
   * although the seal is new.
   */
  private static void addSeal(
      Departures before, Departures after, Departure departure, List<String> events) {
    boolean isNew = departure.isSealed() && !before.isSealed(departure.origin());
    if (isNew) {
      events.add("sealed %s, and takes nothing more from it".formatted(departure.region()));
    }
    if (departure.isSealed() && !awaitsRelay(after) && (isNew || awaitsRelay(before))) {
      events.add("relays what other regions may lack of %s".formatted(departure.region()));
    }
  }

  private static boolean needsCopy(PeerProgress peer) {
    return peer.state() == State.NEEDS_BOOTSTRAP;
  }

  /**
   * Whether the peer has a copy, and the partition has passed the copy's first key or is no longer
   * adding rows to the outbox.
   */
  private static boolean hasSentRows(PeerProgress peer) {
    return peer.copy().filter(copy -> !peer.isCopying() || !copy.copied().isEmpty()).isPresent();
  }

  /**
   * Whether the peer gets no copy, or has acknowledged the outbox up to the end of its copy. A copy
   * that has added nothing to the outbox ends where it begins. It counts only once the peer has
   * acknowledged a later change.
   */
  private static boolean hasAllRows(PeerProgress peer) {
    return peer.copy()
        .map(copy -> peer.acknowledged() >= copy.end() && peer.acknowledged() > copy.begin())
        .orElse(true);
  }

  /** Whether the relay of a departed region's versions is due, but has not passed any key yet. */
  private static boolean awaitsRelay(Departures departures) {
    return departures.relayed().filter(key -> key.isEmpty()).isPresent();
  }
}
