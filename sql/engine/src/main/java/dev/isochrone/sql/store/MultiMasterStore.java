package dev.isochrone.sql.store;

import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableSpec;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * How one transaction of SQL reads and writes the region's multi-master tables. These have no locks
 * and no atomic commit. So the engine collects the writes, checks them ahead with {@code admit},
 * and writes them at the commit with {@code send}.
 */
public interface MultiMasterStore {
  /** Rows of one partition key, which are written together. */
  record Batch(TableSpec table, List<RowWrite> rows, long bytes) {}

  /**
   * Reads the newest versions of rows that are about to change. An element is empty if no row of
   * the table can have that key.
   */
  List<Optional<ReadAnswer>> read(TableSpec table, List<Key> keys);

  /** The rows that have concurrent versions. */
  Iterator<ScannedRow> scanSiblings(TableSpec table);

  /**
   * Refuses {@code FOR UPDATE}, because these tables have no locks. It accepts only the case that
   * release 0.3.0 accepted: a statement that is alone in its transaction, on a table without an SQL
   * definition.
   */
  void admitLock(TableSpec table);

  /** Checks grants and limits, so that these writes don't fail the commit half-way. */
  void admit(TableSpec table, List<StoreTransaction.Write> writes);

  /**
   * Writes batches, each at most once. A failure is reported as SQLSTATE 40003, an unknown outcome,
   * if any part of the transaction may have taken effect.
   *
   * @param phases groups of batches, each of which begins when the one before it is written. The
   *     engine puts deletions last, so that a row whose key changes is never lost
   * @param hasCommitted whether the transaction has changed other tables already
   * @param isOnlyBatch whether one batch is the whole commit. If not, it skips the updates of rows
   *     that were deleted meanwhile, as if the deletions had come later
   */
  void send(List<Iterator<Batch>> phases, boolean hasCommitted, boolean isOnlyBatch);
}
