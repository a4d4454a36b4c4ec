package dev.isochrone.sql.store;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.table.TableSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Commits definitions together with any number of rows. The rows go to hidden tables, and one
 * change of the directory decides. Not thread-safe. Calls block, and throw {@code SqlException}.
 *
 * <p>A caller closes the tables on whose rows it relies, uploads its rows, and then calls {@code
 * commit} or {@code rollBack}. The other methods are variants that keep tables open for longer, or
 * save steps.
 *
 * <p>Tables are given as the transaction sees them. They have the ids of their stored forms, and
 * new ones a provisional id.
 */
public interface StagedCommit {

  /** What uploaded rows are to their table. */
  enum Role {
    /** The rows of a table that the transaction creates. */
    NEW,
    /** They replace all rows of a closed table, which may get another key and placement. */
    REPLACEMENT,
    /** Puts and deletions in a table that is closed, or whose rows have stored locks. */
    PATCH
  }

  /**
   * The rows for one table.
   *
   * @param writes each key once, fastest in the order of slots. They can be read again until the
   *     commit ends
   */
  record Upload(TableSpec table, Role role, Iterable<EncodedWrite> writes) {}

  /**
   * Closes tables to other writers. Returns when no other transaction can change their rows or
   * definitions.
   */
  void close(List<TableSpec> tables);

  /**
   * Keeps a table empty until the commit, if it has never had rows. That is cheaper than {@link
   * #close}, which must follow if this returns false.
   */
  boolean keepEmptyIfNeverWritten(TableSpec table);

  /**
   * Stores a transaction's row locks as rows of hidden tables, so that their number has no limit.
   * The locked tables stay open to other writers. From then on, uploading a patch does not close a
   * table either. The locks last until the commit ends.
   *
   * @param holder the encoded id of the transaction
   * @param locks the locked keys by table. A lock without a key can't be stored, so its table is
   *     closed instead
   */
  void storeLocks(Bytes holder, Map<TableSpec, List<Optional<Key>>> locks);

  /**
   * Closes a table of children if their parents' table is closed, now or later. Only a stored lock
   * keeps others from adding a child to a removed parent; a closed table does not.
   */
  void closeWith(TableSpec parents, TableSpec children);

  /** Takes back a {@link #close}, before the upload. */
  void reopen(List<TableSpec> tables);

  /**
   * Stores rows without showing them. Call it at most once.
   *
   * @return the replaced tables in which rows that were moved to another home lose that move
   */
  List<TableSpec> upload(List<Upload> uploads);

  /**
   * Like {@code upload()}, but before the tables are closed, and any number of times. Other
   * transactions may write the replaced tables until {@link #close}. Later uploads add puts and
   * deletions, each after a {@link #fence}.
   */
  List<TableSpec> uploadAhead(List<Upload> uploads);

  /**
   * Closes tables, if there are any, and waits until all regions have the uploads so far.
   *
   * @return a moment after all writes to the closed tables
   */
  HlcTimestamp fence(List<TableSpec> tables);

  /**
   * Has a node of each other residency domain do some work on the rows that this node may not read,
   * such as validating a new index. Each adds its rows to the uploads so far.
   */
  void delegate(DomainWork work);

  /**
   * Commits the uploads with a change of definitions, which may be empty. When it returns true,
   * {@link Store#tables} shows the change.
   *
   * @param change its tables may exchange their names. Created ones keep their first ids, the ids
   *     that stay when a load or rewrite replaces a table
   * @return false if the tables have changed since the state on which the change is based; the
   *     caller may try again with a newer one
   */
  boolean commit(TableChange change);

  /** Does nothing after the commit has been decided. */
  void rollBack();
}
