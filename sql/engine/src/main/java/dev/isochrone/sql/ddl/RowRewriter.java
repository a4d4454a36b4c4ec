package dev.isochrone.sql.ddl;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Sha256;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.StoredContext;
import dev.isochrone.sql.read.TableReader;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.KeyValues;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.ChunkWriter;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.Workspace;
import dev.isochrone.sql.write.CrossHomeDuplicates;
import dev.isochrone.sql.write.IndexWriter;
import dev.isochrone.sql.write.RowChecks;
import dev.isochrone.sql.write.RowHomes;
import dev.isochrone.sql.write.RowProgress;
import dev.isochrone.sql.write.RowWriter;
import dev.isochrone.sql.write.Violations;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Does the copying of a {@link Rewrite}: converts a table's rows to the new layout, and writes them
 * with their index entries into the <b>replacement</b>, the new table that takes the old one's
 * place at the commit. Until then, only the transaction sees these rows. An online rewrite lets
 * other transactions write the old table meanwhile, so it also removes and adds single rows, to
 * catch up with them.
 */
final class RowRewriter {
  private final Rewrite rewrite;
  private final Table before;
  private final Table after;
  private final Context context;
  private final SqlTransaction transaction;
  private final RowChecks checks;
  private final boolean hasNewLocality;

  /** Whether the rows may get other homes. */
  private final boolean isPlaced;

  /** Makes the new hidden keys of this rewrite unpredictable. */
  private final long salt;

  /**
   * Prepares the copying. The transaction's workspace must already have the edit, so that {@code
   * edit} gives the table's new definition.
   */
  RowRewriter(Rewrite rewrite, Edit edit, SqlTransaction transaction) {
    this.rewrite = rewrite;
    this.before = rewrite.before();
    this.after = edit.current(before);
    this.context = edit.context();
    this.transaction = transaction;
    RowWriter.checkWritable(edit.schema(), after);
    this.checks = RowChecks.of(edit.library(), context, after);
    // The transaction must have no open checks of the table's rows, such as those of deferred
    // constraints, because the rewrite would invalidate them.
    transaction.checks().orElseThrow().checkNoneFor(before, "rewrite");
    this.hasNewLocality = !after.locality().equals(before.locality());
    this.isPlaced = hasNewLocality && !keepsHomes();
    this.salt = context.random();
  }

  /**
   * Whether each row stays in its home, because the table has homes by row before and after, from
   * the same columns. Such rows must not be placed again: if the rewrite moved one of them, its
   * children would stay behind in its former home.
   */
  private boolean keepsHomes() {
    return before.isByRow()
        && after.isByRow()
        && before.homePosition() == after.homePosition()
        && before.parentPosition().equals(after.parentPosition());
  }

  Table before() {
    return before;
  }

  Table after() {
    return after;
  }

  /** The foreign key to the parents from which the rows take new homes. */
  Optional<Reference> placingKey() {
    return Reference.homeKey(context.schema(), after).filter(any -> isPlaced);
  }

  /**
   * Empties the replacement, and fills it with all rows that {@code source} reads. Throws if two
   * rows get the same new key.
   */
  void copyAll(SqlTransaction source, Workspace workspace, Consumer<RowProgress> afterBatch) {
    RowHomes homes = homesIn(source);
    // Reads all parents in one scan, if that is cheaper than looking them up for each batch.
    placingKey().filter(key -> key.parent().oid() != after.oid()).ifPresent(homes::scanParents);
    // When a table gets residency by home, each domain reads all rows, and keeps only its own.
    Iterator<@Nullable Object[]> old =
        Residencies.share(
            before, after, new TableReader(source, context).scanToEnd(before, Guard.NONE));
    workspace.clear(after);
    RowBatches.forEach(
        context, "rewrite", before, old, batch -> insert(convert(batch, homes)), afterBatch);
    Optional<Key> repeated =
        workspace
            .overlayOf(after.spec())
            .orElseThrow()
            .rows()
            .findRepeatedKey(context::checkCancelled);
    if (repeated.isPresent()) {
      throw duplicate(repeated.get());
    }
  }

