package dev.isochrone.backup.restore;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Schema;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a restore will bring back: its moment, and for each table the chain that has its rows then.
 * A <b>chain</b> is a copy of a table's rows in a backup, followed by their later changes.
 *
 * <p>The <b>order</b> is the operator's request, and the <b>ordered</b> tables are those that it
 * names. A restore can read several backups, one for each residency domain, so a table can have
 * several parts. A <b>mark</b> is the record in the cluster of how far the restore of a part has
 * come.
 *
 * @param schema all tables of the moment, restored or not
 * @param parts the ordered tables first, then those that come only because these need them
 */
record Selection(Schema schema, Targets.Wanted wanted, List<Part> parts) {
  /**
   * The rows of one table in one backup.
   *
   * @param table with the name and the definition of the moment
   * @param isCopy whether the order gives it another name, and so no indexes and foreign keys
   * @param name of the new table
   * @param attributes of the new table
   */
  record Part(
      Backup backup,
      SavedTable table,
      Chain chain,
      boolean isCopy,
      TableName name,
      TableAttributes attributes) {
    Part {
      attributes = isCopy ? attributes.with(Links.NONE) : attributes;
    }

    /**
     * The residency domain of the part's rows, which is that of its backup. An object without rows,
     * such as a view, has the domain that its own placement names.
     */
    Optional<DomainName> domain() {
      return table.hasRows()
          ? backup.manifest().source().domain()
          : table.spec().placement().residency();
    }

    /** The part with the name and the definition that fit the cluster. */
    Part as(TableSpec fitted) {
      return new Part(
          backup, table, chain, isCopy, isCopy ? name : fitted.name(), fitted.attributes());
    }

    /** A mark without progress. */
    RestoreMark mark(HlcTimestamp moment) {
      String source = Marks.sourceOf(backup.manifest().source().cluster(), table.spec());
      return new RestoreMark(
          name.toString(),
          domain().map(DomainName::name).orElse(""),
          source,
          moment.packed(),
          0,
          0,
          0,
          false);
    }
  }

  /**
   * Chooses the moment and the parts. The moment is that of the order, or else that of an
   * unfinished restore, or else the newest restorable one.
   *
   * <p>A table that the ordered tables need may have a <b>hole</b> at that newest moment: a period
   * for which the backup lacks its rows or its definition. The method then tries the newest moment
   * before the hole.
   *
   * @param marks of earlier restores in the cluster; an unfinished one gives its moment
   */
  static Selection of(
      List<Backup> backups, RestoreOrder order, Directory cluster, List<RestoreMark> marks)
      throws BackupException {
    requireOneCluster(backups);
    Optional<HlcTimestamp> given = order.moment().or(() -> unfinished(backups, order, marks));
    RangeSet<HlcTimestamp> moments = moments(backups, order);
    HlcTimestamp moment = given.or(() -> Manifest.newestOf(moments)).orElse(HlcTimestamp.MAX);
    if (!moments.contains(moment)) {
      throw new BackupException(
          "%s can't be restored%s; the restorable moments are: %s. 'isochrone backup list' shows them for each table%s"
              .formatted(
                  order.isWhole() ? "the backup" : order.tables().keySet(),
                  given.map(at -> " to " + Instant.ofEpochMilli(at.millis())).orElse(""),
                  Backup.describe(moments),
                  findOption(backups, order, Range.singleton(moment))
                      .map(option -> ". To get the other homes as of that moment, add " + option)
                      .orElse("")));
    }
    while (true) {
      try {
        return new SavedMoment(backups, order, moment).select(cluster, marks);
      } catch (SavedMoment.HoleException e) {
        moments.remove(e.hole);
        // Only a moment that this method has chosen itself may give way to an earlier one. If the
        // moment was given, or no earlier one is left, the hole is the error.
        moment =
            Manifest.newestOf(moments)
                .filter(any -> given.isEmpty())
                .orElseThrow(() -> new BackupException(String.valueOf(e.getMessage())));
      }
    }
  }

  /**
   * Finds the option {@code --without-latest} with which the order's tables could be restored to
   * any of the wanted moments. That option names regions that were away, and lets their rows come
   * from an earlier moment.
   */
  static Optional<String> findOption(
      List<Backup> backups, RestoreOrder order, Range<HlcTimestamp> wanted) throws BackupException {
    for (Set<Region> away :
        backups.stream().flatMap(backup -> backup.outages().stream()).toList()) {
      if (moments(backups.stream().map(backup -> backup.without(away)).toList(), order)
          .intersects(wanted)) {
        return Optional.of(Backup.optionFor(away));
      }
    }
    return Optional.empty();
  }

  HlcTimestamp moment() {
    return wanted.moment();
  }

  /**
   * Of the parts that share this part's table, one for each domain, returns the part from the
   * backup with the newest catalog.
   */
  static Part definitionOf(Part part, List<Part> parts) {
    return parts.stream()
        .filter(other -> other.name.equals(part.name))
        .max(Comparator.comparingLong(other -> other.backup.newest().version()))
        .orElseThrow();
  }

