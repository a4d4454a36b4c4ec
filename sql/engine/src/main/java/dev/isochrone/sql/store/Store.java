package dev.isochrone.sql.store;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.feed.FeedPage;
import dev.isochrone.model.feed.FeedStart;
import dev.isochrone.model.feed.RowChange;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.activity.Backends;
import dev.isochrone.sql.activity.Listeners;
import dev.isochrone.sql.activity.LockState;
import dev.isochrone.sql.activity.NodeActivity;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;

/**
 * All that the SQL engine needs of the cluster: its tables, transactions, locks, regions and access
 * control. A store serves one connection, and acts with the rights of that connection's user, the
 * <b>caller</b>. Not thread-safe. Calls block, and throw {@code SqlException}.
 */
public interface Store {
  /** The tables as this node knows them. It is the same object until one changes. */
  StoredTables tables();

  /** The dropped and replaced tables that the cluster keeps. */
  List<TableSpec> keptTables();

  /** Whether the cluster's format level has a feature. */
  boolean isOn(FormatFeature feature);

  /** Whether the cluster has controllers. Without them, no upgrade raises its format level. */
  boolean hasControllers();

  /** Whether the caller has any right to a table. The catalog leaves out the others. */
  boolean canSee(TableSpec table);

  StoreAccess access();

  /** Whether the caller has the right to drop a table. */
  boolean canDrop(TableSpec table);

  /** Whether some rows of a table belong to subjects. */
  boolean hasSubjects(TableSpec table);

  StoreErasures erasures(int pid, Runnable checkCancelled);

  /** Whether each entry of an index has the home of its row. A move of rows ends that. */
  boolean sharesHomes(TableSpec index, TableSpec table);

  /** Whether this region encrypts its disks. */
  boolean isEncrypted();

  /** Notes in the audit log that a statement was refused, because the caller can't see a table. */
  void recordDenial(TableSpec table);

  /** The table and advisory locks of this connection. A caller must close them in the end. */
  StoreLocks locks();

  /**
   * Checks that the caller may take a lock that a statement asks for, and audits the request. It
   * does not take the lock.
   */
  void admit(NamedLock lock);

  /** Refuses a caller who may write no row of a table, before a statement locks it as a writer. */
  void checkWriter(int tableId);

  /** Commits a repair of a table's indexes if the caller may make it, and audits it. */
  void auditRepair(TableSpec table, Runnable commit);

  /** The region of this node. */
  Region region();

  /** The region in which the user has connected. */
  Region userRegion();

  /**
   * Counts a statement that writes rows of a tenant, in a table whose tenants move to the region
   * that writes them most.
   */
  void onTenantWrite(TableSpec tenants, Key tenant);

  /** Where the partitions of this region have their leaders. */
  enum Leaders {
    HERE,
    /** All are on one other node, which takes the queries that are forwarded to this region. */
    ON_ONE_NODE,
    /**
     * All are on one other node, but this node's replicas keep up, and can serve reads of READ
     * COMMITTED.
     */
    FOLLOWED,
    ELSEWHERE
  }

  /** Where this region's leaders are, as far as this node knows. */
  Leaders leaders();

  /** Whether the cluster has other regions that take forwarded statements. */
  boolean canForward();

  /**
   * Has a node of another region, or the leader of this one, run a statement, at most once. Fails
   * with 40003 if a write gets no answer.
   *
   * @return empty if nothing was sent; no bytes if the statement has had no effect
   */
  Optional<Bytes> forward(Region home, Bytes statement, boolean isWrite, Runnable checkCancelled);

  /** Gives a short task to another thread, if there is one. It may never run. */
  void offer(Runnable task);

  /** The time of this node's hybrid clock. */
  HlcTimestamp now();

  /**
   * Begins a transaction.
   *
   * @param checkCancelled is called during waits, and throws to end them
   */
  StoreTransaction begin(StoreTransaction.Options options, Runnable checkCancelled);

