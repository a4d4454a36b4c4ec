package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.sql.schema.Table;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rows that a restore takes from an earlier moment than the others, because their home was away
 * and the backup lacks their later changes. Immutable.
 *
 * <p>For example, eu-west is away from 10:00 on, and the restore is to 10:30 with {@code
 * --without-latest eu-west}. Then {@code moment} is 10:00, and the restore hides all later versions
 * of the rows whose home is eu-west.
 *
 * @param moment the last moment that the backup has for all homes; that of the restore if no rows
 *     are older
 * @param away the regions whose latest rows are missing; empty if no rows are older
 * @param directory the first directory that was saved after {@code moment}; it tells the rows'
 *     homes
 * @param globalTables the ids of the global tables with an away home. Such a table stores each row
 *     under every home, and all of these are older, so that they agree
 */
record OlderRows(
    HlcTimestamp moment, Set<Region> away, Directory directory, Set<Integer> globalTables) {
  /**
   * Finds the older rows of a restore. Refuses tables whose older rows would not fit the others.
   *
   * @param backups as they were read, so their moments are those with the rows of all homes
   * @param selection the tables and the moment to restore, chosen from these backups {@linkplain
   *     Backup#without without} the regions
   */
  static OlderRows of(List<Backup> backups, Selection selection, Set<Region> away)
      throws IOException {
    Backup first = backups.get(0);
    HlcTimestamp moment = away.isEmpty() ? selection.moment() : lastWholeMoment(backups, selection);
    if (moment.equals(selection.moment())) {
      return new OlderRows(moment, Set.of(), first.newest().directory(), Set.of());
    }
    // A backup that lacks the restore's moment, because it waits for an away home. Its first
    // catalog after the older moment has the directory.
    Backup waiting =
        backups.stream()
            .filter(backup -> !backup.moments().contains(selection.moment()))
            .findFirst()
            .orElse(first);
    HlcTimestamp next =
        waiting.manifest().catalogs().stream()
            .map(Manifest.SavedCatalog::since)
            .filter(since -> since.isAfter(moment))
            .findFirst()
            .orElse(HlcTimestamp.MAX);
    Directory directory = waiting.archive().readCatalog(waiting.manifest(), next).directory();
    // globalTables is found by hadAwayHome, which needs an instance. So there is a preliminary one
    // without global tables.
    var byHome = new OlderRows(moment, away, directory, Set.of());
    var older =
        new OlderRows(
            moment,
            away,
            directory,
            selection.schema().tables().stream()
                .filter(Table::isGlobal)
                .filter(table -> table.specs().stream().anyMatch(byHome::hadAwayHome))
                .flatMap(table -> table.specs().stream().map(TableSpec::id))
                .collect(Collectors.toSet()));
    for (Selection.Part part : selection.parts()) {
      older.check(part, selection.moment());
    }
    return older;
  }

  /**
   * The last moment, up to the restore's, at which every backup has the selected tables with the
   * rows of all homes.
   */
  private static HlcTimestamp lastWholeMoment(List<Backup> backups, Selection selection)
      throws BackupException {
    Set<Integer> ids =
        selection.parts().stream()
            .map(part -> part.table().spec().id())
            .collect(Collectors.toSet());
    RangeSet<HlcTimestamp> whole =
        TreeRangeSet.create(List.of(Range.lessThan(selection.moment().next())));
    for (Backup backup : backups) {
      whole.removeAll(
          backup
              .moments(
                  List.copyOf(
                      Maps.filterKeys(backup.manifest().tables(), id -> ids.contains(id)).values()))
              .complement());
    }
    return Manifest.newestOf(whole)
        .orElseThrow(() ->
            new BackupException("the backup has no earlier moment with the rows of all homes"));
  }

  /**
   * Refuses a table with older rows if its chain, the saved rows and their later changes, begins
   * after {@code moment}. Also refuses it if it does not have one definition from then to the
   * restore's moment, {@code later}.
   */
  private void check(Selection.Part part, HlcTimestamp later) throws BackupException {
    TableSpec table = part.table().spec();
    if (part.table().hasRows()
        && (hadAwayHome(table) || globalTables.contains(table.id()))
        && (part.chain().from().isAfter(moment)
            || part.backup()
                .timeline()
                .periodsOf(table.id())
                .noneMatch(period -> period.moments().encloses(Range.closed(moment, later))))) {
      throw new BackupException(
          "%s was created, altered or copied anew after %s, the last moment with its rows of %s; choose an earlier moment, or name the other tables with --table"
              .formatted(table.label(), Instant.ofEpochMilli(moment.millis()), away));
    }
  }

  boolean isEmpty() {
    return away.isEmpty();
  }

  /**
   * Whether the restore leaves out a version of a row with this time. It does if the version is
   * later than {@code moment}, and the row is in one of the {@code globalTables} or had an away
   * home.
   */
  boolean hides(TableSpec table, Key key, HlcTimestamp time) {
    return !isEmpty()
        && time.isAfter(moment)
        && (globalTables.contains(table.id())
            || Placement.place(directory, asPlacedThen(table), key)
                .toOptional()
                .filter(place -> wasAway(place.home()))
                .isPresent());
  }

  private boolean hadAwayHome(TableSpec table) {
    return !table.isMultiMaster()
        && TableHomes.of(directory, asPlacedThen(table)).stream().anyMatch(this::wasAway);
  }

  /**
   * The table as the saved directory has it. Its last definition may lack an away region, because
   * the removal of a region takes it out of the home rules.
   */
  private TableSpec asPlacedThen(TableSpec table) {
    return directory.table(table.id()).orElse(table);
  }

  /**
   * Whether a row's home is an away region. The directory may be from after the failover, so a home
   * also counts if it has inherited the row from such a region. A failover whose cut had ended by
   * {@code moment} does not count, because the row already had its new home then.
   */
  private boolean wasAway(Home home) {
    return away.contains(home.region())
        || directory.overrides().versions().cuts().stream()
            .filter(cut ->
                away.contains(cut.region())
                    && cut.endedAt().orElse(HlcTimestamp.MAX).isAfter(moment))
            .anyMatch(cut -> cut.hasTaken(home.former()));
  }
}
