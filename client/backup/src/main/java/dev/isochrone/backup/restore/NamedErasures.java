package dev.isochrone.backup.restore;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.backup.ErasureRecord;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.store.StoredTables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The erasures that release 0.3.0 has recorded, whose rows a restore must leave out. Such a record
 * has only the name of its table, and names are reused. So this class looks into the backup's
 * <b>catalogs</b>, its saved definitions of tables, from just before and after each erasure, to
 * tell which table had the name then. Not thread-safe.
 */
final class NamedErasures {

  /**
   * Erasures under one name, between the same two catalogs.
   *
   * @param components the number of key columns in the erased prefixes
   * @param around the catalogs that may have been in force; none for erasures in another cluster
   *     than that of the backup
   * @param isRecent whether the cluster's present directory may have been in force
   */
  private record Group(
      TableName name, long components, List<Manifest.SavedCatalog> around, boolean isRecent) {}

  private final Backup backup;
  private final ClusterId source;
  private final Directory cluster;
  private final Map<Manifest.SavedCatalog, Directory> directories = new HashMap<>();

  /**
   * For each group, the digests of its erased key prefixes, each with the time of its last erasure.
   */
  private final Map<Group, Map<Key, HlcTimestamp>> groups = new HashMap<>();

  NamedErasures(Backup backup, Directory cluster) {
    this.backup = backup;
    this.source = backup.manifest().source().cluster();
    this.cluster = cluster;
  }

  /**
   * Adds the record of one erasure.
   *
   * <p>An erasure in the backup's own cluster, the source, gets the catalog that was last read
   * before it. It also gets the next catalog, if the tables may have changed before the erasure.
   * The directory of the target {@code cluster} counts too ({@code isRecent}) if the erasure
   * happened in that cluster, and no catalog can cover it: the target is not the source, or the
   * erasure is after the last reading of a catalog.
   */
  void add(ClusterId erasedIn, TableName name, long components, Key digest, HlcTimestamp time)
      throws IOException {
    Manifest manifest = backup.manifest();
    boolean isOfSource = erasedIn.equals(source);
    List<Manifest.SavedCatalog> around =
        isOfSource
            ? Stream.concat(
                    Stream.of(manifest.catalogAt(time)), manifest.catalogMaybeAt(time).stream())
                .toList()
            : List.of();
    for (Manifest.SavedCatalog catalog : around) {
      if (!directories.containsKey(catalog)) {
        directories.put(
            catalog, backup.archive().readCatalog(manifest, catalog.since()).directory());
      }
    }
    // An erasure before the first catalog is ignored. Its table is unknown, and no restorable
    // moment has the erased rows.
    if (components > 0 && (!isOfSource || time.isAfter(manifest.catalogs().get(0).since()))) {
      boolean isRecent =
          erasedIn.equals(cluster.cluster().id())
              && (!isOfSource || time.isAfter(manifest.readAt()));
      groups
          .computeIfAbsent(new Group(name, components, around, isRecent), any -> new HashMap<>())
          .merge(digest, time, HlcTimestamp::max);
    }
  }

  /**
   * The erasures that apply to a saved table, when it is restored to this moment; like {@link
   * Erasures#of}. An erasure in this very table always counts. One in a related table, such as a
   * restored copy, counts only if it is after the moment. In doubt, an erasure applies.
   */
  List<ErasedPrefixes> of(TableSpec saved, HlcTimestamp moment, Consumer<String> notes) {
    Map<List<?>, ErasedPrefixes> byNameAndKey = new HashMap<>();
    groups.forEach((group, times) -> {
      for (TableSpec named : formsOf(saved, group, notes)) {
        List<ErasureScope.Field> key = ErasureScope.Field.ofKey(named, group.components);
        ErasedPrefixes prefixes =
            byNameAndKey.computeIfAbsent(
                List.of(group.name, key),
                any -> new ErasedPrefixes(key, prefix -> ErasureRecord.keyOf(group.name, prefix)));
        boolean isOwn = named.id() == saved.id() && !group.around.isEmpty();
        Maps.filterValues(times, time -> isOwn || time.isAfter(moment)).forEach(prefixes::add);
      }
    });
    return List.copyOf(byNameAndKey.values());
  }

  /**
   * The definitions that a saved table had when a group's erasures may have happened in it. They
   * give the key columns of the erased prefixes. Empty if the group concerns other tables.
   *
   * <p>It looks up the group's name in each directory that may have been in force, and keeps the
   * tables that continue the saved one. If only some of them do, the name has changed hands at
   * about that time. The erasures then apply, and a note says so.
   */
  private List<TableSpec> formsOf(TableSpec saved, Group group, Consumer<String> notes) {
    List<Directory> around =
        new ArrayList<>(
            Lists.transform(group.around, each -> Objects.requireNonNull(directories.get(each))));
    if (group.isRecent) {
      around.add(cluster);
    }
    around.removeIf(directory -> directory.table(group.name).isEmpty());
    List<TableSpec> forms =
        around.stream()
            .flatMap(directory ->
                directory
                    .table(group.name)
                    .filter(named -> continues(named, saved, directory))
                    .stream())
            .toList();
    if (forms.isEmpty()) {
      // A table may have been restored, erased and dropped without appearing in any catalog. That
      // is possible if no directory has the name, or if the erasure was in another cluster, of
      // which there are no catalogs. The erasure then applies to a saved table of the same name.
      boolean isUnseen = around.isEmpty() || group.around.isEmpty();
      return isUnseen && saved.name().equals(group.name) ? List.of(saved) : List.of();
    } else if (forms.size() < around.size()) {
      notes.accept(
          "0.3.0 has erased rows of %s about when that name went to another table, so they are left out of both"
              .formatted(group.name));
    }
    return forms;
  }

  /**
   * Whether the table {@code named} of this directory is the saved one, or may have been restored
   * to take its place. The first case that applies decides:
   *
   * <ol>
   *   <li>The directory is of the source cluster, and has the saved table. Then only that table
   *       counts. It is known by its first id, which loads don't change.
   *   <li>{@code named} is marked as restored. Then both must have the same root, the original
   *       table from which restored copies descend.
   *   <li>The saved table has a definition of SQL. Then both must have the same definition id, a
   *       random number that survives restores and renames.
   *   <li>Otherwise both must have the same name.
   * </ol>
   */
  private boolean continues(TableSpec named, TableSpec saved, Directory directory) {
    ClusterId id = directory.cluster().id();
    if (id.equals(source) && directory.tableByFirstId(saved.firstId()).isPresent()) {
      return named.firstId() == saved.firstId();
    } else if (named.attributes().ancestry().isRestored()) {
      return Ancestry.rootOf(id, named).equals(Ancestry.rootOf(source, saved));
    }
    return saved.attributes().hasDefinition()
        ? definitionId(named).equals(definitionId(saved))
        : named.name().equals(saved.name());
  }

  private static Optional<Long> definitionId(TableSpec table) {
    return Schema.of(new StoredTables(0, List.of(table)))
        .object(table.name())
        .map(object -> object.definition().id());
  }
}