  /**
   * Returns a note for each table, or domain of a table, whose rows are not restored. Unless
   * everything is to be restored, only tables that have some part count.
   */
  List<String> missing() {
    List<String> notes = new ArrayList<>();
    for (TableSpec table : schema.stored().all()) {
      List<Optional<DomainName>> present =
          parts.stream()
              .filter(part -> part.table.spec().id() == table.id())
              .map(Part::domain)
              .toList();
      if ((wanted.isWhole() || !present.isEmpty())
          && table.attributes().links().kind() != Links.Kind.NO_ROWS
          && BackupTables.isOfUsers(table)) {
        BackupTables.domainsOf(table).stream()
            .filter(domain -> !present.contains(domain))
            .forEach(domain ->
                notes.add(
                    "not restored: "
                        + table.label()
                        + domain.map(name -> " in the domain " + name).orElse("")));
      }
    }
    return notes;
  }

  private static void requireOneCluster(List<Backup> backups) throws BackupException {
    List<Manifest.Source> sources =
        backups.stream().map(backup -> backup.manifest().source()).toList();
    if (sources.stream().map(Manifest.Source::cluster).distinct().count() > 1
        || Set.copyOf(sources).size() < sources.size()) {
      throw new BackupException(
          "the backups must be of one cluster and of different domains, but are of " + sources);
    }
  }

  /**
   * The moments to which all backups can restore the order's tables. A table that is asked for by
   * name must have existed at the moment. The method begins with all moments, and removes:
   *
   * <ul>
   *   <li>For each backup, those outside its span of time, which is what {@code moments} gives for
   *       no tables. If everything is to be restored, also those at which any of its tables is not
   *       restorable.
   *   <li>For each ordered name, those at which the table with that name is not restorable. A name
   *       can mean different tables at different times, as after a drop and a new {@code CREATE
   *       TABLE}. Each such period is a {@code life}.
   *   <li>For each ordered name, those at which it means no table in any backup.
   * </ul>
   */
  private static RangeSet<HlcTimestamp> moments(List<Backup> backups, RestoreOrder order)
      throws BackupException {
    RangeSet<HlcTimestamp> moments = TreeRangeSet.create(List.of(Range.<HlcTimestamp>all()));
    for (Backup backup : backups) {
      moments.removeAll(
          (order.isWhole() ? backup.moments() : backup.moments(List.of())).complement());
    }
    for (TableName name : order.tables().keySet()) {
      RangeSet<HlcTimestamp> lives = TreeRangeSet.create();
      for (Backup backup : backups) {
        TableNames.meaningsOf(name, backup)
            .asMapOfRanges()
            .forEach((life, table) -> {
              lives.add(life);
              moments.removeAll(backup.moments(table).complement().subRangeSet(life));
            });
      }
      if (lives.isEmpty()) {
        throw new BackupException(
            "the backup has no table " + name + "; 'isochrone backup list' shows its tables");
      }
      moments.removeAll(lives.complement());
    }
    return moments;
  }

  /** The moment of an unfinished restore that this order would continue, if there is one. */
  private static Optional<HlcTimestamp> unfinished(
      List<Backup> backups, RestoreOrder order, List<RestoreMark> marks) {
    return marks.stream()
        .filter(mark ->
            !mark.isDone() && backups.stream().anyMatch(backup -> isOrdered(mark, backup, order)))
        .map(mark -> new HlcTimestamp(mark.moment()))
        .findFirst();
  }

  /**
   * Whether the order, at the mark's moment, restores the mark's table under the mark's name. The
   * mark has the name of the table that its restore has {@code created}, and identifies the
   * <b>source</b> table in the backup. {@code keepsName} says that the source had this same name at
   * that moment.
   *
   * <p>An order for everything renames nothing, so it matches if the name was kept. Any other order
   * maps old names to new ones. One of its old names must mean the source. And either its new name
   * is the created one, or neither the order nor the mark's restore has renamed the table.
   */
  private static boolean isOrdered(RestoreMark mark, Backup backup, RestoreOrder order) {
    HlcTimestamp moment = new HlcTimestamp(mark.moment());
    TableName created = TableName.parse(mark.table());
    Predicate<TableName> meansSource =
        name ->
            Optional.ofNullable(TableNames.meaningsOf(name, backup).get(moment))
                .map(table -> Marks.sourceOf(backup.manifest().source().cluster(), table.spec()))
                .equals(Optional.of(mark.source()));
    boolean keepsName = meansSource.test(created);
    return order.isWhole()
        ? keepsName
        : order.tables().entrySet().stream()
            .anyMatch(names ->
                (names.getValue().equals(created)
                        || (keepsName && names.getValue().equals(names.getKey())))
                    && meansSource.test(names.getKey()));
  }
}
