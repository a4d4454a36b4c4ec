package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.archive.Timeline;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.BackupTables;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Schema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The tables in the backups as of one moment. It resolves the names of a {@link RestoreOrder} to
 * these tables, adds the objects that they need, and finds the chain with the rows of each. A
 * <b>chain</b> is a table's rows as of one moment, followed by their changes. Pure.
 *
 * <p>Each residency domain has its own backup, so there can be several. The rows of one table in
 * one backup are a <b>part</b>. An order is <b>whole</b> if it names no tables, and so restores
 * all.
 *
 * <p>A table that the order restores under another name, with {@code --as}, is a <b>copy</b>. A
 * <b>hole</b> is a span of moments for which the backup lacks a table's rows or definition.
 */
final class SavedMoment {
  private final List<Backup> backups;
  private final RestoreOrder order;
  private final HlcTimestamp moment;

  /** All tables of the cluster as they were then, by their ids. */
  private final SortedMap<Integer, TableSpec> tables = new TreeMap<>();

  /** The tables dropped just before the moment, by the statement that dropped a named table. */
  private final Set<Integer> justDropped = new HashSet<>();

  /** The ordered tables that keep their names. */
  private final List<TableSpec> wanted = new ArrayList<>();

  /** The new names of the copies, by the ids of their saved tables. */
  private final SortedMap<Integer, TableName> copies = new TreeMap<>();

  /** A table that the order needs has a hole at the moment. */
  static final class HoleException extends Exception {
    private static final long serialVersionUID = 1;

    /** Contains the moment. */
    final transient Range<HlcTimestamp> hole;

    HoleException(TableName table, RangeSet<HlcTimestamp> moments, Range<HlcTimestamp> hole) {
      super(
          "the tables need %s, whose restorable moments are: %s. Choose one of these, or restore a copy with --as"
              .formatted(table, Backup.describe(moments)));
      this.hole = hole;
    }
  }

  SavedMoment(List<Backup> backups, RestoreOrder order, HlcTimestamp moment)
      throws BackupException {
    this.backups = backups;
    this.order = order;
    this.moment = moment;
    for (Backup backup : backups) {
      // If several backups know a table, prefers the definition from a backup that has saved it.
      backup
          .timeline()
          .tablesAt(moment)
          .filter(table -> !tables.containsKey(table.id()) || find(backup, table).isPresent())
          .forEach(table -> tables.put(table.id(), table));
    }
    if (order.isWhole()) {
      tables.values().stream()
          .filter(table -> BackupTables.isOfUsers(table) && isSaved(table))
          .sorted(
              Comparator.comparing((TableSpec table) -> table.attributes().links().isInternal())
                  .thenComparing(TableSpec::name))
          .forEachOrdered(wanted::add);
    }
    for (Map.Entry<TableName, TableName> names : order.tables().entrySet()) {
      TableSpec table = resolve(names.getKey());
      if (wanted.contains(table) || copies.containsKey(table.id())) {
        throw new BackupException(
            "two of the names mean the table %s; give only one".formatted(table.name()));
      } else if (names.getValue().equals(names.getKey()) || names.getValue().equals(table.name())) {
        wanted.add(table);
      } else {
        copies.put(table.id(), names.getValue());
      }
    }
  }

  /**
   * The table that a name means at the moment. If that table was dropped just before the moment,
   * this adds it to {@code tables}, together with the tables that were dropped with it.
   */
  private TableSpec resolve(TableName name) {
    for (Backup backup : backups) {
      SavedTable table = TableNames.meaningsOf(name, backup).get(moment);
      if (table != null) {
        int id = table.spec().id();
        if (!tables.containsKey(id)) {
          addDroppedAt(backup.timeline(), backup.timeline().endOf(id));
        }
        return Objects.requireNonNull(tables.get(id));
      }
    }
    throw new AssertionError(name + " has a meaning at each moment that a selection tries");
  }

  /**
   * Adds the tables that were dropped at this time, which is before the moment. Nodes take writes
   * until they hear of a drop, so a table can be restored to a moment shortly after it.
   */
  private void addDroppedAt(Timeline timeline, HlcTimestamp drop) {
    for (Timeline.Period period : timeline.periods().toList()) {
      if (period.moments().upperEndpoint().equals(drop)
          && tables.putIfAbsent(period.table().id(), period.table()) == null) {
        justDropped.add(period.table().id());
      }
    }
  }

