package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.DroppedColumn;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.ObjectDefinition;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.StoredValues;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.TableDefinition;
import dev.isochrone.sql.store.RowScan;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Row;
import dev.isochrone.sql.syntax.Alteration;
import dev.isochrone.sql.syntax.Mention;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.write.Defaults;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes back a {@code DROP COLUMN}.
 *
 * <ol>
 *   <li>It adds a column under a temporary name, the <b>successor</b>, so that no application uses
 *       a column that is half filled. If it can, the successor takes over the stored field of the
 *       dropped column. A drop leaves that field in each row until the row is next written.
 *   <li>The rows that lack the field get their values from the table's history, as of the drop.
 *   <li>The successor gets the column's name.
 * </ol>
 *
 * <p>After a failure, the next undrop continues with the same successor.
 */
public final class ColumnUndrop {

  /**
   * The most dropped columns that a definition remembers. It keeps a table whose columns come and
   * go well below the size limit of definitions.
   */
  private static final int REMEMBERED_MAX = 200;

  private final Backfill backfill;
  private final Editor editor;
  private final Table original;
  private final SqlColumn column;

  /** The table's rows as they were just before the drop. */
  private final PastRows past;

  /** Whether the filling has left a row null, so that {@code NOT NULL} can't return. */
  private boolean hasNulls;

  private ColumnUndrop(Backfill backfill, Table table, DroppedColumn dropped) {
    this.backfill = backfill;
    this.editor = backfill.editor();
    this.original = table;
    this.column = dropped.column();
    // The id is 0 if the dropping transaction had created or replaced the table. The values are
    // then in the stored table that this transaction has published.
    boolean isInReplacement = dropped.tableId() == 0;
    HlcTimestamp moment =
        isInReplacement
            ? PastRows.nextLoad(backfill.store(), table, dropped.at())
                .orElseThrow(() -> notKept(table, column.name()))
            : dropped.at();
    this.past = PastRows.of(backfill.store(), table, moment);
    // The values must be in the stored table in which the column was dropped, or in its
    // replacement, and that table must have the field. It may lack it because the dropping
    // transaction has added the field itself, or has removed it by a further rewrite.
    if (!(isInReplacement || past.source().id() == dropped.tableId())
        || !past.hasField(column.field())) {
      throw notKept(table, column.name());
    }
  }

  /**
   * Returns the list of dropped columns that a table's definition keeps for undrops, with this
   * column added. Columns that were dropped before the table's window of history are left out.
   *
   * @param lostParts the names of the indexes and constraints that are dropped with the column
   */
  static List<DroppedColumn> remember(
      Context context, Table table, SqlColumn column, List<String> lostParts) {
    Store store = context.store();
    if (!store.isOn(FormatFeature.UNDROPS_FROM_HISTORY)) {
      return List.of();
    }
    if (column.isGenerated()) {
      return table.object().definition().droppedColumns(); // ADD COLUMN computes it again.
    }
    TableSpec spec = table.spec();
    boolean isReplaced = context.workspace().hasAllRows(spec);
    // The moment is never before the stored table was loaded.
    HlcTimestamp now =
        (isReplaced
                ? store.now()
                : momentOfDrop(store, context.workspace().definitions().stored(spec)))
            .max(spec.load().loadedAt());
    List<DroppedColumn> all = new ArrayList<>(table.object().definition().droppedColumns());
    all.removeIf(old -> old.at().millis() + spec.attributes().history().toMillis() < now.millis());
    all.add(new DroppedColumn(column, isReplaced ? 0 : spec.id(), now, lostParts, 0));
    return all.subList(Math.max(0, all.size() - REMEMBERED_MAX), all.size());
  }

  /**
   * Returns the moment as of which an undrop will read the column. It falls back to this node's
   * clock, because a drop must also work for a caller who can't read the rows, or is outside their
   * domain.
   */
  private static HlcTimestamp momentOfDrop(Store store, TableSpec table) {
    try {
      return store.canRead(table) ? presentMoment(store, table) : store.now();
    } catch (SqlException unreadable) {
      return store.now();
    }
  }

  /** Undrops the last dropped column of this name. Returns notes for people. */
  public static List<String> run(Backfill backfill, int tableId, String name) {
    Table table = backfill.find(tableId);
    if (table.partitionParent().isPresent()) {
      throw SqlException.notSupported("an undrop of a column in a partition")
          .withHint(
              "Detach all partitions, undrop the column in each, add it to the parent, and attach them again.");
    } else if (table.column(name).isPresent()) {
      throw SqlState.DUPLICATE_COLUMN.error(
          "%s has a column %s; if it is not the one that you want, rename that first",
          table.name(), name);
    }
    DroppedColumn dropped =
        Lists.reverse(table.object().definition().droppedColumns()).stream()
            .filter(each -> each.column().name().equals(name))
            .findFirst()
            .orElseThrow(() -> notKept(table, name));
    ColumnUndrop undrop = new ColumnUndrop(backfill, table, dropped);
    undrop.editor.run(undrop::addSuccessor);
    try {
      return undrop.complete(dropped);
    } catch (SqlException e) {
      throw Backfill.unfinished(e, "--column " + name);
    }
  }

