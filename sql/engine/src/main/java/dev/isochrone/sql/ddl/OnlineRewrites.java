package dev.isochrone.sql.ddl;

import com.google.common.collect.Iterators;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.RowSpool;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import dev.isochrone.sql.write.Batches;
import dev.isochrone.sql.write.ReferenceReader;
import dev.isochrone.sql.write.RowProgress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the localities of tables while other transactions write them. The statement must be its
 * own transaction. Each rewritten table gets a hidden <b>replacement</b>, which the commit swaps
 * in. The statement writes the rows of a replacement to its workspace first, and then
 * <b>uploads</b> them: it sends them to the replacement's partitions.
 *
 * <ol>
 *   <li>The statement edits the definitions, and locks the tables only against other DDL.
 *   <li>It creates the replacements. From now on, erasures and moves of homes in these tables wait,
 *       large transactions that write them fail, and a failover ends the statement.
 *   <li>It copies the rows as of one moment, and uploads them.
 *   <li>It catches up in <b>rounds</b>. A round reads from the tables' feeds which rows have
 *       changed up to a later moment. The round removes all these rows from a replacement, and only
 *       then copies them again as of that moment. So after each round the replacements equal one
 *       snapshot, and two rows that have swapped a unique value cause no false duplicate.
 *   <li>When a round has few rows, the statement locks the tables exclusively and <b>closes</b>
 *       them, so that they refuse the writes of all other transactions. Then it runs a last round.
 * </ol>
 *
 * <p>A <b>fence</b> follows each upload. It waits until the regions have the uploaded rows, and
 * makes the partitions refuse writes that were routed before the fence. So a delayed request of one
 * upload can't overwrite the rows of a later round.
 */
final class OnlineRewrites {
  private static final int ROUNDS_MAX = 20;
  private static final int LAST_ROUND_ROWS_MAX = 2_000;

  private final Editor editor;
  private final Context context;
  private final Workspace workspace;

  /** The schema before the statement. */
  private final Schema stored;

  private final List<RowRewriter> rewriters = new ArrayList<>();

  /**
   * The tables that {@code reserve} has locked against DDL, by id. Before the last round they are
   * locked exclusively.
   */
  private final Map<Integer, TableSpec> reserved = new LinkedHashMap<>();

  private final List<Consumer<Editor>> whenClosed = new ArrayList<>();

  /** The replacements have the rows of this moment. */
  private HlcTimestamp copiedAt = HlcTimestamp.MIN;

  private OnlineRewrites(Editor editor) {
    this.editor = editor;
    this.context = editor.context();
    this.workspace = context.workspace();
    this.stored = workspace.schema();
  }

  /**
   * Runs the edits that change a table's locality: online if that is possible and the tables are
   * large, and else with the tables closed.
   */
  static void run(Editor editor, Table table, Consumer<Editor> edits) {
    OnlineRewrites rewrites = new OnlineRewrites(editor);
    List<Table> family = rewrites.familyOf(table);
    if (rewrites.suits(table, family)) {
      edits.accept(
          new Editor(editor.library(), editor.context(), editor.mode(), Optional.of(rewrites)));
      rewrites.finish();
    } else {
      rewrites.lockTogether(family);
      edits.accept(editor);
    }
  }

  /** The <b>family</b> of a table: the table itself, and all that take their homes from it. */
  private List<Table> familyOf(Table table) {
    return stored.tables().stream()
        .filter(each ->
            Reference.homeLineage(stored, each).stream().anyMatch(own -> own.oid() == table.oid()))
        .toList();
  }

  /**
   * Locks a family at once. The edits would lock one table after the other, and deadlock with an
   * application that uses these tables in another order.
   */
  private void lockTogether(List<Table> family) {
    if (family.size() > 1 && editor.mode() == Editor.Mode.WITHOUT_READERS) {
      List<TableSpec> tables =
          family.stream().map(Table::spec).filter(workspace::isLockable).toList();
      context.locks().lockAllGently(tables, LockMode.ACCESS_EXCLUSIVE, () -> {});
    }
  }

  /**
   * The fewest rows for which an online rewrite is worthwhile. Copying fewer rows with the tables
   * closed takes no longer than the last round would. It is a method so that the simulator can
   * replace it.
   */
  private static int rowsMin() {
    return 10_000;
  }

  /**
   * Whether the statement can run online, and should. All of this must hold:
   *
   * <ul>
   *   <li>The format level has {@code STORED_LOCKS}.
   *   <li>The statement is alone in a transaction at {@code READ COMMITTED}, and does not run
   *       inside another statement, as in a function.
   *   <li>The transaction has written no rows. It also has no stored locks, no closed tables, and
   *       no earlier DDL on objects that are not temporary.
   *   <li>This node can follow the changes of the table's parents and of its family.
   *   <li>The family has at least {@code rowsMin} rows.
   * </ul>
   */
  private boolean suits(Table table, List<Table> family) {
    StoreTransaction.Options options = context.transaction().stored().options();
    if (!context.store().isOn(FormatFeature.STORED_LOCKS)
        || !options.isSingleStatement()
        || !options.isReadCommitted()
        || context.transaction().statement().isNested()
        || context.transaction().stored().size().rows() > 0
        || workspace.needsStages()) {
      return false;
    }
    return Stream.concat(
                family.stream(), stored.referencesFrom(table).stream().map(Reference::parent))
            .allMatch(this::canFollow)
        && isLarge(family);
  }

