package dev.isochrone.zone.sql;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.ObjectDefinition;
import java.time.Duration;
import java.util.List;

/**
 * Tells since when the rows of a table with {@code home_of} are in the homes of their parents.
 * Pure.
 *
 * <p>While the foreign key of that column is valid, a query for the orders of one customer need
 * only search the customer's home. But the key may have been invalid for a while, so a read of a
 * snapshot from before its validation must search all homes.
 */
final class HomeTies {
  private HomeTies() {}

  /** When the table's foreign key last became valid, by a gateway's clock; MIN if it always was. */
  static HlcTimestamp validatedAt(TableSpec table) {
    return ObjectDefinition.rowHomesOf(table).map(Locality::tiedAt).orElse(HlcTimestamp.MIN);
  }

  /**
   * When the last rewrite or patch became visible that may have moved rows to their parents' homes.
   */
  static HlcTimestamp publishedAt(TableSpec table, Duration clockOffsetMax) {
    if (ObjectDefinition.rowHomesOf(table).filter(Locality::isInherited).isEmpty()) {
      return HlcTimestamp.MIN;
    }
    HlcTimestamp validated = validatedAt(table);
    HlcTimestamp latest = table.load().loadedAt();
    // A validation commits with the first patch after it. The two times come from different clocks,
    // so the search goes on until a patch is certainly later.
    for (LoadState.Span patch :
        validated.equals(HlcTimestamp.MIN) ? List.<LoadState.Span>of() : table.load().patches()) {
      latest = latest.max(patch.to());
      if (patch.to().millis() - validated.millis() > clockOffsetMax.toMillis()) {
        break;
      }
    }
    return latest;
  }

  /**
   * Whether any table's foreign key for {@code home_of} has become valid between two versions of
   * the directory.
   */
  static boolean haveChanged(Directory before, Directory now) {
    return now.tables().values().stream()
        .anyMatch(table ->
            before
                .table(table.id())
                .filter(old ->
                    !old.versions().equals(table.versions())
                        && !validatedAt(old).equals(validatedAt(table)))
                .isPresent());
  }
}
