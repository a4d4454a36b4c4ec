package dev.isochrone.model;

/**
 * A capability that earlier releases can't read or take part in. It is off until the cluster has
 * reached its {@link FormatLevel}, which is the number after each constant. The constant's comment
 * says what the cluster may do from that level on. The level of a released feature never changes.
 */
public enum FormatFeature {
  /** Controllers record where the logs of nodes end, and replace, add and remove nodes. */
  NODE_CHANGES(2),
  /** Controllers even out the load of a region by themselves. */
  BALANCING(2),
  /** Partitions on the same nodes share a log. */
  SHARED_LOGS(2),
  /** Regions join a cluster that has data, and leave it. */
  REGION_CHANGES(2),
  /** Homes move: by an operator, in a failover, or to follow their users. */
  HOME_MOVES(2),
  /** Nodes serve only while their region holds a lease. */
  REGION_LEASES(2),
  /** Columns may have the type date, and names that 0.1.0 refuses. */
  DATES_AND_FREE_COLUMN_NAMES(2),
  /** The global directory holds users, roles and grants. */
  ACCESS_CONTROL(2),
  /** The global directory holds subjects, whose rows are encrypted with keys of their own. */
  SUBJECTS(2),
  /** Log entries and stored values are encrypted. */
  ENCRYPTION(2),
  /** An outbox drops changes for a region that is away too long. */
  OUTBOX_LIMITS(2),
  /** Log entries remove old tombstones, conflict records and the rows of dropped tables. */
  RETENTION(2),
  /** Operators settle conflict records. */
  SETTLED_CONFLICTS(2),
  /** A server replaces its damaged or lost log. */
  LOG_REPAIR(3),
  /** A region whose disks were rolled back takes its lost rows back from its peers. */
  ROW_RESTORE(3),
  /** A log that starts asks its peers whether it has lost changes. */
  VERIFIED_STARTS(3),
  /** A freeze lists the regions that are failed over. */
  FREEZES_NAME_FAILED_REGIONS(3),
  /** If all remaining regions are failed over, the loss of a region ends their failovers. */
  LOSS_ENDS_FAILOVERS(3),
  /** Controllers decide who votes in the global directory. */
  MOVING_VOTES(3),
  /** A restore of a directory founds a new Raft group. */
  DIRECTORY_GENERATIONS(3),
  /** Nodes get the controllers' states for a restore, however large these are. */
  LARGE_DIRECTORY_COPIES(3),
  /** Every write session belongs to the caller that opened it. */
  BOUND_SESSIONS(3),
  /** A node that starts takes the format level from its disk. */
  REMEMBERED_LEVEL(3),
  /** Tables have attributes: replicas keep their history, and logs their transactions. */
  HISTORY(3),
  /** Loads replace tables. */
  LOADS(3),
  /** Tables have the policy {@code merge}. */
  MERGEABLE_ROWS(3),
  /** The rows of one table stay in the domains of their homes. */
  RESIDENCY_BY_HOME(3),
  /** Rows get other holders, and regions forget rows. */
  RELOCATIONS(3),
  /** A dropped table is kept for its window of history. */
  KEPT_DROPS(3),
  /** A deletion can erase the earlier versions and the conflict records of its row. */
  ERASURES(3),

  /** Tables have the definitions and links of SQL, and several change at once. */
  DEFINITIONS(3),
  /** A split or merge copies its rows while they are served. */
  COPIES_BEFORE_HAND_OVERS(3),
  /** The nodes of a large cluster merge and relay their idle notices. */
  MERGED_IDLE_NOTICES(3),
  /** The global directory has room for ten times as many tables, and more moved homes. */
  LARGE_DIRECTORIES(3),
  /** Every table that a statement or a load removes is kept, and SQL can bring it back. */
  ALL_DROPS_KEPT(4),
  /** Documents with typed fields have the columns of SQL, and rows expire by those columns. */
  SQL_COLUMNS(4),
  /** Definitions of SQL have the ids of the objects that their texts name. */
  REFERENCES_BY_ID(4),
  /** Definitions of SQL remember dropped columns, and nodes undrop columns and rows. */
  UNDROPS_FROM_HISTORY(4),
  /**
   * Tables record their ancestry, such as the table from which they were restored, so that erasures
   * reach their predecessors.
   */
  ANCESTRY(4),
  /** The global directory has the times of the last changes of tables. */
  TABLE_HISTORY(4),
  /** A new table begins with the heirs of failed-over and removed regions. */
  NEW_TABLES_INHERIT(4),
  /** Foreign keys and unique constraints can be deferrable. */
  DEFERRABLE_CONSTRAINTS(4),
  /** Rows with indexes, foreign keys and views can expire. */
  EXPIRY_WITH_CONSTRAINTS(4),
  /** Nodes keep table locks and advisory locks. */
  NAMED_LOCKS(4),
  /** Erasures and subjects cover indexes, foreign keys and views. */
  CASCADING_ERASURES(4),
  /** Row locks have modes, can be given back one by one, and outlast elections and splits. */
  LOCK_MODES(4),

  /** Indexes store nulls and directions, and can be partial, covering or on expressions. */
  INDEX_SHAPES(4),
  /** Stores keep rows and conflict records in sorted files. */
  RUNS(4),

  /** The child of a split shares its parent's log and files. */
  FORKS(4),
  /** Leaders leave tombstones out of the pages and digests of ranges. */
  RANGES_WITHOUT_TOMBSTONES(4),
  /** Logs remove dropped tables as a whole. */
  CLEARED_TABLES(4),

  /** A node's copy of the directory has its tables only once, and its file takes changes. */
  TABLES_APART(4),
  /** Leaders read rows in the order of their primary keys, in both directions. */
  ORDERED_READS(4),

