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
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.backup.Catalog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The moment of a restore, and the chains that have its tables. */
record Selection(HlcTimestamp moment, List<Part> parts) {
  /**
   * The rows of one table in one backup.
   *
   * @param name of the new table
   */
  record Part(Backup backup, SavedTable table, Chain chain, TableName name) {
    Optional<DomainName> domain() {
      return backup.manifest().source().domain();
    }

    boolean isCopy() {
      return !name.equals(table.spec().name());
    }

    /**
     * Those of the new table. A copy under another name has no part in indexes and foreign keys.
     */
    TableAttributes attributes() {
      TableAttributes saved = table.spec().attributes();
      return isCopy() ? saved.with(Links.NONE) : saved;
    }

    /** A mark without progress. */
    RestoreMark mark(HlcTimestamp moment) {
      String source = backup.manifest().source().cluster().hex() + "/" + table.spec().id();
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
   * Chooses the parts.
   *
   * @param marks of earlier restores in the cluster; an unfinished one gives its moment
   */
  static Selection of(List<Backup> backups, RestoreOrder order, List<RestoreMark> marks)
      throws IOException {
    requireOneCluster(backups);
    Optional<HlcTimestamp> given = order.moment().or(() -> unfinished(backups, order, marks));
    RangeSet<HlcTimestamp> moments = moments(backups, order);
    HlcTimestamp moment = given.or(() -> Manifest.newestOf(moments)).orElse(HlcTimestamp.MAX);
    if (!moments.contains(moment)) {
      throw new BackupException(
          "%s can't be restored%s; the restorable moments are: %s. 'isochrone backup list' shows them for each table"
              .formatted(
                  order.isWhole() ? "the backup" : order.tables().keySet(),
                  given.map(at -> " to " + Instant.ofEpochMilli(at.millis())).orElse(""),
                  Backup.describe(moments)));
    }
    List<Part> parts = new ArrayList<>();
    for (Backup backup : backups) {
      parts.addAll(partsOf(backup, order, moment));
    }
    requireParents(parts, order);
    return new Selection(moment, parts);
  }

  private static Collection<Part> partsOf(Backup backup, RestoreOrder order, HlcTimestamp moment)
      throws IOException {
    SavedDefinitions definitions = SavedDefinitions.at(backup, moment);
    // The last writes of a dropped table can be later than the start of its successor.
    Map<TableName, Part> byName = new TreeMap<>();
    for (SavedTable saved :
        wanted(backup, order).stream()
            .filter(table -> table.life().contains(moment))
            .sorted(Comparator.comparing(SavedTable::until))
            .toList()) {
      definitions
          .of(saved)
          .ifPresent(
              table -> {
                TableName given =
                    order.tables().getOrDefault(saved.spec().name(), saved.spec().name());
                TableName name = given.equals(saved.spec().name()) ? table.spec().name() : given;
                byName.putIfAbsent(
                    table.spec().name(),
                    new Part(backup, table, table.chainAt(moment).orElseThrow(), name));
              });
    }
    return byName.values();
  }

  /** The rows of a foreign key agree only with its parent's rows of the same moment. */
  private static void requireParents(List<Part> parts, RestoreOrder order) throws BackupException {
    Set<TableName> names =
        parts.stream().filter(part -> !part.isCopy()).map(Part::name).collect(Collectors.toSet());
    for (Part part : parts) {
      Links links = part.attributes().links();
      Optional<TableName> missing =
          Stream.concat(links.owner().stream(), links.parents().stream())
              .filter(name -> !names.contains(name))
              .findFirst();
      if (missing.isPresent() && !order.isWhole()) {
        throw new BackupException(
            "%s depends on %s; restore both, or a copy without indexes and constraints with --as"
                .formatted(part.name(), missing.get()));
      }
    }
  }

  /** The part with the latest definition of a table that several domains share. */
  Part definitionOf(Part part) {
    return parts.stream()
        .filter(other -> other.name.equals(part.name))
        .max(Comparator.comparing(other -> other.backup.newest().version()))
        .orElseThrow();
  }

  /** Names the tables of a catalog, or the domains of restored ones, that no part has. */
  List<String> missing(Catalog catalog, boolean isWhole) {
    List<String> notes = new ArrayList<>();
    for (TableSpec table : catalog.directory().tables().values()) {
      List<Optional<DomainName>> present =
          parts.stream()
              .filter(part -> part.table.spec().name().equals(table.name()))
              .map(Part::domain)
              .toList();
      if ((isWhole || !present.isEmpty())
          && table.dropped().isEmpty()
          && BackupTables.isOfUsers(table)) {
        BackupTables.domainsOf(table).stream()
            .filter(domain -> !present.contains(domain))
            .forEach(
                domain ->
                    notes.add(
                        "not restored: "
                            + table.name()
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

  /** A table that is asked for by name must have existed. */
  private static RangeSet<HlcTimestamp> moments(List<Backup> backups, RestoreOrder order)
      throws BackupException {
    RangeSet<HlcTimestamp> moments = TreeRangeSet.create(List.of(Range.<HlcTimestamp>all()));
    for (Backup backup : backups) {
      moments.removeAll(
          backup.manifest().moments(wanted(backup, order), backup.newest()).complement());
    }
    for (TableName name : order.tables().keySet()) {
      List<Range<HlcTimestamp>> lives =
          backups.stream()
              .flatMap(backup -> wanted(backup, order).stream())
              .filter(table -> table.spec().name().equals(name))
              .map(SavedTable::life)
              .toList();
      if (lives.isEmpty()) {
        throw new BackupException(
            "the backup has no table " + name + "; 'isochrone backup list' shows its tables");
      }
      moments.removeAll(TreeRangeSet.create(lives).complement());
    }
    return moments;
  }

  private static List<SavedTable> wanted(Backup backup, RestoreOrder order) {
    return backup.manifest().tablesOfUsers().stream()
        .filter(table -> order.isWhole() || isNamed(table.spec(), order))
        .toList();
  }

  /** A table that keeps its name brings its indexes and sequences. */
  private static boolean isNamed(TableSpec table, RestoreOrder order) {
    return order.tables().containsKey(table.name())
        || table.visibleName().equals(order.tables().get(table.visibleName()));
  }

  private static Optional<HlcTimestamp> unfinished(
      List<Backup> backups, RestoreOrder order, List<RestoreMark> marks) {
    String cluster = backups.get(0).manifest().source().cluster().hex();
    Set<String> names =
        backups.stream()
            .flatMap(backup -> wanted(backup, order).stream())
            .map(
                table ->
                    order
                        .tables()
                        .getOrDefault(table.spec().name(), table.spec().name())
                        .toString())
            .collect(Collectors.toSet());
    return marks.stream()
        .filter(
            mark ->
                !mark.isDone() && mark.source().startsWith(cluster) && names.contains(mark.table()))
        .map(mark -> new HlcTimestamp(mark.moment()))
        .findFirst();
  }
}
