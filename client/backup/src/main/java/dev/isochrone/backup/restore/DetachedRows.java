package dev.isochrone.backup.restore;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows in which a restore sets a foreign key to null, because their parents were erased. Not
 * thread-safe.
 *
 * <p>For example, a restored order keeps its row, but loses the {@code customer_id} of an erased
 * customer. A restore writes index entries as plain rows, so this class also computes the new
 * entries of each index on that column.
 *
 * <p>Call {@link #add} for each foreign key, then {@code computeEntries} for each table, and then
 * {@code apply} for each file.
 */
final class DetachedRows {
  /** The fields to set to null, by the id of the table and the key of the row. */
  private final Map<Integer, Map<Key, Document>> nulls = new HashMap<>();

  private final SetMultimap<Index, Key> changed = HashMultimap.create();

  /** The new index entries, which replace the saved entries of the changed rows. */
  private final Map<IndexPart, Map<Key, List<Document>>> entries = new HashMap<>();

  private record IndexPart(int tableId, Optional<DomainName> domain) {}

  /**
   * Says why a restore can't set a foreign key to null; empty if it can. The restore runs outside
   * the nodes, so it can neither evaluate expressions nor choose homes.
   *
   * <p>The key's columns must be nullable plain fields, and none of these may depend on them:
   *
   * <ul>
   *   <li>a check
   *   <li>a foreign key that refers to them
   *   <li>a {@code MATCH FULL} key that would become partly null
   *   <li>an index whose new entries the restore can't compute: it has an expression or a
   *       predicate, is inverted, or has keys that begin with the name of a residency domain
   *   <li>a unique index that has these columns only outside its keys, so that the restore can't be
   *       sure that the new entries are unique
   * </ul>
   */
  static Optional<String> findObstacle(Schema schema, Reference reference) {
    Table child = reference.child();
    List<Integer> columns = reference.nullableColumns();
    if (reference.isMandatory() || !columns.stream().allMatch(child.codec()::isPlainField)) {
      return Optional.of("their columns can't be null");
    }
    Predicate<List<Integer>> isAffected = used -> !Collections.disjoint(used, columns);
    return Streams.concat(
            child.parts(Part.Check.class).stream()
                .filter(check -> isAffected.test(child.positions(check.columns())))
                .map(Part.Check::name),
            schema.referencesTo(child).stream()
                .filter(other -> isAffected.test(other.parentColumns()))
                .map(other -> other.key().name()),
            schema.referencesFrom(child).stream()
                .filter(own ->
                    own.key().isMatchFull()
                        && isAffected.test(own.childColumns())
                        && !columns.containsAll(own.childColumns()))
                .map(own -> own.key().name()),
            indexesOn(reference)
                .filter(index ->
                    !index.isPlain()
                        || index.isInverted()
                        || index.entries().isByDomain()
                        || (index.isUnique() && !isAffected.test(index.columns())))
                .map(Index::name))
        .findFirst()
        .map(name -> name + " depends on their columns");
  }

  private static Stream<Index> indexesOn(Reference reference) {
    return reference.child().allIndexes().stream()
        .filter(index ->
            index.hasEntries()
                && !Collections.disjoint(index.inputs(), reference.nullableColumns()));
  }

  /**
   * Notes that these rows of the child table get nulls in the nullable columns of a foreign key.
   */
  void add(Reference reference, Set<Key> rows) {
    Table child = reference.child();
    Map<Key, Document> own = nulls.computeIfAbsent(child.spec().id(), any -> new HashMap<>());
    for (int at : reference.nullableColumns()) {
      Document field = Document.of(Map.of(child.columns().get(at).field(), Value.Null.NULL));
      rows.forEach(row -> own.merge(row, field, Document::with));
    }
    indexesOn(reference).forEach(index -> changed.putAll(index, rows));
  }

  /** The rows whose saved entries in an index must be left out. */
  Set<Key> changedIn(Index index) {
    return changed.get(index);
  }

  /**
   * Computes the new index entries from the last version of each changed row. Call it after the
   * last {@link #add}, because an index can have the columns of two foreign keys.
   */
  void computeEntries(PartReader reader, Table table, Selection.Part part)
      throws IOException, FormatException {
    Map<Key, Document> own = nulls.get(table.spec().id());
    if (own == null) {
      return;
    }
    for (Index index : Iterables.filter(table.allIndexes(), changed::containsKey)) {
      Map<Key, Optional<StoreTransaction.Row>> last = new HashMap<>();
      reader.forEach(
          part,
          version -> {
            Key key = version.key();
            if (changed.containsEntry(index, key)) {
              last.put(
                  key,
                  version
                      .document()
                      .map(row ->
                          table
                              .codec()
                              .decode(key, row.with(own.getOrDefault(key, Document.EMPTY))))
                      .flatMap(index::entry));
            }
          });
      entries.put(
          new IndexPart(index.entries().spec().id(), part.domain()),
          last.values().stream()
              .flatMap(Optional::stream)
              .collect(
                  Collectors.toMap(StoreTransaction.Row::key, entry -> List.of(entry.document()))));
    }
  }

  /**
   * Changes the rows that were read from a file. Detached rows get their nulls. The new entries of
   * an index are all added to its first file, and replace saved entries with the same keys in any
   * file.
   */
  void apply(Selection.Part part, String file, Map<Key, List<Document>> rows) {
    int id = part.table().spec().id();
    Map<Key, Document> own = nulls.getOrDefault(id, Map.of());
    rows.replaceAll((key, documents) -> {
      Document fields = own.get(key);
      return fields == null ? documents : Lists.transform(documents, row -> row.with(fields));
    });
    Map<Key, List<Document>> added = entries.get(new IndexPart(id, part.domain()));
    if (added != null) {
      rows.keySet().removeIf(added::containsKey);
      if (file.equals(part.chain().fileNames().get(0))) {
        rows.putAll(added);
      }
    }
  }
}