  /** Nodes run whole statements for the sessions of other regions. */
  FORWARDED_STATEMENTS(4),
  /** Definitions of SQL have global tables, and homes outside the primary key. */
  LOCALITIES(4),
  /**
   * SQL defines multi-master tables. Patches take contexts and join batches, and rows have
   * fallbacks.
   */
  MULTI_MASTER_SQL(4),
  /**
   * A prepare waits for the standbys, and a participant in a second region, the deputy, passes the
   * decision on.
   */
  SHORT_COMMITS(4),
  /** The small calls of transactions share one stream for each pair of nodes. */
  STREAMED_CALLS(4),
  /** The global directory replaces standbys that are away or behind. */
  STANDBY_CHOICES(4),
  /** Leaders find lost transactions, and settle records whose rows a transaction has written. */
  REPLAYED_TRANSACTIONS(4),
  /** An index records when it was filled, and parts of queries (fragments) run on copies. */
  WEAK_READS(4),
  /** The first read of a snapshot can rely on the leader's lease. */
  LEASED_SNAPSHOTS(4),
  /** Multi-master tables have history: that of each region's copy. */
  MULTI_MASTER_HISTORY(4),
  /** Indexes and sequences move with the rows of their table. */
  OWNED_TABLES_MOVE(4),
  /** Nodes verify indexes and foreign keys after a failover, and note that in a file. */
  VERIFIED_FAILOVERS(4),
  /** SQL creates databases, and a grant can name the namespaces with a prefix. */
  DATABASES(4),

  /**
   * SQL has functions, triggers, domains, collations, extensions, inverted indexes and roles, and
   * the types and built-in functions that 0.3.0 lacks.
   */
  SQL_OBJECTS(4),

  /** Links share a stream for each pair of nodes, and logs advance their cursors in bulk. */
  BUNDLED_LINKS(4),
  /** Values of SQL that don't fit their row are stored in chunks. */
  LARGE_VALUES(4),

  /** DDL is transactional, and transactions can be large. */
  STAGED_COMMITS(4),

  /** Nodes check once that rows with {@code home_of} are in the homes of their parents. */
  VERIFIED_HOMES(5),
  /** A commit in one phase gets a later time than the rows that its transaction has read. */
  WRITES_AFTER_READS(5),
  /** A new table takes its parents' heirs, and those of regions that have left its domain. */
  FORMER_HOMES(5),
  /**
   * Heirs keep receipts of the writes that they complete, versions name a patch as their cause, and
   * the directory records the gaps in a failed region's late writes.
   */
  EXACT_LOSSES(5),
  /** The move of a partition key records the key's home value. */
  VALUES_OF_MOVED_KEYS(5),
  /** The global directory decides transactions in doubt. */
  RULINGS(5),

  /** Write concerns leave out a failed-over region, which counts again before its failover ends. */
  RETURNING_REGIONS(5),

  /** With automatic failover, a majority of the regions grants advisory locks. */
  MAJORITY_LOCKS(5),

  /** A node without a lease sends SQL clients away. All nodes know the option that prevents it. */
  CLIENTS_SENT_AWAY(5),
  /** Commits of a table can wait until they would survive the loss of their region. */
  SURVIVAL(5),

  /** DDL goes on without a region that is away, which then inherits no rows until it catches up. */
  BARRED_HEIRS(5),

  /** An entry of a shared log closes its time for all partitions of that log. */
  LOG_TIMES(5),

  /** One log entry commits a transaction in several partitions of that log. */
  JOINT_WRITES(5),

  /** DDL holds an unused table at its partitions, instead of closing it in the directory. */
  HELD_TABLES(5),

  /** A short query travels to the node that leads its partitions, among the calls to that node. */
  QUERIES_AT_LEADERS(5),

  /** Runs have no tuple entries for new indexes. */
  INDEXES_WITHOUT_TUPLES(5),

  /** Blocks of rows are compressed in calls and logs. */
  COMPRESSED_BLOCKS(5),

  /** A record of a store can hold many changes of the outbox. */
  OUTBOX_BLOCKS(5),

  /** A row of a patch's hidden table can hold many changes. */
  PACKED_PATCHES(5),

  /**
   * A commit outlasts the changes of definitions that don't concern it, so DDL takes weaker locks.
   */
  COMPATIBLE_CHANGES(5),

  /** A restore marks the tables that still lack their definitions, and SQL refuses them. */
  UNFINISHED_RESTORES(5),

  /** An erasure asks only for the ranges that concern its rows, and repairs mark their indexes. */
  NARROW_ERASURES(5),

  /** A forked child links the files of its parent's history, and manifests say so. */
  SHARED_HISTORY(5),

  /** A large transaction stores its row locks in its patches, and leaves their tables open. */
  STORED_LOCKS(5),

  /**
   * Definitions have privileges on columns, limits, the predefined roles of the cluster, and the
   * times at which roles were created. A change of privileges fails no commit.
   */
  WIDER_RIGHTS(5),

  /**
   * Definitions can have exclusion constraints, indexes of trigrams or without effect, further
   * extensions, and further built-in functions.
   */
  MORE_EXTENSIONS(5),

  /** Definitions can have {@code PARTITION BY} and {@code PARTITION OF}. */
  PARTITIONED_TABLES(5),

  /** Leaders tell their followers where scans skip many tombstones. */
  DEAD_RANGE_HINTS(5);

  private final int level;

  FormatFeature(int level) {
    this.level = level;
  }

  /** The lowest level with this feature. */
  public int level() {
    return level;
  }

  public boolean isOn(int formatLevel) {
    return formatLevel >= level;
  }
}
