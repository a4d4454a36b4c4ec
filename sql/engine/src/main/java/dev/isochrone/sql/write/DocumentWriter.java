package dev.isochrone.sql.write;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.DeclaredColumns;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.bind.ColumnNames;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.read.Lookup;
import dev.isochrone.sql.read.RowLocker;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.LockedRow;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.syntax.TriggerShape.Event;
import dev.isochrone.sql.transaction.ChunkReader;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows that are given as keys and documents, as in requests of gRPC, to tables that SQL has
 * defined. It applies SQL's defaults, constraints, triggers and indexes. Like a {@link RowWriter},
 * it serves one statement, which ends with {@code finish}.
 *
 * <p>A global table stores each row once in each of its homes, under keys that differ in the home's
 * name. This class calls those keys the row's <b>replicas</b>; they are unrelated to the replicas
 * of a partition. A value that does not fit its row is stored in further rows, its <b>chunks</b>,
 * and the document has a reference in its place.
 */
public final class DocumentWriter {
  private final Library library;
  private final Context context;
  private final RowWriter writer;

  public DocumentWriter(Library library, Context context) {
    this.library = library;
    this.context = context;
    this.writer = new RowWriter(library, context);
  }

  /**
   * The translation between the table's column names and its stored fields that this statement
   * uses.
   */
  public ColumnView view(TableSpec spec) {
    return view(table(spec));
  }

  private static ColumnView view(Table table) {
    return table.derived(ColumnView.class, () -> ColumnView.of(table.spec()));
  }

  /**
   * Inserts or replaces a row, given by the names of its {@link #view}. Absent columns get their
   * defaults.
   */
  public void put(TableSpec spec, Key key, Document document) {
    Table table = table(spec);
    @Nullable Object[] row = toRow(table, key, document);
    lockReplicas(spec, List.of(key));
    Optional<@Nullable Object[]> old = reader().get(table, List.of(key), Guard.LOCK).get(0);
    writer.apply(table, fire(table, key, new RowEdit(old.orElse(null), row)));
  }

  /**
   * Runs the triggers and checks of a row. Returns a list with its edit, or an empty list if a
   * trigger skips it. For triggers with {@code UPDATE OF}, a put counts as setting all columns.
   */
  private List<RowEdit> fire(Table table, Key key, RowEdit edit) {
    Triggers.Firing firing =
        writer
            .triggers()
            .begin(table, edit.event(), ContiguousSet.closedOpen(0, table.columns().size()));
    @Nullable Object[] given = edit.after() == null ? null : edit.after().clone();
    if (!firing.before(edit.before(), edit.after())) {
      return List.of();
    } else if (edit.after() != null) {
      // A BEFORE trigger changes the new row in place. `given` is the row from before the triggers,
      // so this edit has exactly their changes.
      if (new RowEdit(given, edit.after()).affects(table.primary().columns())) {
        throw SqlException.notSupported("a trigger that changes the key of a put");
      }
      check(table, key, edit.after());
    }
    firing.after(edit.before(), edit.after());
    return List.of(edit);
  }

  public boolean hasTriggers(TableSpec spec) {
    return !table(spec).triggers().isEmpty();
  }

  /** The document that {@link #put} would store. */
  public Document complete(TableSpec spec, Key key, Document document) {
    Table table = table(spec);
    return table.codec().encode(check(table, key, toRow(table, key, document))).document();
  }

  /** Like {@code put} for many rows, usually with as few round trips as for one. */
  public void putAll(TableSpec spec, Map<Key, Document> documents) {
    Table table = table(spec);
    List<Key> keys = List.copyOf(documents.keySet());
    List<Key> replicas = HomeKeys.replicas(table, keys);
    List<Optional<Document>> stored =
        context.transaction().table(table.spec()).get(keys, Guard.LOCK);
    // Falls back to single puts in three cases. A row appears twice, as two replicas of one global
    // row do, and a batch can edit each row only once. Or triggers or functions use tables. Or a
    // stored row has large values, which might not fit the heap for all rows at once.
    if (Set.copyOf(replicas).size() < replicas.size()
        || Triggers.runsStatements(context, table)
        || stored.stream()
            .flatMap(Optional::stream)
            .anyMatch(row -> !Chunks.references(row).isEmpty())) {
      documents.forEach((key, document) -> put(spec, key, document));
      return;
    }
    List<RowEdit> edits = new ArrayList<>();
    Streams.forEachPair(
        documents.entrySet().stream(),
        stored.stream(),
        (given, present) -> {
          Key key = given.getKey();
          Optional<@Nullable Object[]> old = present.map(row -> table.codec().decode(key, row));
          edits.addAll(
              fire(table, key, new RowEdit(old.orElse(null), toRow(table, key, given.getValue()))));
        });
    writer.apply(table, edits);
  }

  /** Locks global rows in the order of their homes, as SQL does. Call it before any other lock. */
  public void lockReplicas(TableSpec spec, List<Key> keys) {
    Table table = table(spec);
    if (table.isGlobal()) {
      var _ =
          new RowLocker(context.transaction(), table).lock(keys, RowLockMode.WRITE, LockWait.WAIT);
    }
  }

