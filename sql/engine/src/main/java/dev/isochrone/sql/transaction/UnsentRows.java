package dev.isochrone.sql.transaction;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.common.collect.Streams;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.Patch;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.spill.PrivateRows;
import dev.isochrone.sql.spill.Scratch;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.MultiMasterStore.Batch;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.sql.workspace.Overlay;
import dev.isochrone.sql.workspace.Workspace;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a transaction has written to one multi-master table, and what it had read of these rows. No
 * home could lock or prepare them, so they wait here until the commit sends them as plain writes.
 *
 * <p>Three sets of private rows have the same keys: {@code written} has the new documents, {@code
 * read} the documents that the transaction saw before, and {@code bases} the versions of those.
 * From them the commit derives each write's condition. In a <b>merging</b> table, one with the
 * policy {@code merge}, it also derives a <b>patch</b>: the difference to send instead of the row,
 * such as +1 for a counter. All three sets are in the session's workspace, so they spill to disk
 * and follow savepoints. Not thread-safe.
 */
final class UnsentRows {
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final int CHECKED_ROWS_MAX = 1_000;

  private final MultiMasterStore store;
  private final PrivateRows written;
  private final PrivateRows read;

  /** The {@link Basis} of each row that was read. */
  private final PrivateRows bases;

  /**
   * The versions that a write replaces.
   *
   * @param context the token that names the versions which were read
   * @param at the packed time of the newest version; 0 if there is none
   */
  public record Basis(Bytes context, long at, long origin, boolean hasSiblings) {
    static Basis of(ReadAnswer row, boolean hasSiblings) {
      Optional<Stamp> stamp = row.header().version().map(Version::stamp);
      return new Basis(
          row.context().orElseThrow().bytes(),
          stamp.map(own -> own.at().packed()).orElse(0L),
          stamp.map(own -> own.origin().number()).orElse(0),
          hasSiblings);
    }

    Condition unchanged() {
      return new Condition.IsVersion(
          new Version(0, new Stamp(new HlcTimestamp(at), new Origin((int) origin))));
    }
  }

  UnsentRows(MultiMasterStore store, Workspace workspace) {
    this.store = store;
    this.written = workspace.newRows();
    this.read = workspace.newRows();
    this.bases = workspace.newRows();
  }

  boolean isEmpty() {
    return written.isEmpty();
  }

  /** The written rows, as a layer over the table's stored rows. */
  Overlay overlay() {
    return new Overlay(written, /* isWhole= */ false);
  }

  /**
   * Reads rows for a write, and remembers what it has seen. A statement reads each row only once,
   * because the commit sends the difference between the new row and the row that the statement saw.
   *
   * @param statementMark the number of the last write to private rows before this statement. A row
   *     that has entered {@code read} since then is not read again
   */
  List<Optional<Document>> getForWrite(TableSpec table, List<Key> keys, long statementMark) {
    return overlay()
        .get(
            keys,
            Scratch.NEWEST,
            unwritten -> {
              List<Key> unread =
                  unwritten.stream()
                      .filter(key -> !read.isWrittenSince(key, statementMark))
                      .toList();
              Streams.forEachPair(
                  unread.stream(),
                  store.read(table, unread).stream(),
                  (key, found) ->
                      found.ifPresent(row -> remember(key, row, !row.siblings().isEmpty())));
              return unwritten.stream().map(this::before).toList();
            });
  }

  private void remember(Key key, ReadAnswer row, boolean hasSiblings) {
    read.write(List.of(new Write(key, Streams.findLast(row.documents().stream()))));
    bases.write(List.of(new Write(key, Optional.of(Document.from(Basis.of(row, hasSiblings))))));
  }

  private Optional<Document> before(Key key) {
    return read.find(key, Scratch.NEWEST).flatMap(Write::document);
  }

