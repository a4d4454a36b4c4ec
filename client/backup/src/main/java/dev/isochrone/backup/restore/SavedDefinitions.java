package dev.isochrone.backup.restore;

import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.backup.Catalog;
import java.io.IOException;
import java.util.Optional;

/**
 * The definitions of SQL at the moment of a restore. A saved table has its last one, whose indexes
 * and constraints the rows need not have met then.
 *
 * @param before the last catalog that was read by then
 * @param after the next one, if it may have been in force already
 */
record SavedDefinitions(
    HlcTimestamp moment, Directory before, Optional<Catalog> after, Manifest manifest) {

  static SavedDefinitions at(Backup backup, HlcTimestamp moment) throws IOException {
    Manifest manifest = backup.manifest();
    Optional<Manifest.SavedCatalog> next = manifest.catalogMaybeAt(moment);
    return new SavedDefinitions(
        moment,
        backup.archive().readCatalog(manifest, moment).directory(),
        next.isEmpty()
            ? Optional.empty()
            : Optional.of(backup.archive().readCatalog(manifest, next.get().since())),
        manifest);
  }

  /**
   * A table with the name, columns and attributes that it had at the moment; empty if it was
   * dropped then.
   */
  Optional<SavedTable> of(SavedTable table) throws BackupException {
    TableSpec last = table.spec();
    if (!last.attributes().hasDefinition()) {
      return Optional.of(table);
    }
    Optional<TableSpec> later = after.flatMap(catalog -> catalog.directory().table(last.id()));
    int version =
        before
            .table(last.id())
            .or(() -> before.tableByFirstId(last.firstId()))
            .map(old -> old.versions().schema())
            .orElse(1);
    if (later.isPresent() && later.get().versions().schema() != version) {
      throw unknownAt(last.name());
    }
    Optional<TableSpec> earlier = before.table(last.id()).filter(old -> !old.isHidden());
    if (earlier.isPresent()
        && later
            .orElse(earlier.get())
            .dropped()
            .filter(drop -> earlier.get().dropped().isPresent())
            .isPresent()) {
      return Optional.empty();
    }
    TableSpec then = earlier.or(() -> later).orElse(last).undropped();
    return Optional.of(
        new SavedTable(
            last.redefined(
                then.isHidden() ? last.name() : then.name(), then.columns(), then.attributes()),
            table.since(),
            table.until(),
            table.chains()));
  }

  private BackupException unknownAt(TableName table) {
    return new BackupException(
        "SQL changed %s around this moment, so its constraints and indexes then are unknown; restore --at %s, or to a moment from %s on"
            .formatted(
                table,
                manifest.catalogAt(moment).unchangedUpTo(),
                manifest.catalogMaybeAt(moment).orElseThrow().since()));
  }
}
