package dev.isochrone.sql.ddl;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.CrossHomeDuplicates;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowHomes;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Sequences;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes back a {@code TRUNCATE}: inserts the rows that a table had at a moment, and lacks now. It
 * changes no present row, so it can be repeated after a failure.
 *
 * <p>A first pass only reads, and refuses rows that can't return. The second pass inserts the rows
 * in many small transactions, while the table stays open. Rows arrive in any order, so foreign keys
 * are not valid until a check at the end. In a table with {@code home_of}, whose rows have the home
 * of their parent row, a row goes to the present home of its parent.
 */
public final class RowUndrop {

  /**
   * Which rows return.
   *
   * @param isCascade also those of the tables that refer to the table, directly or not
   * @param skipsConflicts whether to go on without the rows whose keys or unique values other rows
   *     have now
   */
  public record Options(HlcTimestamp moment, boolean isCascade, boolean skipsConflicts) {}

  private final Backfill backfill;
  private final Options options;
  private final Schema schema;
  private final Table table;
  private final PastRows past;

  /** The definition by which the past rows are read. */
  private final Table former;

  /** For each column, its position in {@link #former}, or -1. */
  private final List<Integer> positions;

  /**
   * For the OID of each sequence of the table, the furthest of its values in the past rows. The
   * sequence must skip past it.
   */
  private final Map<Integer, Long> lastValues = new HashMap<>();

  private long seen;
  private long inserted;

  private RowUndrop(Backfill backfill, Options options, Edit view, Table wanted) {
    this.backfill = backfill;
    this.options = options;
    this.schema = view.schema();
    this.table = view.current(wanted);
    this.past = PastRows.of(backfill.store(), table, options.moment());
    this.former = PastRows.formOf(table, past.source(), backfill.store(), schema);
    this.positions = table.columns().stream().map(this::formerPosition).toList();
  }

  /** Returns notes for people. */
  public static List<String> run(Backfill backfill, int tableId, Options options) {
    Table named = backfill.find(tableId);
    Editor editor = backfill.editor();
    Edit before = editor.view();
    List<Table> tables =
        options.isCascade()
            ? withChildren(before.schema(), before.current(named)).stream()
                .filter(each -> !each.isPartitioned())
                .toList()
            : List.of(named);
    Map<Integer, Long> sequences = new HashMap<>();
    tables.forEach(
        table -> sequences.putAll(new RowUndrop(backfill, options, before, table).check()));

    try {
      sequences.forEach((oid, value) -> Sequences.skipPast(editor.context(), oid, value));
      return insertAll(backfill, options, tables);
    } catch (SqlException e) {
      throw Backfill.unfinished(e, "--as-of " + options.moment());
    }
  }

  private static List<String> insertAll(Backfill backfill, Options options, List<Table> tables) {
    Editor editor = backfill.editor();
    // Mark the foreign keys as not valid while the rows arrive. `part()` is the key with that mark.
    editor.run(edit ->
        foreignKeys(edit, tables)
            .forEach(key -> edit.change(key.table(), each -> each.with(key.part()))));
    Edit after = editor.view();
    List<String> notes = new ArrayList<>();
    tables.stream() // A parent comes first if it gives its children their homes.
        .sorted(
            Comparator.comparingInt(table -> Reference.homeLineage(after.schema(), table).size()))
        .forEach(table -> notes.add(new RowUndrop(backfill, options, after, table).insert()));
    notes.addAll(Undrop.validate(editor, foreignKeys(after, tables)));
    return notes;
  }

  private static List<Table> withChildren(Schema schema, Table table) {
    return ImmutableList.copyOf(
        Traverser.<Table>forGraph(
                parent -> Lists.transform(schema.referencesTo(parent), Reference::child))
            .breadthFirst(table));
  }

  /** Returns a validation for each foreign key of the tables, with the key marked as not valid. */
  private static List<Validation> foreignKeys(Edit edit, List<Table> tables) {
    return tables.stream()
        .flatMap(table -> edit.schema().referencesFrom(edit.current(table)).stream())
        .map(each ->
            new Validation(
                each.child(),
                each.key().with(each.key().name(), /* isValid= */ false),
                Optional.empty()))
        .toList();
  }

