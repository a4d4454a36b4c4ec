package dev.isochrone.zone.partition;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.store.record.Lineage;
import java.time.Duration;

/**
 * The refusals with which a partition answers strong reads and writes after it has lost changes,
 * because its nodes have started from older disks.
 */
public final class LossRefusal {
  /**
   * The partition must first take its rows back from other regions, so clients wait longer than for
   * other retries.
   */
  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  /**
   * The partition's log lacks a split or merge that has ended according to the directory. A new
   * leader that is still applying its log gives this refusal for a moment, too.
   */
  public static final Refusal OLDER_THAN_LAYOUT =
      Refusal.later(
          RefusalCode.CHANGES_LOST,
          "the partition's disks are older than a split or merge that has ended. Start its nodes with their newest disks. If these are lost, stop the region and use 'isochrone region forget'",
          Duration.ofSeconds(1));

  private LossRefusal() {}

  /**
   * The refusal for a loss that another region has shown by having changes which the partition
   * lacks. A loss is "too old" if other regions may have forgotten deletions that the partition
   * lacks. The recovery then waits for an operator.
   */
  public static Refusal of(Lineage.Loss loss) {
    return Refusal.later(
        RefusalCode.CHANGES_LOST,
        loss.isTooOld()
            ? "the partition's disks went back further than deletions are remembered. Stop the region and use 'isochrone region forget', or let deleted rows return with 'isochrone replication accept-loss'"
            : "the partition's disks went back in time, as another region ("
                + loss.peer()
                + ") has shown. It takes back its rows once all regions answer, if the cluster has controllers and no unfinished upgrade",
        RETRY_AFTER);
  }
}