  /**
   * The versions of a row that were read. Empty if the row was never read, as for a new row with a
   * random key.
   */
  private Optional<Basis> basis(Key key) {
    return bases.find(key, Scratch.NEWEST).flatMap(Write::document).map(row -> row.as(Basis.class));
  }

  /**
   * Fails if a row has siblings, of which the statement has seen only one. A row passes once {@code
   * keepSibling} has chosen among them.
   */
  void checkSettled(List<Write> writes) {
    if (writes.stream()
        .anyMatch(write ->
            before(write.key()).isPresent() && basis(write.key()).orElseThrow().hasSiblings())) {
      throw SqlState.CARDINALITY_VIOLATION
          .error("a row has concurrent versions")
          .withHint(
              "List them with isochrone_siblings(), and choose one with isochrone_keep_sibling().");
    }
  }

  void write(TableSpec table, List<Write> writes) {
    store.admit(table, writes);
    if (table.placement().isMerging()) {
      writes.forEach(write -> checkNoReset(table, write));
    }
    written.write(writes);
  }

  /**
   * Refuses to change a counter by deleting its row and inserting it again. The two writes would
   * commit as one difference, so two concurrent resets from 100 to 0 would give -100. The insert is
   * accepted if each counter of the row that was read is 0, or gets the same value again.
   */
  private void checkNoReset(TableSpec table, Write write) {
    boolean isDeleted =
        written
            .find(write.key(), Scratch.NEWEST)
            .filter(own -> own.document().isEmpty())
            .isPresent();
    if (!isDeleted || write.document().isEmpty()) {
      return;
    }
    Map<String, Value> next = write.document().get().fields();
    if (counters(table, before(write.key()).orElse(Document.EMPTY)).entrySet().stream()
        .anyMatch(old ->
            !old.getValue().equals(new Value.Int64(0))
                && !old.getValue().equals(next.get(old.getKey())))) {
      throw SqlState.FEATURE_NOT_SUPPORTED
          .error(
              "the counters of %s can't be set by replacing a row, because all regions add to them",
              table.label())
          .withHint("Commit the deletion before you insert its key again.");
    }
  }

  private static Map<String, Value> counters(TableSpec table, Document row) {
    return row.filter(table::isCounter).fields();
  }

  /**
   * Replaces the siblings of a row with one of them. Returns false if they are not those of this
   * context.
   */
  boolean keepSibling(TableSpec table, Key key, Bytes context, int position) {
    Optional<ReadAnswer> found =
        store
            .read(table, List.of(key))
            .get(0)
            .filter(row ->
                row.context().orElseThrow().bytes().equals(context)
                    && position < row.siblings().size());
    found.ifPresent(row -> {
      remember(key, row, /* hasSiblings= */ false);
      write(table, List.of(new Write(key, row.siblings().get(position).document())));
    });
    return found.isPresent();
  }

  /**
   * Fails with 40001 if another transaction has taken the key of a new row. A commit of several
   * batches calls this before it sends any, so that it does not fail half-way. It checks the rows
   * that were read and found absent. A row without a basis was never read, such as one with a
   * random key, and is not checked.
   */
  void checkNewKeys(Table table) {
    Iterator<Key> puts = Iterators.transform(changes(), Write::key);
    Iterators.partition(
            Iterators.filter(puts, key -> before(key).isEmpty() && basis(key).isPresent()),
            CHECKED_ROWS_MAX)
        .forEachRemaining(keys -> {
          if (store.read(table.spec(), keys).stream()
              .flatMap(Optional::stream)
              .anyMatch(ReadAnswer::isFound)) {
            throw SqlState.SERIALIZATION_FAILURE.error(
                "another transaction has inserted the same key into \"%s\"", table.name());
          }
        });
  }

  boolean isOneBatch(Table table) {
    return Iterators.advance(groups(table), 2) < 2;
  }