  /**
   * Removes the copies of these rows from the replacement.
   *
   * @param keys stored keys of the old table
   * @param source reads the rows as they were when they were copied, which gives the keys of the
   *     copies
   */
  void remove(List<Key> keys, SqlTransaction source) {
    List<@Nullable Object[]> copies =
        read(transaction, after, Lists.transform(convert(keys, source), RowCodec::keyOf));
    ChunkWriter batcher = new ChunkWriter(transaction, after.spec());
    copies.forEach(row -> batcher.delete(HomeKeys.replicas(after, RowCodec.keyOf(row))));
    batcher.flush();
    indexWriters().forEach(index -> index.remove(copies));
  }

  /**
   * Copies the rows with these keys, as far as {@code source} finds them. Throws if a new key is
   * taken.
   */
  void add(List<Key> keys, SqlTransaction source) {
    List<@Nullable Object[]> rows = convert(keys, source);
    Set<Key> taken = new HashSet<>();
    read(transaction, after, Lists.transform(rows, RowCodec::keyOf))
        .forEach(row -> taken.add(RowCodec.keyOf(row)));
    for (@Nullable Object[] row : rows) {
      if (!taken.add(RowCodec.keyOf(row))) {
        throw duplicate(RowCodec.keyOf(row));
      }
    }
    insert(rows);
  }

  private SqlException duplicate(Key key) {
    return Violations.existingDuplicate(
        after.primary(), after.codec().decode(key, Document.EMPTY), context);
  }

  private List<@Nullable Object[]> read(SqlTransaction source, Table table, List<Key> keys) {
    return new TableReader(source, context)
        .get(table, keys, Guard.NONE).stream().flatMap(Optional::stream).toList();
  }

  private RowHomes homesIn(SqlTransaction source) {
    return new RowHomes(StoredContext.in(source, context), Guard.NONE);
  }

  private List<@Nullable Object[]> convert(List<Key> keys, SqlTransaction source) {
    return convert(read(source, before, keys), homesIn(source));
  }

  /**
   * Converts old rows to the new definition. If the rows may get other homes, it first sets these
   * in {@code batch} itself. Then it computes the changed columns from the old row, checks the
   * constraints, and appends the new key.
   */
  private List<@Nullable Object[]> convert(List<@Nullable Object[]> batch, RowHomes homes) {
    if (isPlaced) {
      homes.place(after, batch);
    }
    List<@Nullable Object[]> rows = new ArrayList<>(batch.size());
    for (@Nullable Object[] row : batch) {
      @Nullable Object[] next = row.clone();
      rewrite
          .values()
          .forEach((position, value) -> next[position] = value.apply(row, position, context));
      checks.checkExisting(next, context);
      rows.add(after.codec().withKey(next, () -> hiddenKey(row)));
    }
    if (hasNewLocality) {
      rows.forEach(row -> homes.check(after, row));
    }
    return rows;
  }

  /**
   * Returns the hidden key of a row's copy: a generated part of the stored key that no column
   * shows. A row that has a hidden key keeps it, so that an erasure by that key finds the row in
   * backups. A new one is a hash of the old key: it looks random, but is the same for each version
   * of the row.
   */
  private KeyPart hiddenKey(@Nullable Object[] row) {
    Key key = RowCodec.keyOf(row);
    if (before.codec().hasHiddenKey()) {
      return KeyValues.last(key);
    }
    // A global table stores each row under every home, and all of these must give the same hash.
    Key ofOneHome = before.isGlobal() ? HomeKeys.withHome(key, before.homes().get(0)) : key;
    ByteBuffer hash =
        ByteBuffer.wrap(Sha256.of(new ByteWriter().u64(salt).raw(KeyTuple.encode(ofOneHome))));
    return new KeyPart.Uuid(new UUID(hash.getLong(), hash.getLong()));
  }

  private void insert(List<@Nullable Object[]> rows) {
    ChunkWriter batcher = new ChunkWriter(transaction, after.spec());
    rows.forEach(row -> RowWriter.put(batcher, after, row));
    batcher.flush();
    // In a table with a locality, the same primary key can be stored under two homes. The stored
    // keys then differ, so the checks of the callers would miss that duplicate.
    new CrossHomeDuplicates(after.primary(), transaction, context).checkExisting(rows);
    indexWriters().forEach(index -> index.fill(rows));
  }

  private Stream<IndexWriter> indexWriters() {
    return after.allIndexes().stream()
        .filter(Index::hasEntries)
        .map(index -> new IndexWriter(index, transaction, context));
  }
}
