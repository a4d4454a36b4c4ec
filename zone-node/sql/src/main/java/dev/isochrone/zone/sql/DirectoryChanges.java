package dev.isochrone.zone.sql;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.store.TableChange;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes of the directory that DDL and large transactions need. Calls block, and throw {@code
 * SqlException}.
 *
 * <p>DDL without rows is a single {@code change}. Anything else is a staged commit, whose steps are
 * in {@code Commit}. Such a commit fills hidden tables, each of which is a new table, a patch, or a
 * <b>replacement</b> that takes the place of an existing table with all its rows.
 */
public interface DirectoryChanges {

  /**
   * The definition of a hidden table, which gets rows of a staged commit before any reader sees
   * them.
   *
   * @param table for a replacement or a patch, it has the id of the table that is replaced or
   *     patched. For a new table, it has a first id from {@code reserveTableId}. A patch gets the
   *     key and the placement of its table
   * @param lockHolder for a patch whose table stays open to other writers, the encoded id of the
   *     transaction whose row locks the hidden table stores; otherwise empty
   */
  record Hidden(TableSpec table, LoadState.Role role, Bytes lockHolder) {
    public Hidden(TableSpec table, LoadState.Role role) {
      this(table, role, Bytes.EMPTY);
    }
  }

  /**
   * The directory's side of a staged commit. The directory rolls back an undecided commit whose
   * gateway is silent, so the commit is renewed until it ends, or until its connection has been
   * idle for five minutes. Not thread-safe.
   *
   * <p>A call returns once this node knows its result. If another commit is in the way, it fails at
   * once with {@code LOCKED}, and may be repeated. Only a decided commit never waits for others.
   */
  interface Commit {
    String id();

    /**
     * Closes tables, found by their ids, and awaits a fence, also if there are none. Closes nothing
     * if one of their regions is away.
     *
     * @return a time after all writes to the commit's tables
     */
    HlcTimestamp close(List<TableSpec> tables);

    /** Takes back a {@code close} of these tables. */
    void reopen(List<TableSpec> tables);

    /**
     * Creates hidden tables, and closes the tables that they belong to. Fill them before the next
     * fence.
     */
    List<TableSpec> create(List<Hidden> tables);

    /**
     * Gives a replacement the moved homes of the table that it replaces, before it is filled. The
     * directory knows a moved key or value only by a <b>token</b>, a hash that includes the table's
     * id. So the replacement needs other tokens.
     *
     * @param tokens maps the token of each moved key or value in the old table to its token in the
     *     replacement
     */
    void inherit(TableSpec hidden, Map<Bytes, Bytes> tokens);

    /** Fails if the commit is known to be rolled back. */
    void checkOpen();

    /**
     * Takes all remaining steps: the directory decides, the patches are applied, and the change is
     * published.
     *
     * @param applyPatches writes every row of every patch; runs again after a failover or an error
     * @return false if tables have changed since the state on which the change is based; the caller
     *     may try again with a newer one
     */
    boolean commit(TableChange change, Runnable applyPatches);

    /** Does nothing if the commit is decided or has ended. */
    void rollBack();
  }

  /**
   * Returns a number that no table has or will get as its id, for use as the first id of a new
   * table. A table has two ids: its present one, which a load or rewrite replaces, and its <b>first
   * id</b>, which stays.
   */
  int reserveTableId(Waiter waiter);

  /** Changes the users, and waits until the nodes know of it. */
  void changeAccess(AccessChange change, Waiter waiter);

  /** Sends nothing yet. The id has at most 200 characters, and is never used again. */
  Commit begin(String id, Waiter waiter);

  /**
   * Finishes another node's decided commit, unless the controllers have heard from that commit
   * within the last 15 seconds.
   */
  void takeOver(String id, Waiter waiter, Runnable applyPatches);

  /**
   * Returns when the change is fenced, and this node knows it. Fails at once with {@code LOCKED} if
   * a load or staged commit is in the way.
   */
  void change(TableChange change, Waiter waiter);

  /**
   * Like {@code change}, for a change of which some tables are <b>held</b>: their partitions keep
   * all writers out until the next freeze, so they need no fence. Fails with {@code
   * CONDITION_FAILED} unless the directory still has the home version of these holds.
   */
  void changeHeld(TableChange change, Set<Integer> held, int homeVersion, Waiter waiter);

  /** Whether the leader of the directory answers a single call. */
  boolean isAvailable(Waiter waiter);

  /**
   * Tests before a change of these tables that the other regions answer, and refuses if the change
   * would wait for one of them. The test disturbs no transaction.
   */
  void probe(List<Integer> tableIds, Waiter waiter);
}
