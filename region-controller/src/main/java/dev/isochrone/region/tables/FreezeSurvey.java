package dev.isochrone.region.tables;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Asks the nodes of some regions how far they are with a home version. This is the waiting part of
 * a fence: it is over when every region has, for all slots, every region's writes up to that
 * region's freeze at this version.
 */
@FunctionalInterface
public interface FreezeSurvey {
  /**
   * One node's answer: the slots of which its replicas have all writes of the asked regions, up to
   * their freezes.
   *
   * @param region the node's region
   * @param time a time at or after every version that this region wrote to the slots before its
   *     freezes
   */
  record Frozen(Origin region, List<SlotRange> slots, HlcTimestamp time) {}

  /**
   * Asks the nodes of these regions which slots have the freezes of all these regions. Always
   * completes.
   */
  CompletableFuture<List<Frozen>> ask(
      ClusterId cluster, List<RegionEntry> regions, int homeVersion);

  /** The same survey, which runs a task before each question. */
  default FreezeSurvey announcing(Runnable task) {
    return (cluster, regions, homeVersion) -> {
      task.run();
      return ask(cluster, regions, homeVersion);
    };
  }

  /**
   * The regions whose answers lack slots. Counts slots, not partitions, because these may split and
   * merge meanwhile.
   */
  static List<Region> behind(List<RegionEntry> regions, List<Frozen> answers) {
    return regions.stream()
        .filter(region -> countSlots(region.origin(), answers) < Slot.COUNT)
        .map(RegionEntry::region)
        .toList();
  }

  private static int countSlots(Origin region, List<Frozen> answers) {
    BitSet slots = new BitSet(Slot.COUNT);
    answers.stream()
        .filter(answer -> answer.region().equals(region))
        .flatMap(answer -> answer.slots().stream())
        .forEach(range -> slots.set(range.first(), range.last() + 1));
    return slots.cardinality();
  }
}