  /**
   * Counts up to {@code rowsMin} rows with strong reads. A sample of the local copy would be
   * cheaper, but a large table looks small in it if the copy is behind, or if the rows have few
   * partition keys. The statement would then stop the table's users for the whole rewrite.
   */
  private boolean isLarge(List<Table> family) {
    try (var own =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled)) {
      TableReader reader = new TableReader(own, context);
      int missing = rowsMin();
      for (Table table : family) {
        missing -= Iterators.advance(reader.scan(table, Guard.NONE), missing);
      }
      return missing == 0;
    }
  }

  /**
   * Whether this node can read a table's changes and past rows, and lock it. For that, SQL must
   * define the table, the table must keep history, its rows must not be divided among residency
   * domains, and this region must have a copy of them.
   */
  private boolean canFollow(Table table) {
    TableSpec spec = table.spec();
    return workspace.isLockable(spec)
        && spec.attributes().hasDefinition()
        && spec.attributes().hasHistory()
        && !Border.divides(spec)
        && context.store().hasCopy(spec);
  }

  /** Keeps other DDL away from a table that the statement changes. */
  void reserve(TableSpec table) {
    context.locks().lockTable(table, LockMode.SHARE_UPDATE_EXCLUSIVE);
    reserved.putIfAbsent(table.id(), table);
  }

  /** Takes over the rewrite that an edit has planned. Its rows are copied after all edits. */
  void add(Edit edit) {
    RowRewriter rewriter =
        new RowRewriter(edit.rewrite().orElseThrow(), edit, context.transaction());
    workspace.clear(rewriter.after());
    rewriters.add(rewriter);
  }

  /**
   * Puts off work that would keep writers waiting, until the tables are closed and the last round
   * has ended.
   */
  void whenClosed(Consumer<Editor> work) {
    whenClosed.add(work);
  }

  /**
   * Runs steps 2 to 5 of the class comment. {@code beginUploads} creates the replacements, {@code
   * uploadAhead} uploads what was written to them since its last call, and {@code closeAll} closes
   * the tables. Each of the three runs a fence, and returns the moment as of which the rows are
   * copied next. The moment of {@code closeAll} is after all writes to the tables, so the last
   * round misses none.
   */
  private void finish() {
    copiedAt = workspace.beginUploads();
    rewriters.forEach(
        rewriter -> rewriter.copyAll(asOf(copiedAt), workspace, RowProgress::giveWay));
    for (int round = 1; catchUp(workspace.uploadAhead()) > LAST_ROUND_ROWS_MAX; round++) {
      if (round == ROUNDS_MAX) {
        throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE
            .error("the rows change faster than the statement copies them")
            .withHint(
                "Try again with less load, or block the tables by running it between BEGIN and COMMIT.");
      }
    }
    // The lock requests leave the queue after short waits, so other transactions go on writing
    // until the locks are granted. A further round runs every few seconds meanwhile, which keeps
    // the last round small.
    context
        .locks()
        .lockAllGently(
            reserved.values(), LockMode.ACCESS_EXCLUSIVE, () -> catchUp(workspace.uploadAhead()));
    catchUp(workspace.closeAll(parentsAndSequences()));
    whenClosed.forEach(work -> work.accept(editor));
  }

  /**
   * Returns the further tables to close for the last round. These are the parent tables from which
   * the rewritten rows take their homes, because their rows must not move to other homes after that
   * round. The sequences of the rewritten tables are closed in the same step, which saves a fence
   * for each sequence.
   */
  private List<TableSpec> parentsAndSequences() {
    List<TableSpec> tables = new ArrayList<>();
    for (RowRewriter rewriter : rewriters) {
      rewriter.placingKey().ifPresent(key -> tables.add(key.parent().spec()));
      workspace
          .schema()
          .sequencesOf(rewriter.after())
          .forEach(sequence -> tables.add(sequence.spec()));
    }
    return tables;
  }

  /**
   * Runs a round, which brings the replacements from {@code copiedAt} to this moment. Returns the
   * number of changed rows.
   */
  @CanIgnoreReturnValue
  private long catchUp(HlcTimestamp moment) {
    long count = 0;
    SqlTransaction earlier = asOf(copiedAt);
    SqlTransaction later = asOf(moment);
    for (RowRewriter rewriter : rewriters) {
      PrivateRows changed = findChanged(rewriter, moment, later);
      batches(changed).forEachRemaining(keys -> rewriter.remove(keys, earlier));
      for (Iterator<List<Key>> rest = batches(changed); rest.hasNext(); ) {
        List<Key> keys = rest.next();
        rewriter.add(keys, later);
        count += keys.size();
      }
    }
    copiedAt = moment;
    return count;
  }

  private Iterator<List<Key>> batches(PrivateRows keys) {
    return Iterators.partition(
        Iterators.transform(
            keys.scan(ScanRange.ALL, ScanDirection.ASCENDING, Scratch.NEWEST), Write::key),
        TableReader.BATCH_KEYS_MAX);
  }

  /**
   * Returns the keys of the rows to copy again: the rows that have changed between {@code copiedAt}
   * and {@code moment}, and the rows whose parents may have moved to another home in that time. If
   * a parent moves, the copies of its children must move too, although the children themselves are
   * unchanged. The {@code placingKey} is the foreign key to these parents.
   */
  private PrivateRows findChanged(RowRewriter rewriter, HlcTimestamp moment, SqlTransaction later) {
    Context past =
        StoredContext.in(later, new StoredContext(context, stored, context.searchPath()));
    TableReader reader = new TableReader(later, past);
    Table table = rewriter.before();
    // A global table stores each row under every home, and the statement copies the rows from only
    // one of these homes. So map each key to that home, or a changed row would be copied several
    // times.
    UnaryOperator<Key> asCopied =
        table.isGlobal()
            ? key -> HomeKeys.withHome(key, reader.homesOf(table).all().get(0))
            : key -> key;
    PrivateRows keys = workspace.newRows();
    // These private rows are only a set of keys that can spill to disk. Writing a delete adds a key
    // to the set; no row of the table is deleted.
    Consumer<Key> note = key -> keys.write(List.of(Write.delete(asCopied.apply(key))));
    forEachChange(table, moment, change -> note.accept(change.key()));
    for (Reference key : rewriter.placingKey().map(this::storedKey).stream().toList()) {
      for (Iterator<@Nullable Object[]> parents = findMoved(key, moment); parents.hasNext(); ) {
        new ReferenceReader(key)
            .childrenAnywhere(Batches.take(parents), reader)
            .forEachRemaining(child -> note.accept(RowCodec.keyOf(child)));
      }
    }
    return keys;
  }

  /** The same foreign key in the schema from before the statement. */
  private Reference storedKey(Reference edited) {
    Table child = stored.table(edited.child().id()).orElseThrow();
    return stored.referencesFrom(child).stream()
        .filter(key -> key.key().equals(edited.key()))
        .findAny()
        .orElseThrow();
  }

  /**
   * Returns the former versions of the parent rows that may have moved to another home. The home is
   * part of a row's stored key, so the feed shows a move as two changes: the values that the
   * foreign key references leave one stored row, and appear in another. A parent that was merely
   * deleted does not matter, because its children have changed too, and the feed of their own table
   * names them.
   *
   * <p>To save memory, the values that have appeared are kept only as hashes. A collision merely
   * copies some children again. {@code ofParent} gives an empty list if a referenced value is null;
   * such a parent has no children.
   */
  private Iterator<@Nullable Object[]> findMoved(Reference key, HlcTimestamp moment) {
    ReferenceReader references = new ReferenceReader(key);
    RowSpool left = new RowSpool(context.memory());
    Set<Integer> appearedHashes = new HashSet<>();
    forEachChange(
        key.parent(),
        moment,
        change -> {
          Function<Document, @Nullable Object[]> decode =
              row -> key.parent().codec().decode(change.key(), Chunks.withNulls(row));
          Optional<@Nullable Object[]> before = change.before().map(decode);
          Optional<List<Object>> values = change.after().map(decode).map(references::ofParent);
          if (!values.equals(before.map(references::ofParent))) {
            before.ifPresent(left::add);
            values
                .filter(each -> !each.isEmpty())
                .map(List::hashCode)
                .ifPresent(appearedHashes::add);
          }
        });
    return Iterators.filter(
        left.iterator(),
        row ->
            !references.ofParent(row).isEmpty()
                && appearedHashes.contains(references.ofParent(row).hashCode()));
  }

  private void forEachChange(Table table, HlcTimestamp moment, Consumer<RowChange> action) {
    TableSpec spec = workspace.definitions().stored(table.spec());
    context
        .store()
        .forEachChange(
            spec,
            copiedAt,
            moment,
            context::checkCancelled,
            change -> {
              if (!Chunks.isChunk(spec, change.key())) {
                action.accept(change);
              }
            });
  }

  /**
   * Returns a transaction that reads as of a moment. It holds nothing at any server, so it needs no
   * end.
   */
  private SqlTransaction asOf(HlcTimestamp moment) {
    var options = StoreTransaction.Options.ofOwn(ReadLevel.asOf(moment), WriteConcern.HOME);
    return SqlTransaction.bounded(
        context.store(), context.store().begin(options, context::checkCancelled));
  }
}
