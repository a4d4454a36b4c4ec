package dev.isochrone.zone.partition;

import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.ActiveRules;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.util.Optional;

/**
 * Refuses requests for tables that are dropped according to the partition's log. They come from
 * nodes and clients with an older directory.
 */
public final class DroppedTable {
  public static final Refusal REFUSAL =
      Refusal.of(RefusalCode.RULE_CHANGED, "the table was dropped; refresh the directory");

  private DroppedTable() {}

  /** Refuses to read the table if it was dropped; empty if it may exist. */
  public static Optional<Refusal> check(PartitionMetadata metadata, int tableId) {
    return Optional.ofNullable(ActiveRules.find(metadata.parts().rules(), tableId))
        .filter(ActiveRule::isDropped)
        .map(_ -> REFUSAL);
  }
}
