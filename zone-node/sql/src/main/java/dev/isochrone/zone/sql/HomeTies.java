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
 * Tells since when the rows of tables with {@code home_of} are in the homes of their parents. A
 * read of an older snapshot must search all homes. Pure.
 */
final class HomeTies {
  private HomeTies() {}

  /** When the table's key last became valid, by a gateway's clock; MIN if it always was. */
  static HlcTimestamp validatedAt(TableSpec table) {
    return ObjectDefinition.rowHomesOf(table).map(Locality::tiedAt).orElse(HlcTimestamp.MIN);
  }

  /** When the rewrite or patch became visible that may have taken the rows to their parents. */
  static HlcTimestamp publishedAt(TableSpec table, Duration clockOffsetMax) {
    if (ObjectDefinition.rowHomesOf(table).filter(Locality::isInherited).isEmpty()) {
      return HlcTimestamp.MIN;
    }
    HlcTimestamp validated = validatedAt(table);
    HlcTimestamp latest = table.load().loadedAt();
    // A validation commits with the first patch after it. The two times are those of different
    // clocks.
    for (LoadState.Span patch :
        validated.equals(HlcTimestamp.MIN) ? List.<LoadState.Span>of() : table.load().patches()) {
      latest = latest.max(patch.to());
      if (patch.to().millis() - validated.millis() > clockOffsetMax.toMillis()) {
        break;
      }
    }
    return latest;
  }

  /** Whether the key of any table has become valid between two versions of the directory. */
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