  /**
   * The writes for the commit. The commit sends the batches that only delete after all others, so
   * that a row whose key changes is never lost.
   *
   * @param onlyDelete chooses the batches that only delete, or the others
   * @param isOnlyBatch whether the commit is one write, which may fail if a row has changed
   */
  Iterator<Batch> batches(Table table, boolean onlyDelete, boolean isOnlyBatch) {
    return Iterators.transform(
        Iterators.filter(
            groups(table),
            group -> group.stream().allMatch(row -> row.document().isEmpty()) == onlyDelete),
        group ->
            new Batch(
                table.spec(),
                group.stream().map(row -> toWrite(table, row, isOnlyBatch)).toList(),
                group.stream().mapToLong(Write::estimateBytes).sum()));
  }

  /** The writes in key order, without deletions of rows that only this transaction has inserted. */
  private Iterator<Write> changes() {
    return Iterators.filter(
        written.scan(ScanRange.ALL, ScanDirection.ASCENDING, Scratch.NEWEST),
        row -> row.document().isPresent() || before(row.key()).isPresent());
  }

  /** Divides the changes into groups that have one partition key, and fit one request. */
  private Iterator<List<Write>> groups(Table table) {
    int columns = table.spec().partitionKeyColumns();
    PeekingIterator<Write> rows = Iterators.peekingIterator(changes());
    return new AbstractIterator<>() {
      @Override
      protected @Nullable List<Write> computeNext() {
        List<Write> group = new ArrayList<>();
        for (long bytes = 0;
            rows.hasNext() && group.size() < WriteRequest.ROWS_MAX;
            group.add(rows.next())) {
          Write next = Objects.requireNonNull(rows.peek());
          bytes += next.estimateBytes();
          if (!group.isEmpty()
              && (bytes > BATCH_BYTES_MAX
                  || !next.key().prefix(columns).equals(group.get(0).key().prefix(columns)))) {
            break;
          }
        }
        return group.isEmpty() ? endOfData() : group;
      }
    };
  }

  /**
   * Builds the write for a row. A new row must still be absent. An existing row must be unchanged
   * if this batch is the whole commit, because a failure then leaves nothing written. In a commit
   * of several batches, the others may be written already, so the row only has to exist. The write
   * has either the patch or the whole document, and a deletion has neither.
   */
  private RowWrite toWrite(Table table, Write row, boolean isOnlyBatch) {
    TableSpec spec = table.spec();
    Optional<Document> before = before(row.key());
    Optional<Patch> patch =
        row.document()
            .filter(after -> spec.placement().isMerging() && !needsPut(spec, before, after))
            .map(after -> Patches.between(table, before.orElse(Document.EMPTY), after));
    // A patch that adds to a counter, or assigns no field, gets no condition on the version.
    // Otherwise the writers of a busy counter would fail each other.
    boolean isAddition =
        patch
            .filter(
                own -> own.assigned().fields().isEmpty() || !counters(spec, own.added()).isEmpty())
            .isPresent();
    Optional<Basis> basis = basis(row.key());
    Condition condition =
        before.isEmpty()
            ? Condition.Absent.ABSENT
            : (isOnlyBatch && !isAddition)
                ? basis.orElseThrow().unchanged()
                : Condition.Present.PRESENT;
    return new RowWrite(
        new KeyForm.Typed(row.key()),
        row.document().filter(any -> patch.isEmpty()),
        condition,
        basis.map(own -> new ContextToken(own.context())),
        patch);
  }

  /**
   * Whether a merging row must be sent whole. In a table without declared columns, an absent field
   * differs from a null, and no patch can remove a field or add a null. So such a row is sent whole
   * if it loses a field, or gains a field whose value is null.
   */
  private static boolean needsPut(TableSpec table, Optional<Document> before, Document after) {
    Map<String, Value> old = before.orElse(Document.EMPTY).fields();
    return table.columns().isEmpty()
        && (!after.fields().keySet().containsAll(old.keySet())
            || after
                .filter(field -> !old.containsKey(field))
                .fields()
                .containsValue(Value.Null.NULL));
  }
}