  /**
   * Changes tables at once. When it returns, {@link #tables} shows the change, and no transaction
   * that used a former definition can commit writes. Fails with 40001 if the tables have changed
   * since {@code change.basis()}.
   */
  void change(TableChange change, Runnable checkCancelled);

  /** Refuses a change that the caller may not make, or that the cluster can't take. */
  void checkChange(TableChange change);

  /**
   * A number that no table will get as its id. A table has two ids: its present one, which a load
   * or rewrite replaces, and its <b>first id</b>, which stays. A new table may take this number as
   * its first id.
   */
  int reserveTableId(Runnable checkCancelled);

  /** Begins a staged commit. It costs nothing until it is used. */
  StagedCommit stage(Runnable checkCancelled);

  /**
   * The regions that a strong read asks for the rows whose keys begin with a prefix, or for all.
   */
  SortedSet<Region> homes(TableSpec table, Optional<Key> prefix);

  /**
   * The regions that a table's placement and residency allow as homes, including regions that have
   * failed.
   */
  SortedSet<Region> possibleHomes(TableSpec table);

  /**
   * Returns the former home names that a new table with a region column still accepts, each with
   * the region that now serves its rows. They are the names of removed regions, and of regions that
   * have left the table's domain.
   */
  SortedMap<String, Region> formerHomes(TableSpec table);

  /** Throws unless another region may inherit the rows in each possible home of a table. */
  void checkHeirs(TableSpec table);

  /**
   * Gives regions that are new or have just returned a few seconds to catch up. It may then refuse
   * a change of the table.
   */
  void awaitRegions(TableSpec table, Runnable checkCancelled);

  /** The number of a region's partitions. */
  int partitionCount(Region region);

  /**
   * Whether this region stores all rows of a table that SQL sees here: those inside the {@link
   * Border} of this node's residency domain.
   */
  boolean hasCopy(TableSpec table);

  /** Whether rows of these tables with equal partition keys are now in the same partitions. */
  boolean areColocated(TableSpec first, TableSpec second);

  /** Whether the caller may read all rows of a table. */
  boolean canRead(TableSpec table);

  /** The next changes of a table, in the order of their times. Empty if some are gone. */
  Optional<FeedPage> changes(TableSpec table, FeedStart start);

  /**
   * Waits until it has passed on all changes between two moments. Fails with 40001 if some are
   * gone.
   */
  void forEachChange(
      TableSpec table,
      HlcTimestamp after,
      HlcTimestamp upTo,
      Runnable checkCancelled,
      Consumer<RowChange> action);

  /**
   * A number that identifies the history of the rows. It differs between clusters, and changes with
   * each failover, which may take back rows that were read.
   */
  int lineage();

  /** The events that may have lost acknowledged writes, such as failovers. */
  Setbacks setbacks();

  ConflictLog conflicts(Runnable checkCancelled);

  /**
   * Draws values of a sequence from the pool that all users of a counter share.
   *
   * @param counter the key of the counter's row in the sequence's table
   */
  ValuePool.Drawn draw(
      TableSpec sequence, Key counter, ValuePool.Draw draw, Runnable checkCancelled);

  /**
   * Waits up to a few seconds until a region's standbys and reachable heirs have its writes up to a
   * time. Returns false if they still lack some.
   */
  boolean awaitHeirs(Region region, HlcTimestamp upTo, Runnable checkCancelled);

  /** Checks and audits a {@code LISTEN}, and returns the listeners of this node. */
  Listeners listen();

  /** What this connection holds and awaits. Any thread may ask. */
  LockState lockState();

  /**
   * The connections of the cluster, for views such as {@code pg_stat_activity}. They include the
   * sessions of this node.
   */
  Backends backends(NodeActivity local, Runnable checkCancelled);

  /**
   * The first rows of each of a table's partitions. Rows are stored by the hash of their partition
   * key, so these are a random choice of partition keys.
   *
   * @param share the estimated fraction of all rows that these are
   */
  record FirstRows(List<StoreTransaction.Row> rows, double share) {}

  /** Reads from the local copy. Empty if that fails. */
  Optional<FirstRows> sample(TableSpec table, int rowsMax);
}
