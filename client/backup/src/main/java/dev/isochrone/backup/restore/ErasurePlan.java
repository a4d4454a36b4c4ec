package dev.isochrone.backup.restore;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.restore.RestoreOrder.Waiver;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.backup.ErasureScope;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Part;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoredTables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What erasures change in a restore: docs/adr/0114. Erased rows and their index entries stay away,
 * and materialized views of their tables come without rows. No other row is left out, so a foreign
 * key that would lose a parent stops the restore. Used by one thread.
 */
final class ErasurePlan {
  private final Erasures erasures;
  private final Schema schema;
  private final HlcTimestamp moment;
  private final ListMultimap<Integer, Selection.Part> parts;
  private final PartReader reader;
  private final RestoreOrder order;
  private final Draft definitions;
  private final Map<Integer, ErasedRows> rows = new HashMap<>();
  private final Set<String> notes = new LinkedHashSet<>();

  /** Creates an empty plan. The schema has all tables of the moment, restored or not. */
  ErasurePlan(
      Erasures erasures,
      Schema schema,
      Selection selection,
      PartReader reader,
      RestoreOrder order) {
    this.erasures = erasures;
    this.schema = schema;
    this.moment = selection.moment();
    this.parts = Multimaps.index(selection.parts(), part -> part.table().spec().id());
    this.reader = reader;
    this.order = order;
    this.definitions = new Draft(schema);
  }

  /** Reads the files that it needs, and refuses a restore that can't be right. */
  void make() throws IOException, FormatException {
    for (Table table : schema.tables()) {
      if (table.specs().stream().allMatch(spec -> partsOf(spec).isEmpty())) {
        continue;
      }
      if (showsErasedRows(table)) {
        emptyView(table);
      } else {
        findByLaterKeys(table.spec());
        findEntries(table);
      }
    }
    for (Table table : schema.tables()) {
      for (Reference reference : schema.referencesFrom(table)) {
        checkParents(reference);
      }
    }
  }

  /** What to leave out of a table of the backup. */
  ErasedRows rowsOf(TableSpec table) {
    return rows.computeIfAbsent(
        table.id(),
        any ->
            new ErasedRows(
                moment,
                erasures.of(table, moment, notes::add).stream()
                    .filter(each -> each.fitsKeyOf(table))
                    .toList()));
  }