  private List<String> complete(DroppedColumn dropped) {
    SqlColumn filled = fill();
    editor.run(edit -> finish(edit, filled));
    List<String> notes = new ArrayList<>();
    notes.add(
        "%s is the last column now, with the type %s".formatted(column.name(), filled.type()));
    notes.add("values return by key, so a newer row with the key of a deleted row has its value");
    if (!filled.defaultText().equals(dropped.column().defaultText())) {
      notes.add("it lacks its default, which named a sequence or a type; set that again");
    }
    bringNotNull().ifPresent(cause -> notes.add("it lacks NOT NULL: " + cause));
    dropped
        .lostParts()
        .forEach(part ->
            notes.add("the index or constraint %s stays dropped; create it again".formatted(part)));
    return notes;
  }

  private static SqlException notKept(Table table, String name) {
    return SqlState.UNDEFINED_COLUMN.error(
        "%s keeps no dropped column %s; restore a copy from a backup", table.name(), name);
  }

  private void addSuccessor(Edit edit) {
    Table table = edit.current(original);
    DroppedColumn dropped = droppedIn(table);
    if (table.definition().column(dropped.successor()).isPresent()) {
      // An earlier undrop has added the successor, but may have failed before it stopped all
      // writers that don't know the column. A new revision stops them.
      edit.change(table, TableDefinition::revised);
      return;
    }
    SqlColumn fresh =
        Columns.next(
            table.definition(),
            column.name(),
            dropped.column().type(),
            field -> Layouts.isFieldUsed(table, field));
    // The successor takes over the old field only if the table has not been rewritten since the
    // drop, which removes the field; if there was no earlier successor, which may have put other
    // values into it; and if no present column uses that field.
    boolean keepsField =
        table.spec().id() == dropped.tableId()
            && dropped.successor() == 0
            && table.columns().stream().noneMatch(other -> other.field().equals(column.field()));
    SqlColumn successor =
        SqlColumn.of(
                "undropping_" + fresh.number(),
                fresh.type(),
                fresh.number(),
                keepsField ? column.field() : fresh.field())
            .withMissing(column.missing())
            .withDefault(usableDefault(edit, table, dropped.column()));
    if (table.column(successor.name()).isPresent()) {
      throw Columns.exists(table, successor.name());
    }
    TableSpec spec = keepsField ? table.spec() : Layouts.withField(table.spec(), successor);
    ObjectDefinition definition = table.object().definition();
    edit.put(
        spec,
        definition
            .withDroppedColumns(
                definition.droppedColumns().stream()
                    .map(each -> isWanted(each) ? each.withSuccessor(successor.number()) : each)
                    .toList())
            .with(table.definition().with(successor).withKnownFields(spec.columns().size())));
  }

  /**
   * Returns the dropped column's default if it can still be used. Its text has missed all renames
   * since the drop. So a default that names a relation, such as a sequence, is not used: the name
   * may mean another one by now.
   */
  private static Optional<String> usableDefault(Edit edit, Table table, SqlColumn dropped) {
    Optional<String> text =
        dropped
            .defaultText()
            .filter(each ->
                Mention.in(each).stream().noneMatch(name -> name.kind() == Mention.Kind.RELATION));
    try {
      if (text.isPresent()) {
        var _ = Defaults.bind(edit.library(), edit.context(), table, dropped);
      }
      return text;
    } catch (SqlException typeIsGone) {
      return Optional.empty();
    }
  }

  /**
   * Scans the table, and fills the successor in each row that may lack its value. Returns the
   * successor.
   */
  private SqlColumn fill() {
    Edit view = editor.view();
    Table table = view.current(original);
    SqlColumn successor = successorIn(table);
    int at = table.position(successor.number());
    RowChecks checks = RowChecks.of(backfill.library(), view.context(), table);
    new PastRows(backfill.store(), table.spec(), presentMoment(backfill.store(), table.spec()))
        .forEachBatch(rows -> {
          List<Key> keys = new ArrayList<>();
          for (Row row : rows) {
            Object value = table.codec().decode(row.key(), row.document())[at];
            if (value != null) {
              checks.checkType(at, value, view.context());
            }
            // A global table stores each row once for each home. The first stands for all.
            if (mayLackValue(value) && HomeKeys.isFirstReplica(table, row.key())) {
              keys.add(row.key());
            }
          }
          hasNulls |=
              backfill.write(view.schema(), keys, (context, some) -> fill(context, table, at, some))
                  > 0;
        });
    past.checkNotErased();
    return successor;
  }