  /**
   * Chooses the parts of the order's tables, and of the objects that these tables need and the
   * cluster lacks.
   *
   * @param marks the progress of earlier restores. Tables that an interrupted run of this restore
   *     has created don't count as present
   */
  Selection select(Directory cluster, List<RestoreMark> marks)
      throws BackupException, HoleException {
    Schema schema = Targets.schemaOf(tables.values());
    var named =
        new Targets.Wanted(
            backups.get(0).manifest().source().cluster(), moment, wanted, copies, order.isWhole());
    List<Selection.Part> parts = new ArrayList<>();
    for (TableSpec table : Maps.filterKeys(tables, id -> copies.containsKey(id)).values()) {
      TableName name = copies.getOrDefault(table.id(), table.name());
      // The saved table may itself be a copy, whose definition still has the original's name.
      // Restored under that name, it would count as the original.
      if (schema
          .object(table.name())
          .filter(copy -> copy.definition().storedName().equals(name))
          .isPresent()) {
        throw new BackupException(
            "%s is a copy of %s, and would be taken for it; choose another name for --as"
                .formatted(table.name(), name));
      }
      parts.addAll(partsOf(table, name));
    }
    List<TableSpec> needed = new Targets(schema, named, cluster, marks).withNeeds();
    Set<TableName> names = needed.stream().map(TableSpec::name).collect(Collectors.toSet());
    for (TableSpec table : needed) {
      // The visible name of an index or an owned sequence is its owner's name. If the owner is not
      // among the needed tables, the cluster has it already.
      if (!order.isWhole() && !names.contains(table.visibleName())) {
        throw new BackupException(
            "%s belongs to %s, which is live; restore both, or a copy with --as"
                .formatted(table.label(), table.visibleName()));
      } else if (copies.containsValue(table.name())) {
        throw new BackupException(
            "the restore needs the name %s; choose another one for --as".formatted(table.name()));
      }
      parts.addAll(partsOf(table, table.name()));
    }
    return new Selection(schema, named, parts);
  }

  /**
   * The parts of a table: one from each backup that has saved it. If no backup has, an object
   * without rows, such as a view, still gets a part. A table with rows is then left out of a whole
   * order, and fails any other order.
   */
  private List<Selection.Part> partsOf(TableSpec table, TableName name)
      throws BackupException, HoleException {
    List<Selection.Part> parts = new ArrayList<>();
    for (Backup backup : backups) {
      Optional<SavedTable> saved = find(backup, table);
      if (saved.isPresent()) {
        parts.add(partOf(backup, saved.get(), table, name));
      }
    }
    var unsaved = new SavedTable(table, HlcTimestamp.MIN, HlcTimestamp.MAX, List.of());
    if (parts.isEmpty() && !unsaved.hasRows()) { // The backup of any domain has its definition.
      parts.add(partOf(backups.get(0), unsaved, table, name));
    } else if (parts.isEmpty() && !order.isWhole()) {
      throw new BackupException(
          "the tables need %s, which the backup lacks; add the backup of its domain with --from, or restore a copy with --as"
              .formatted(table.label()));
    }
    return parts;
  }

  /**
   * Finds the chain with a table's rows as of the moment. A table that was just dropped is restored
   * as of its own last moment, which can be earlier. Its chain must then have ended, or reach the
   * ordered moment too; a chain that has not ended still follows the table's feed.
   *
   * @param then the table's definition at the moment
   * @param name the name of the restored table
   * @throws HoleException if there is no such chain, or the backup can't restore that last moment.
   *     The hole always includes the ordered moment, so a caller that tries again outside the hole
   *     makes progress
   */
  private Selection.Part partOf(Backup backup, SavedTable saved, TableSpec then, TableName name)
      throws HoleException {
    // A table's `until` is the first moment without it; MAX if it still exists.
    HlcTimestamp last = moment.min(new HlcTimestamp(saved.until().packed() - 1));
    Optional<Chain> chain =
        saved.hasRows()
            ? saved
                .chainAt(last)
                .filter(
                    each -> each.stage() == Chain.Stage.ENDED || each.moments().contains(moment))
            : Optional.of(Chain.emptyAt(0, moment));
    if (chain.isEmpty() || !backup.moments(saved).contains(last)) {
      Range<HlcTimestamp> hole = backup.moments(List.of(saved)).complement().rangeContaining(last);
      throw new HoleException(
          then.name(),
          backup.moments(saved),
          hole == null
              ? Range.closedOpen(last.next().min(moment), moment.next())
              : hole.span(Range.closedOpen(moment, moment.next())));
    }
    // Takes the name, columns and attributes of the moment, but the last saved placement, whose
    // regions are the most likely to exist.
    TableSpec spec = saved.spec().redefined(then.name(), then.columns(), then.attributes());
    return new Selection.Part(
        backup,
        new SavedTable(spec, saved.since(), saved.until(), saved.chains()),
        chain.get(),
        !name.equals(then.name()),
        name,
        then.attributes());
  }

  private boolean isSaved(TableSpec table) {
    return backups.stream().anyMatch(backup -> find(backup, table).isPresent());
  }

  /**
   * The table as this backup has saved it, if it was in use and in this backup at the moment, or
   * was just dropped.
   */
  private Optional<SavedTable> find(Backup backup, TableSpec table) {
    return Optional.ofNullable(backup.manifest().tables().get(table.id()))
        .filter(saved ->
            justDropped.contains(table.id()) || backup.timeline().lifeOf(saved).contains(moment));
  }
}
