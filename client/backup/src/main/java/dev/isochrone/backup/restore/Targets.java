package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.RestoreMark;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.Arrivals;
import dev.isochrone.sql.schema.Dependency;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.UserFunction;
import dev.isochrone.sql.store.StoredTables;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the <b>saved</b> tables, which the backups have as of the restored moment, with the
 * <b>live</b> tables of the cluster. It tells which objects must be restored, and which names and
 * definitions they get. SQL's indexes, types and other objects are all stored as tables. Pure.
 *
 * <p>For example, restoring {@code orders} also brings its indexes, and the type of a column if the
 * cluster lacks it. An index whose name is taken gets another name. Tables that an interrupted run
 * of the same restore has created don't count as live; each has a {@code RestoreMark} with its
 * progress.
 *
 * <p>An <b>order</b> is what the operator has asked to restore. A <b>copy</b> is a table that is
 * restored under another name. A <b>part</b> is the rows of one table in one backup.
 */
final class Targets {
  private final Schema saved;
  private final Wanted wanted;
  private final boolean isSameCluster;

  /** The tables that restores to this moment have created, by the ids of the saved ones. */
  private final Map<Integer, TableSpec> begun = new HashMap<>();

  /** The cluster's present schema, without the tables in {@code begun}. */
  private final Schema live;

  /**
   * The tables that an order names.
   *
   * @param source the cluster of the backups
   * @param tables those that keep their names
   * @param copies the names of the others, by their ids
   * @param isWhole whether the order restores everything
   */
  record Wanted(
      ClusterId source,
      HlcTimestamp moment,
      List<TableSpec> tables,
      Map<Integer, TableName> copies,
      boolean isWhole) {}

  Targets(Schema saved, Wanted wanted, Directory cluster, List<RestoreMark> marks) {
    this.saved = saved;
    this.wanted = wanted;
    this.isSameCluster = wanted.source.equals(cluster.cluster().id());
    Map<String, TableSpec> bySource =
        Maps.uniqueIndex(saved.stored().all(), table -> Marks.sourceOf(wanted.source, table));
    Set<TableName> named = wanted.tables.stream().map(TableSpec::name).collect(Collectors.toSet());
    Map<Integer, TableSpec> others = new TreeMap<>(cluster.sqlTables().inUseById());
    for (RestoreMark mark : marks) {
      TableSpec table = bySource.get(mark.source());
      Optional<TableSpec> created = cluster.table(TableName.parse(mark.table())).filter(mark::isOf);
      // A table counts as begun if a restore to the same moment has created it in place of a saved
      // table, and it is unfinished or wanted again. It is wanted again if this order restores
      // everything, or names it. What an earlier order has finished is live, and its rows may have
      // changed since.
      if (table != null
          && mark.moment() == wanted.moment.packed()
          && created.filter(present -> isFormOf(table, present)).isPresent()
          && (!mark.isDone() || wanted.isWhole || named.contains(table.visibleName()))) {
        begun.put(table.id(), created.get());
        others.remove(created.get().id());
      }
    }
    this.live = schemaOf(others.values());
  }

  /**
   * Whether a table that a restore has created takes the place of the saved one. That is false for
   * a copy, and for the index of a table that was restored and then renamed.
   *
   * <p>A user's table must have the saved name. An internal table, such as an index, may have got
   * another name, so its owner is compared instead. It has no owner until it gets its definition,
   * and until then it counts in any case.
   */
  private static boolean isFormOf(TableSpec table, TableSpec created) {
    Links links = table.attributes().links();
    boolean isUnlinked = created.attributes().links().equals(Links.NONE);
    if (!links.isInternal()) {
      return created.name().equals(table.name());
    }
    return isUnlinked
        ? !created.attributes().hasDefinition()
        : created.attributes().links().owner().equals(links.owner());
  }

  static Schema schemaOf(Collection<TableSpec> tables) {
    return Schema.of(new StoredTables(0, List.copyOf(tables)));
  }

  /**
   * The wanted tables except the copies, followed by the objects that the tables and copies need
   * and the cluster lacks. Direct dependencies come first.
   */
  List<TableSpec> withNeeds() {
    Arrivals arrivals = arrivalsFrom(saved);
    List<TableSpec> tables = new ArrayList<>(wanted.tables);
    // A restore of everything leaves out the schemas, types and free sequences that the cluster
    // has.
    if (wanted.isWhole) {
      tables.removeIf(table ->
          saved
              .object(table.name())
              .filter(Targets::isShared)
              .filter(arrivals::isLive)
              .isPresent());
    }
    List<SqlObject> roots = new ArrayList<>(objectsOf(saved, tables));
    // The copies are no roots themselves, so add the types, functions, extensions and collations
    // that they need and the cluster lacks.
    copied()
        .flatMap(table -> saved.dependencies().of(table).stream())
        .map(Dependency::target)
        .filter(need ->
            (need.definition().isType() || need.isAddOn() || UserFunction.of(need).isPresent())
                && !arrivals.isLive(need))
        .forEach(roots::add);
    return Stream.concat(tables.stream(), arrivals.withNeeds(roots).stream().map(SqlObject::spec))
        .distinct()
        .toList();
  }