  /**
   * Locks these rows, and gives each its value as of the drop. A row that did not exist then gets
   * the default. Returns how many of the rows stay null.
   */
  private int fill(Context context, Table table, int at, List<Key> keys) {
    RowCodec codec = droppedIn(table).codec(past.source());
    Defaults defaults = new Defaults(backfill.library(), context);
    TableReader reader = new TableReader(context.transaction(), context);
    // A row may have moved since the scan, so it is searched in all homes. Each search locks the
    // key in that home, even if it finds nothing, so the row can't move into a home that was
    // already searched. Two keys may lead to the same row, which counts once.
    Set<Key> found = new HashSet<>();
    List<@Nullable Object[]> rows =
        HomeKeys.findInAnyHome(table, keys, some -> reader.get(table, some, Guard.LOCK)).stream()
            .flatMap(Optional::stream)
            .filter(row -> found.add(RowCodec.keyOf(row)))
            .filter(row -> mayLackValue(row[at]))
            .toList();
    List<Optional<Document>> versions =
        HomeKeys.findInAnyHome(table, Lists.transform(rows, RowCodec::keyOf), past::get);
    List<@Nullable Object[]> before = new ArrayList<>();
    List<@Nullable Object[]> after = new ArrayList<>();
    int nulls = 0;
    for (int i = 0; i < rows.size(); i++) {
      @Nullable Object[] row = rows.get(i).clone();
      Optional<Document> version = versions.get(i);
      row[at] =
          version.isPresent()
              ? codec.decode(RowCodec.keyOf(row), version.get())[0]
              : defaults.of(table, at);
      nulls += row[at] == null ? 1 : 0;
      if (!StoredValues.encode(row[at]).equals(StoredValues.encode(rows.get(i)[at]))) {
        RowChecks.of(backfill.library(), context, table).checkType(at, row[at], context);
        before.add(rows.get(i));
        after.add(row);
      }
    }
    RowWriter writer = new RowWriter(backfill.library(), context);
    writer.update(table, before, after);
    writer.finish();
    return nulls;
  }

  /**
   * Whether a row may have lost its value: it shows null, or the column's {@code missing} value,
   * which readers get for a row without the field. An update since the drop may have stored that
   * stand-in, so the presence of the field proves nothing.
   */
  private boolean mayLackValue(@Nullable Object value) {
    return value == null || StoredValues.encode(value).equals(column.missing());
  }

  /**
   * A moment after all commits so far, even if this node's clock is behind. It is that of a
   * transaction's snapshot, which the start of a scan fixes.
   */
  private static HlcTimestamp presentMoment(Store store, TableSpec table) {
    try (var transaction = SqlTransaction.beginBounded(store, WriteConcern.HOME, () -> {})) {
      var _ = transaction.table(table).scan(RowScan.ALL, Guard.NONE).hasNext();
      return transaction.snapshot().moment().orElseGet(store::now);
    }
  }

  private void finish(Edit edit, SqlColumn filled) {
    Table table = edit.current(original);
    if (successorIn(table).number() != filled.number()) {
      throw changed();
    }
    ObjectDefinition definition = table.object().definition();
    edit.put(
        table.spec(),
        definition.withDroppedColumns(
            definition.droppedColumns().stream().filter(each -> !isWanted(each)).toList()));
    Renames.column(
        edit,
        edit.current(table),
        new Alteration.RenameColumn(successorIn(table).name(), column.name()));
  }

  /** Restores {@code NOT NULL} if the column had it. Returns the cause if that fails. */
  private Optional<String> bringNotNull() {
    if (!column.isNotNull()) {
      return Optional.empty();
    } else if (hasNulls) {
      return Optional.of("newer rows have no value; fill them, and set it again");
    }
    try {
      editor.run(edit -> Columns.setNotNull(edit, edit.current(original), column.name()));
      return Optional.empty();
    } catch (SqlException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private boolean isWanted(DroppedColumn dropped) {
    return dropped.column().number() == column.number();
  }

  /**
   * The record of the dropped column in the table's present definition. Fails if it is gone, or if
   * the table has been rewritten since the undrop began.
   */
  private DroppedColumn droppedIn(Table table) {
    return table.object().definition().droppedColumns().stream()
        .filter(this::isWanted)
        .filter(any -> table.spec().id() == original.spec().id())
        .findAny()
        .orElseThrow(this::changed);
  }

  private SqlColumn successorIn(Table table) {
    DroppedColumn dropped = droppedIn(table);
    return table
        .definition()
        .column(dropped.successor())
        .filter(found -> found.type().equals(dropped.column().type()))
        .orElseThrow(this::changed);
  }

  private SqlException changed() {
    return SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
        "another statement or undrop has changed %s; if it lacks %s, drop the unfinished column and try again",
        original.name(), column.name());
  }
}