  /**
   * The position of a present column in the past rows, or -1 if it was added since. Throws if a
   * rewrite has replaced the column's values or its type has changed, because the old values no
   * longer fit the column.
   */
  private int formerPosition(SqlColumn column) {
    int at = Lists.transform(former.columns(), SqlColumn::field).indexOf(column.field());
    if (at >= 0
        && (past.isRewritten(table, column.field())
            || !former.columns().get(at).type().equals(column.type()))) {
      throw past.rewritten(table, "the column " + column.name());
    }
    return at;
  }

  /** The first pass. Returns {@link #lastValues}. */
  private Map<Integer, Long> check() {
    RowWriter.checkWritable(schema, table);
    forEachBatch(batch -> {
      try (var transaction =
          SqlTransaction.beginBounded(backfill.store(), WriteConcern.HOME, () -> {})) {
        Context context = backfill.contextOf(transaction, schema);
        var _ = missing(context, batch, Guard.NONE);
        // The values of skipped rows count too. Otherwise a later row could get such an id, and
        // with it the children of the skipped row.
        noteSequenceValues(batch.stream().map(row -> convert(row, at -> null)).toList());
      }
    });
    return lastValues;
  }

  /**
   * Passes the past rows on in batches. A global table stores each row once under every home, and
   * only the first of these is passed on.
   */
  private void forEachBatch(Consumer<List<Row>> action) {
    past.forEachBatch(batch ->
        action.accept(
            batch.stream().filter(row -> HomeKeys.isFirstReplica(former, row.key())).toList()));
  }

  private void noteSequenceValues(List<@Nullable Object[]> rows) {
    for (Sequence sequence : schema.sequencesOf(table)) {
      SequenceDefinition definition = sequence.definition();
      int at = table.position(definition.owner().orElseThrow().column());
      for (@Nullable Object[] row : rows) {
        if (row[at] instanceof Long value
            && value >= definition.min()
            && value <= definition.max()) {
          lastValues.merge(sequence.oid(), value, definition::later);
        }
      }
    }
  }

  /** The second pass. Returns a note. */
  private String insert() {
    forEachBatch(batch -> {
      seen += batch.size();
      inserted += backfill.write(schema, Lists.transform(batch, Row::key), this::insert);
    });
    past.checkNotErased();
    return "%s: inserted %s of the %s rows of that moment".formatted(table.name(), inserted, seen);
  }

  /**
   * Inserts those of these past rows that the table lacks, and returns their number.
   *
   * <p>An erased row must not return. History hides erased rows, but the keys come from this
   * region's copy, which may lack the latest erasures. So this method locks the keys with {@code
   * lockUnerased}, which returns only those that were not erased, and reads the past rows of only
   * these keys.
   */
  private int insert(Context context, List<Key> batch) {
    List<Key> keys = context.transaction().table(table.spec()).lockUnerased(batch);
    List<Row> unerased =
        Streams.zip(
                keys.stream(),
                past.get(keys).stream(),
                (key, found) -> found.map(document -> new Row(key, document)))
            .flatMap(Optional::stream)
            .toList();
    List<@Nullable Object[]> rows = missing(context, unerased, Guard.LOCK);
    // The writer's finish() would run the checks of foreign keys. It is left out, because the
    // parents may arrive in a later batch.
    new RowWriter(backfill.library(), context).insertWithKeys(table, rows);
    return rows.size();
  }