  /** The further keys that a write of this one changes. Only a global table has any. */
  public List<Key> otherReplicas(TableSpec spec, Key key) {
    return HomeKeys.replicas(table(spec), key).stream().filter(each -> !each.equals(key)).toList();
  }

  /**
   * Checks a row against the table's rules, and that its columns encode to the given key again. The
   * key differs if a column's type has trimmed or rounded the given value, and the row would then
   * be stored under another key than the caller's. A hidden last component of the key has no
   * column, and is taken from the given key. Returns the row.
   */
  @CanIgnoreReturnValue
  private @Nullable Object[] check(Table table, Key key, @Nullable Object[] row) {
    RowChecks.of(library, context, table).check(null, row, context);
    writer.homes().checkGiven(table, row);
    if (!RowCodec.keyOf(table.codec().withKey(row, () -> KeyValues.last(key))).equals(key)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "the key has trailing spaces or more precision than the columns of \"%s\"", table.name());
    }
    return row;
  }

  /** Locks rows without a wait. Returns false if another transaction holds one of them. */
  public boolean tryLock(TableSpec spec, List<Key> keys) {
    List<Key> all = HomeKeys.replicas(table(spec), keys).stream().distinct().toList();
    return context.transaction().table(spec).lock(all, RowLockMode.WRITE, LockWait.NOWAIT).stream()
        .noneMatch(LockedRow::isSkipped);
  }

  /** Deletes a row. Returns false if a trigger keeps it. */
  @CanIgnoreReturnValue
  public boolean delete(TableSpec spec, Key key) {
    Table table = table(spec);
    writer.triggers().begin(table, Event.DELETE, List.of());
    // The statement's triggers fire even if there is no such row.
    Optional<List<RowEdit>> edits =
        lockForDeletion(table, key).map(row -> fire(table, key, new RowEdit(row, null)));
    edits.ifPresent(one -> writer.apply(table, one));
    // `edits` is absent if there is no such row, and an empty list if a trigger has kept the row.
    return edits.filter(List::isEmpty).isEmpty();
  }

  /**
   * Locks and reads a row. Large values whose chunks are lost become nulls, so that such a row can
   * still be deleted.
   */
  private Optional<@Nullable Object[]> lockForDeletion(Table table, Key key) {
    lockReplicas(table.spec(), List.of(key));
    return context
        .transaction()
        .table(table.spec())
        .lock(List.of(key), RowLockMode.KEY_WRITE, LockWait.WAIT)
        .get(0)
        .document()
        .map(stored -> chunks(table).find(key, stored).orElseGet(() -> Chunks.withNulls(stored)))
        .map(document -> table.codec().decode(key, document));
  }

  /**
   * Deletes locked rows that have expired, with as few round trips as for one. No trigger fires.
   */
  public void deleteAll(TableSpec spec, Map<Key, Document> stored) {
    Table table = table(spec);
    List<@Nullable Object[]> rows = new ArrayList<>();
    stored.forEach((key, document) -> {
      if (Chunks.references(document).isEmpty()) {
        rows.add(table.codec().decode(key, document));
      } else {
        lockForDeletion(table, key)
            .ifPresent(row -> writer.delete(table, Collections.singletonList(row)));
      }
    });
    writer.delete(table, rows);
  }

  /**
   * Locks those of the rows that background work, such as expiry, can delete without waiting for
   * their writers. It leaves out rows whose deletion a foreign key forbids.
   */
  public Deletable lockDeletable(TableSpec spec, Collection<Key> keys) {
    return Deletable.lock(context, table(spec), keys);
  }

  /**
   * Ends the statement: runs the actions of foreign keys, and the checks and triggers that are not
   * deferred.
   */
  public void finish() {
    writer.finish();
  }

  /**
   * The rows that have these values in the leading keys of an index, and satisfy its predicate.
   * Numbers and intervals may be given as text.
   */
  public Iterator<Row> lookup(TableSpec spec, String indexName, List<KeyPart> leading) {
    Table table = table(spec);
    Index index =
        table.indexes().stream()
            .filter(each -> each.name().equals(indexName))
            .findFirst()
            .orElseThrow(() ->
                SqlState.UNDEFINED_OBJECT.error(
                    "table \"%s\" has no valid index \"%s\"", table.name(), indexName));
    if (leading.isEmpty() || leading.size() > index.columns().size()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "index \"%s\" takes 1 to %s values", indexName, index.columns().size());
    }
    List<Object> values = new ArrayList<>();
    Predicate<@Nullable Object[]> matches = row -> index.accepts(row, context::checkCancelled);
    List<String> names = ColumnNames.ofIndex(table, index.shape());
    for (KeyPart part : leading) {
      int at = values.size();
      Type type = index.keys().get(at).type();
      Object value = toObject(SqlColumn.of(names.get(at), type, 0, ""), part);
      values.add(value);
      matches =
          matches.and(row ->
              Scalars.compare(type, index.values(row, context::checkCancelled).get(at), value)
                  == 0);
    }
    return Streams.stream(reader().find(table, Lookup.of(index, List.of(values)), Guard.NONE))
        .filter(matches)
        .map(table.codec()::encode)
        .iterator();
  }

  private Object toObject(SqlColumn column, KeyPart part) {
    if (part instanceof KeyPart.Text text) {
      return column.type().parse(text.value(), context);
    }
    checkForm(column, part.toValue());
    return requireNonNull(StoredValues.decode(column.type(), part.toValue()));
  }

  /**
   * Converts a document into a row of SQL: checks its fields and their types, and gives absent
   * columns their defaults. Key columns come from the key, and never get a default. A given float
   * is cast to its column's type. Any other value is printed and parsed again, because decoding a
   * stored value does not check it as SQL's input does.
   */
  private @Nullable Object[] toRow(Table table, Key key, Document given) {
    Optional<Refusal> invalid = DeclaredColumns.validate(view(table).table(), given);
    if (invalid.isPresent()) {
      throw SqlState.DATATYPE_MISMATCH.error("%s", invalid.get().message());
    }
    Document document = withLargeValues(table, key, view(table).toStored(given));
    checkFields(table, key, document);
    @Nullable Object[] row = table.codec().decode(key, document);
    Defaults defaults = new Defaults(library, context);
    for (int i = 0; i < table.columns().size(); i++) {
      SqlColumn column = table.columns().get(i);
      Object value = row[i];
      boolean isField = !column.field().isEmpty() && !table.codec().keyColumns().contains(i);
      if (isField && !document.fields().containsKey(column.field())) {
        row[i] = defaults.of(table, i);
      } else if (document.fields().get(column.field()) instanceof Value.Float64 number) {
        row[i] = assign(Types.FLOAT8, column.type(), number.value());
      } else if (value != null) {
        // Reading the text checks ranges, labels and JSON; the cast applies lengths and scales.
        Type plain = column.type().withoutModifier();
        String text = plain.format(value, context);
        if (text.indexOf('\0') >= 0) {
          throw SqlState.CHARACTER_NOT_IN_REPERTOIRE.error(
              "column \"%s\" can't store the character 0x00", column.name());
        }
        row[i] = assign(plain, column.type(), plain.parse(text, context));
      }
    }
    return row;
  }

  /**
   * Replaces references to large values with the values. A caller may write back the references
   * that it has read.
   */
  private Document withLargeValues(Table table, Key key, Document given) {
    return chunks(table)
        .find(key, given)
        .orElseThrow(() ->
            SqlState.DATATYPE_MISMATCH.error(
                "the document refers to a large value that its row does not have; write that value with SQL"));
  }

  private ChunkReader chunks(Table table) {
    return new ChunkReader(context.transaction(), table.spec(), Guard.LOCK);
  }

  private Object assign(Type from, Type to, Object value) {
    return Casts.find(from, to, Casts.Use.ASSIGNMENT).orElseThrow().apply(value, context);
  }

  /**
   * Refuses a field that no column has, and a key component or field whose kind of value does not
   * fit its column's type. Fields that are not plain, such as those read as JSON, are not checked.
   */
  private static void checkFields(Table table, Key key, Document document) {
    List<String> keyFields = table.spec().key().stream().map(KeyColumn::name).toList();
    Set<String> unknown = new TreeSet<>(document.fields().keySet());
    for (int i = 0; i < table.columns().size(); i++) {
      SqlColumn column = table.columns().get(i);
      if (keyFields.contains(column.field())) {
        checkForm(column, key.parts().get(keyFields.indexOf(column.field())).toValue());
      } else if (column.field().isEmpty()) {
        // A column without a field of its own stands for the whole document, so any field is
        // allowed.
        unknown.clear();
      } else if (unknown.remove(column.field()) && table.codec().isPlainField(i)) {
        checkForm(column, requireNonNull(document.fields().get(column.field())));
      }
    }
    if (!unknown.isEmpty()) {
      throw SqlState.UNDEFINED_COLUMN.error(
          "table \"%s\" has no field \"%s\"", table.name(), unknown.iterator().next());
    }
  }

  private static void checkForm(SqlColumn column, Value value) {
    if (!StoredValues.hasForm(column.type(), value)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "the value of column \"%s\" is not of type %s", column.name(), column.type());
    }
  }

  private TableReader reader() {
    return new TableReader(context.transaction(), context);
  }

  private Table table(TableSpec spec) {
    Table table =
        context
            .schema()
            .table(spec.name())
            .orElseThrow(() ->
                SqlState.WRONG_OBJECT_TYPE.error(
                    "%s is no table whose definition this node can read", spec.label()));
    if (table.spec().id() != spec.id()) {
      throw SqlState.SERIALIZATION_FAILURE.error(
          "table \"%s\" was replaced meanwhile", table.name());
    }
    return table;
  }
}