  /** The schema in which emptied views are not populated, and broken foreign keys not valid. */
  Schema schema() {
    return definitions.schema();
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  private List<Selection.Part> partsOf(TableSpec table) {
    return parts.get(table.id());
  }

  private List<ErasedPrefixes> erasedLater(TableSpec table) {
    return erasures.of(table, moment, notes::add).stream()
        .filter(each -> each.hasAnyAfter(moment))
        .toList();
  }

  /** A view may show rows that were deleted long before the moment, so any erasure counts. */
  private boolean showsErasedRows(Table table) {
    Traverser<Table> sources =
        Traverser.forGraph(
            each ->
                each.materialization()
                    .map(view -> schema.dependencies().sourcesOf(view.query()))
                    .orElse(Set.of()));
    return Streams.stream(sources.breadthFirst(table))
        .skip(1)
        .anyMatch(source -> !erasedLater(source.spec()).isEmpty());
  }

  /** The nodes fill a continuous view by themselves once they find no record of its progress. */
  private void emptyView(Table table) {
    table.specs().forEach(spec -> rowsOf(spec).addAll());
    Materialization view = table.materialization().orElseThrow();
    if (!view.isContinuous()) {
      definitions.put(view.state(), view.definition().populated(false));
    }
    boolean isCopy = partsOf(table.spec()).stream().allMatch(Selection.Part::isCopy);
    notes.add(
        "the materialized view %s has no rows, because rows of its sources were erased; %s"
            .formatted(
                table.spec().name(),
                isCopy
                    ? "restore these instead"
                    : view.isContinuous()
                        ? "it fills itself shortly"
                        : "run REFRESH MATERIALIZED VIEW"));
  }

  private void findByLaterKeys(TableSpec table) throws IOException, FormatException {
    for (ErasedPrefixes prefixes : erasedLater(table)) {
      if (prefixes.fitsKeyOf(table) || findByLaterKey(table, prefixes)) {
        continue;
      }
      String cause =
          "rows of %s were erased by the key %s, whose values are unknown for the rows of this moment"
              .formatted(table.name(), Lists.transform(prefixes.key(), ErasureScope.Field::name));
      if (!order.waives(Waiver.CHANGED_KEYS)) {
        throw new BackupException(
            cause
                + "; restore to a moment after the change of the key, or add --waive changed-keys and erase the rows again");
      }
      notes.add(cause + "; they may be back, so erase them again");
    }
  }

  /** Returns whether it has found all rows. */
  private boolean findByLaterKey(TableSpec table, ErasedPrefixes prefixes)
      throws IOException, FormatException {
    boolean hasAll = !partsOf(table).isEmpty();
    for (Selection.Part part : partsOf(table)) {
      TableSpec last =
          part.backup().manifest().tables().getOrDefault(table.id(), part.table()).spec();
      Optional<LaterKey> key =
          Schema.of(new StoredTables(0, List.of(last)))
              .table(last.name())
              .map(defined -> new LaterKey(defined, prefixes.key()))
              .filter(LaterKey::isDerivable);
      hasAll &= key.isPresent() && rowsOf(table).addByLaterKey(reader, part, key.get(), prefixes);
    }
    return hasAll;
  }

  private void findEntries(Table table) throws IOException, FormatException {
    ErasedRows erased = rowsOf(table.spec());
    for (Index index : table.allIndexes()) {
      if (!erased.isEmpty() && index.hasEntries()) {
        TableSpec entries = index.entries().spec();
        for (Selection.Part part : partsOf(entries)) {
          rowsOf(entries).addEntries(reader, part, erased);
        }
      }
    }
  }

  private void checkParents(Reference reference) throws IOException, FormatException {
    int orphans = countOrphans(reference);
    if (orphans == 0) {
      return;
    }
    Part.ForeignKey key = reference.key();
    TableName name = reference.child().spec().name();
    String cause =
        "the foreign key %s of %s refers to erased rows of %s in %s of its rows"
            .formatted(key.name(), name, reference.parent().spec().name(), orphans);
    if (!order.waives(Waiver.FOREIGN_KEYS)) {
      throw new BackupException(
          cause
              + "; add --waive foreign-keys to restore these rows without their parents, or restore to a later moment");
    }
    Table child = definitions.schema().table(name).orElseThrow();
    definitions.put(
        child.object(), child.definition().with(key.with(key.name(), /* isValid= */ false)));
    notes.add(
        cause
            + ", so it is not valid; delete or change these rows, then run ALTER TABLE with VALIDATE CONSTRAINT");
  }

  private int countOrphans(Reference reference) throws IOException, FormatException {
    Table parent = reference.parent();
    Table child = reference.child();
    if (partsOf(child.spec()).stream().allMatch(Selection.Part::isCopy)
        || erasedLater(parent.spec()).isEmpty()) {
      return 0;
    }
    Set<List<KeyPart>> gone =
        Set.copyOf(values(parent, reference.parentColumns(), /* isErased= */ true, any -> true));
    return gone.isEmpty()
        ? 0
        : values(child, reference.childColumns(), /* isErased= */ false, gone::contains).size();
  }

  /** The values of some columns at the moment, in the erased rows or in the others. Omits nulls. */
  private Collection<List<KeyPart>> values(
      Table table, List<Integer> columns, boolean isErased, Predicate<List<KeyPart>> isWanted)
      throws IOException, FormatException {
    ErasedRows erased = rowsOf(table.spec());
    Map<Key, List<KeyPart>> byRow = new HashMap<>();
    for (Selection.Part part : partsOf(table.spec())) {
      reader.forEach(
          part,
          version ->
              version
                  .document()
                  .filter(any -> erased.contains(version.key(), version.time()) == isErased)
                  .map(row -> encode(table, columns, table.codec().decode(version.key(), row)))
                  .filter(values -> values.size() == columns.size() && isWanted.test(values))
                  .ifPresentOrElse(
                      values -> byRow.put(version.key(), values),
                      () -> byRow.remove(version.key())));
    }
    return byRow.values();
  }

  private static List<KeyPart> encode(Table table, List<Integer> columns, @Nullable Object[] row) {
    List<KeyPart> values = new ArrayList<>();
    for (int at : columns) {
      Object value = row[at];
      if (value != null) {
        values.add(KeyValues.encode(table.columns().get(at).type(), value));
      }
    }
    return values;
  }
}
