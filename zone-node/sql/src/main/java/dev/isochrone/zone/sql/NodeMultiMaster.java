package dev.isochrone.zone.sql;

import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import dev.isochrone.conflict.SiblingLimits;
import dev.isochrone.conflict.merge.Edits;
import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.SessionToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.write.ReplicatedWrites;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reads and writes multi-master tables for one transaction of SQL. These tables have no locks, so
 * it uses <b>plain requests</b>: the gets, scans and writes that clients send outside transactions.
 * {@code admit} checks writes ahead, so that they don't fail the commit half-way, and {@code send}
 * writes them at the commit. A table called {@code planned} is the table as the statement knew it
 * when it was planned; the directory may have a newer form. Not thread-safe.
 *
 * @param grants checks the caller's rights. Its {@code get}, {@code scan}, {@code put} and {@code
 *     delete} touch no rows, and throw if the right is missing
 * @param requireStrong throws unless the transaction's reads are strong, because only then may it
 *     write
 * @param seen the connection's session token, which each answered write advances
 */
record NodeMultiMaster(
    TableGrants grants,
    PlainRows plain,
    StoreTransaction.Options options,
    Runnable requireStrong,
    Waiter waiter,
    AtomicReference<SessionToken> seen)
    implements MultiMasterStore {
  private static final ReadLevel NEWEST = ReadLevel.of(Consistency.REGION_STRONG);

  /** Room for the header and the causal context of a version. */
  private static final int VERSION_BYTES = 1_024;

  @Override
  public List<Optional<ReadAnswer>> read(TableSpec planned, List<Key> keys) {
    TableSpec table = grants.context().current(planned);
    grants.get(table, keys, Guard.LOCK, NEWEST);
    // A key that can't be placed can have no row, so it is not read.
    List<Key> possible =
        keys.stream()
            .filter(key -> grants.context().place(table, key).toOptional().isPresent())
            .toList();
    Map<Key, ReadAnswer> rows = new HashMap<>();
    Streams.forEachPair(
        possible.stream(), plain.read(table, possible, Optional.of(NEWEST)).stream(), rows::put);
    // A write of the whole row would remove the columns that its statement does not know.
    if (rows.values().stream()
        .flatMap(row -> row.documents().stream())
        .flatMap(row -> row.fields().keySet().stream())
        .distinct()
        .anyMatch(field -> isUnknown(planned, field))) {
      throw SqlErrors.of(
          Refusals.conflict("a row has a column that was added during the statement"));
    }
    return keys.stream().map(key -> Optional.ofNullable(rows.get(key))).toList();
  }

  /** Whether a stored field belongs to none of the columns that SQL has declared for the table. */
  private static boolean isUnknown(TableSpec table, String field) {
    return table.attributes().hasDefinition()
        && !table.columns().isEmpty()
        && table.columns().stream().noneMatch(column -> column.name().equals(field));
  }

  @Override
  public Iterator<ScannedRow> scanSiblings(TableSpec planned) {
    TableSpec table = grants.context().current(planned);
    grants.scan(table, List.of(ScanRange.ALL), Guard.NONE, NEWEST);
    return Iterators.filter(plain.scanVersions(table, NEWEST), row -> !row.siblings().isEmpty());
  }

  /**
   * Refuses {@code FOR UPDATE}, except in a statement that is alone in its transaction, on a table
   * without a definition of SQL. Release 0.3.0 accepted that case.
   */
  @Override
  public void admitLock(TableSpec table) {
    if (table.attributes().hasDefinition() || !options.isSingleStatement()) {
      throw SqlException.notSupported("locking rows of a multi-master table")
          .withDetail("Other regions would write the locked rows without waiting.");
    }
  }

  @Override
  public void admit(TableSpec planned, List<Write> writes) {
    requireStrong.run();
    StoreContext context = grants.context();
    TableSpec table = context.current(planned);
    // These tables have no locks, so they can't give a higher isolation level to a transaction of
    // several statements.
    if (!options.isReadCommitted() && !options.isSingleStatement()) {
      throw PlainRows.notTransactional(table, "writing above READ COMMITTED");
    }
    Region writer = context.directory().servingRegion(table, context.gateway().localRegion());
    SqlErrors.throwIfRefused(
        ReplicatedWrites.checkConcern(context.directory(), table, writer, options.concern()));
    for (Write write : writes) {
      if (write.document().isPresent()) {
        grants.put(table, List.of(write.key()));
        var _ = SqlErrors.valueOf(context.place(table, write.key()));
        checkSize(planned, write);
      } else {
        grants.delete(table, List.of(write.key()));
      }
    }
  }

  /**
   * Refuses a row that is too large for the table's policy. If the policy merges concurrent writes,
   * the row is measured in its mergeable form, which is built here with an arbitrary stamp. If the
   * policy keeps siblings, the versions of all regions must fit into one stored record, so a row
   * may take only one region's share of it.
   */
  private void checkSize(TableSpec table, Write put) {
    long bytes = put.estimateBytes();
    if (table.placement().isMerging() && bytes <= DocumentCodec.BYTES_MAX) {
      Stamp any = new Stamp(grants.context().node().clock().now(), new Origin(1));
      bytes =
          SqlErrors.valueOf(
                  new Edits(table)
                      .ofNewRow(put.document().orElseThrow())
                      .flatMap(edit -> edit.applyTo(Elements.NONE, any, stamp -> true)))
              .encode()
              .length();
    }
    long bytesMax =
        table.placement().policy().orElseThrow().keepsSiblings()
            ? SiblingLimits.forRegions(grants.context().directory().regions().size()).bytesMax()
                - VERSION_BYTES
            : DocumentCodec.BYTES_MAX;
    if (bytes > bytesMax) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error("the row has %s bytes; with this policy, the maximum is %s", bytes, bytesMax)
          .withDetail(
              "Large values are stored as further rows, which would conflict apart from a multi-master row.");
    }
  }

  @Override
  public void send(List<Iterator<Batch>> phases, boolean hasCommitted, boolean isOnlyBatch) {
    new BatchSender(
            grants.context(),
            waiter.uncancellable(),
            options.concern(),
            seen,
            hasCommitted,
            isOnlyBatch ? same -> same : this::withoutDeleted)
        .send(phases);
  }

  /**
   * The batch without the updates and deletions of rows that have been deleted meanwhile. In a
   * commit of several batches, such a write has the condition {@code PRESENT}, which then fails its
   * whole batch. Other batches may be written already, so the sender tries again with this rest.
   * The result is as if the other transaction's deletions had come after this commit.
   */
  private Batch withoutDeleted(Batch batch) {
    List<Key> keys =
        batch.rows().stream().map(row -> SqlErrors.valueOf(row.key().in(batch.table()))).toList();
    List<RowWrite> kept = new ArrayList<>();
    Streams.forEachPair(
        batch.rows().stream(),
        plain.read(grants.context().current(batch.table()), keys, Optional.of(NEWEST)).stream(),
        (row, now) -> {
          if (now.isFound() || row.condition() != Condition.Present.PRESENT) {
            kept.add(row);
          }
        });
    return new Batch(batch.table(), kept, batch.bytes());
  }
}