  /**
   * Returns the past rows that the table lacks, with the present columns. Throws if one of them
   * can't return.
   *
   * <p>A past row whose key is in use, in any home, is left out. That is no conflict if the present
   * row is the same, as after an earlier run of this undrop. The other rows get defaults for
   * columns that were added since, and must satisfy the table's present unique indexes and checks.
   *
   * @param guard {@code NONE} in the first pass, which reads without locks, and {@code LOCK} in the
   *     second, which locks the keys that it reads
   */
  private List<@Nullable Object[]> missing(Context context, List<Row> batch, Guard guard) {
    TableReader reader = new TableReader(context.transaction(), context);
    List<Optional<@Nullable Object[]>> present =
        HomeKeys.findInAnyHome(
            table, Lists.transform(batch, Row::key), keys -> reader.get(table, keys, guard));
    Defaults defaults = new Defaults(backfill.library(), context);
    List<@Nullable Object[]> rows = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      if (present.get(i).isEmpty()) {
        rows.add(convert(batch.get(i), at -> defaults.of(table, at)));
      } else if (!isSame(batch.get(i), present.get(i).orElseThrow())) {
        onConflict("its key");
      }
    }
    // Second pass in a table with home_of: each row gets the present home of its parent, and
    // PRESENCE keeps that parent from being removed. The home is part of the stored key, so the key
    // is built anew. If the key has a hidden component, it keeps that of the old key.
    if (guard == Guard.LOCK && table.parentPosition().isPresent()) {
      new RowHomes(context, Guard.PRESENCE).place(table, rows);
      rows.replaceAll(row -> table.codec().withKey(row, () -> KeyValues.last(RowCodec.keyOf(row))));
    }
    RowChecks checks = RowChecks.of(backfill.library(), context, table);
    rows.forEach(row -> checks.generate(row, context));
    // The table's own key was checked above. If an index has claims, they are searched in its
    // place, because they reserve a value in all homes.
    for (Index index : table.allIndexes()) {
      if (index.isUnique() && !index.isKey()) {
        removeDuplicates(context, index.claims().orElse(index), rows, guard);
      }
    }

    rows.forEach(row -> checks.checkExisting(row, context));
    rows.forEach(row -> checks.checkTypes(row, context));
    return rows;
  }

  /**
   * Removes the rows whose unique values are taken, by a present row or an earlier one of the
   * batch. Throws unless conflicts may be skipped.
   */
  private void removeDuplicates(
      Context context, Index index, List<@Nullable Object[]> rows, Guard guard) {
    List<Key> wanted =
        rows.stream().flatMap(row -> entriesOf(index, row).stream()).distinct().toList();
    Set<Key> taken =
        new HashSet<>(new TableReader(context.transaction(), context).taken(index, wanted, guard));
    if (rows.removeIf(row -> !entriesOf(index, row).stream().allMatch(taken::add))) {
      onConflict(index.name());
    }
  }

  /**
   * The stored keys under which another row can have the unique values of this one. Usually that is
   * just the row's own entry. But an index that includes the {@code home_of} column does not
   * reserve its values in all homes, so there the entry is looked for under each home.
   */
  private List<Key> entriesOf(Index index, @Nullable Object[] row) {
    return index
        .entry(row)
        .map(Row::key)
        .filter(EntryCodec::isUnique)
        .map(key ->
            CrossHomeDuplicates.appliesTo(index)
                ? HomeKeys.underEach(table.homes(), HomeKeys.withoutHome(key))
                : List.of(key))
        .orElse(List.of());
  }

  private void onConflict(String where) {
    if (!options.skipsConflicts()) {
      throw SqlState.UNIQUE_VIOLATION.error(
          "%s has rows that conflict with rows of that moment in %s; they are newer, or were updated since. To keep them and undrop the rest, add --skip-conflicts",
          table.name(), where);
    }
  }

  /**
   * Whether a present row equals a past one. It ignores the columns that were added since, whose
   * defaults may be volatile. It also ignores a move to another home if the column with the home is
   * hidden, or the row inherits its home from a parent. A visible home column that the row sets
   * itself is compared like any other.
   */
  private boolean isSame(Row stored, @Nullable Object[] present) {
    @Nullable Object[] old = convert(stored, at -> present[at]);
    if (table.locality().filter(own -> own.isHidden() || own.isInherited()).isPresent()) {
      old = HomeKeys.withHome(table, old, HomeKeys.homeOf(present));
    }
    return table.codec().encode(old).equals(table.codec().encode(present));
  }

  /** Gives the value of a column that the past rows lack. */
  interface Added {
    @Nullable Object valueAt(int position);
  }

  /**
   * Converts a past row to the table's present columns. The array's last element is the row's key.
   */
  private @Nullable Object[] convert(Row stored, Added added) {
    @Nullable Object[] old = former.codec().decode(stored.key(), stored.document());
    @Nullable Object[] row = new Object[positions.size() + 1];
    for (int i = 0; i < positions.size(); i++) {
      row[i] = positions.get(i) < 0 ? added.valueAt(i) : old[positions.get(i)];
    }
    row[positions.size()] = stored.key();
    return row;
  }
}