  /** Whether it is a schema, a type, or a sequence of no table. */
  private static boolean isShared(SqlObject object) {
    Links links = object.spec().attributes().links();
    return links.isInternal()
        && links.owner().isEmpty()
        && !(object.definition().body() instanceof ObjectDefinition.Query);
  }

  private Stream<SqlObject> copied() {
    return saved.tables().stream()
        .map(table -> table.object())
        .filter(object -> wanted.copies.containsKey(object.spec().id()));
  }

  /** Gives the parts their names and definitions, and tells what differs from the saved ones. */
  List<Selection.Part> fit(List<Selection.Part> parts, Consumer<String> notes)
      throws BackupException {
    if (parts.stream().noneMatch(part -> part.attributes().hasDefinition())) {
      return parts;
    }
    Map<Integer, TableSpec> copies = copiesBesideSaved();
    Schema schema =
        schemaOf(Stream.concat(saved.stored().all().stream(), copies.values().stream()).toList());
    List<SqlObject> objects =
        objectsOf(schema, Stream.concat(arriving(parts), copies.values().stream()).toList());
    Arrivals.Fitted fitted;
    try {
      fitted = arrivalsFrom(schema).fit(objects, begun);
    } catch (SqlException e) {
      throw new BackupException(String.valueOf(e.getMessage()));
    }
    fitted.notes().forEach(notes);
    noteLiveNeeds(schema, objects, fitted, notes);
    List<Selection.Part> result = new ArrayList<>();
    for (Selection.Part part : parts) {
      TableSpec table = part.isCopy() ? copies.get(part.table().spec().id()) : part.table().spec();
      result.add(table == null ? part : part.as(fitted.tables().getOrDefault(table.id(), table)));
    }
    return result;
  }

  /**
   * Makes up a table for each copy, with the original's definition under an unused id and name. SQL
   * treats a table as a copy if it has the definition of another table, so the originals stay in
   * the schema.
   */
  private Map<Integer, TableSpec> copiesBesideSaved() {
    int lastId = saved.stored().all().stream().mapToInt(TableSpec::id).max().orElse(0);
    return copied()
        .map(SqlObject::spec)
        .collect(
            Collectors.toMap(
                TableSpec::id,
                table ->
                    table.as(
                        lastId + table.id(),
                        new TableName(Dropped.NAMESPACE, "copy_" + table.id()),
                        LoadState.NONE)));
  }

  /**
   * The saved objects that count as coming back: those of the parts, except copies. A restore of
   * everything also counts the other objects that the cluster lacks: it has neither that very
   * object, nor another under its name. So the restore keeps the references to tables of other
   * domains, which later runs bring.
   */
  private Stream<TableSpec> arriving(List<Selection.Part> parts) {
    Arrivals arrivals = arrivalsFrom(saved);
    Set<Integer> ids =
        parts.stream()
            .filter(part -> !part.isCopy())
            .map(part -> part.table().spec().id())
            .collect(Collectors.toSet());
    return saved.objects().stream()
        .filter(object ->
            ids.contains(object.spec().id())
                || (wanted.isWhole
                    && !arrivals.isLive(object)
                    && live.object(object.spec().visibleName()).isEmpty()))
        .map(SqlObject::spec);
  }

  /** Tells the operator of each foreign key whose parent is not restored along with its child. */
  private static void noteLiveNeeds(
      Schema schema, List<SqlObject> objects, Arrivals.Fitted fitted, Consumer<String> notes) {
    for (SqlObject object : objects) {
      for (Dependency need : schema.dependencies().of(object)) {
        if (need.kind() == Dependency.Kind.FOREIGN_KEY
            && !fitted.tables().containsKey(need.target().spec().id())) {
          notes.accept(
              "the parent %s of %s is live, so restored rows may lack their parents; check them with ALTER TABLE ... VALIDATE CONSTRAINT"
                  .formatted(need.target().name(), object.name()));
        }
      }
    }
  }

  private Arrivals arrivalsFrom(Schema schema) {
    // In the same cluster, roles that were created after the moment get no saved rights. In another
    // cluster an administrator has created the roles for this restore, so they match by name.
    return new Arrivals(
        schema, live, wanted.moment.packed(), isSameCluster ? wanted.moment : HlcTimestamp.MAX);
  }

  private static List<SqlObject> objectsOf(Schema schema, List<TableSpec> tables) {
    return tables.stream().flatMap(table -> schema.object(table.name()).stream()).toList();
  }
}
