package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.RowLockMode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.zone.partition.rows.JointWrite;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowBlock;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.store.record.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request between the nodes that run a transaction. Most calls go from the transaction's
 * <b>coordinator</b>, the node of the client's connection, to the leader of a partition. The
 * overview of {@link dev.isochrone.zone.transaction} shows how they work together. The comments
 * here use these words:
 *
 * <ul>
 *   <li>A <b>fragment</b> is a part of a query's plan that runs at the partitions. A <b>piece</b>
 *       is a range of rows in one partition that the fragment has yet to read.
 *   <li>A <b>participant</b> is a partition whose rows a commit writes or validates. In a two-phase
 *       commit, one participant is the <b>primary</b>. It keeps the <b>verdict</b>, the record that
 *       the transaction has committed. A commit over regions also has a <b>deputy</b>, a
 *       participant in another region that keeps the verdict too.
 *   <li>When a region is failed over, other regions inherit its rows. They are its <b>heirs</b>,
 *       and a <b>standby</b> is a default heir. Regions replicate asynchronously, so a failover can
 *       revert the failed region's latest writes.
 *   <li>The directory's <b>home version</b> rises when rows get another home region, and also with
 *       loads and DDL. Once a log has <b>frozen</b> a home version, it refuses a prepare that was
 *       routed by an older version.
 * </ul>
 *
 * <p>A call that "needs" a name in capitals may be sent only once that format feature is on.
 */
public sealed interface Call {
  /** Whether the call can change a log, so that a lost answer leaves its outcome unknown. */
  default boolean isLogged() {
    return this instanceof Write
        || this instanceof Joint
        || this instanceof Bulk
        || this instanceof Prepare
        || this instanceof Hold
        || this instanceof Intend
        || this instanceof Conclude
        || this instanceof Delegate;
  }

  /**
   * The moment to read at. A transaction must see all writes that were acknowledged before it
   * began, but such a write can have a later time than the moment that the coordinator has chosen.
   * The leader then reads at a later moment, and names that moment in its reply.
   */
  record Moment(HlcTimestamp at, Covers covers) {
    /** Which acknowledged writes from before the transaction the moment is known to cover. */
    public enum Covers {
      /**
       * The moment may miss any of these writes, as in a transaction's first read. The leader must
       * confirm that it still leads, and raise the moment to its log's last write.
       */
      NOTHING,
      /**
       * Like {@code NOTHING}, but the leader may rely on its lease instead of asking a majority. It
       * needs {@code LEASED_SNAPSHOTS}.
       */
      NOTHING_LEASED,
      /**
       * The moment covers the writes of this partition. If a split or a merge has since brought the
       * partition further slots, the moment may miss their writes. The leader then raises the
       * moment to the arrival of those slots.
       */
      PARTITION,
      /**
       * The moment covers the writes of the whole region, so splits, merges and new replicas don't
       * raise it. It needs {@code LOCK_MODES}.
       */
      REGION
    }

    public boolean isFirst() {
      return covers == Covers.NOTHING || covers == Covers.NOTHING_LEASED;
    }

    /** How the leader confirms a first read. */
    public Consistency confirmation() {
      return covers == Covers.NOTHING_LEASED ? Consistency.LEASED : Consistency.STRONG;
    }
  }

  /**
   * The rows of a range that have their home in the leader's region.
   *
   * @param homes the version of the rows' homes by which the caller has routed the read. The
   *     leader's directory must have the same version, or the read could miss rows that have moved,
   *     or see them twice
   * @param slots the slots whose rows count. A range by tuple is in the order of primary keys,
   *     which mixes the rows of all slots, so it must name the slots to read. The keys of any other
   *     range already say that, and this is then always {@code SlotRange.ALL}
   */
  record Range(StoredKeyRange keys, HomesVersion homes, SlotRange slots) {
    public Range {
      slots = keys.isByTuple() ? slots : SlotRange.ALL;
    }

    public Range(StoredKeyRange keys, HomesVersion homes) {
      this(keys, homes, SlotRange.ALL);
    }

    public Range withKeys(StoredKeyRange others) {
      return new Range(others, homes, slots);
    }
  }

  /**
   * A range that a transaction has scanned, with a digest (a hash) of the keys and versions that it
   * found there. A leader later computes the digest again to see whether the range has changed.
   */
  record RangeRead(Range range, Digest digest) {}

  /**
   * Names a fragment. A node keeps a fragment under this id, so that the calls for further pages
   * need not send it again.
   */
  record FragmentId(TransactionId transaction, int number) {}

  /**
   * What all calls of one fragment share.
   *
   * @param colocated the ids of the other tables in which the fragment looks up rows, within the
   *     slots of its pieces
   * @param rowsMax the caller needs only this many rows, so the node may stop once it has them
   * @param copied empty if the fragment runs at the rows' home. Otherwise the fragment reads this
   *     region's copies of the rows of these homes, and any replica may run it. The moment {@code
   *     MAX} then reads the newest versions of the copies
   */
  record Job(
      FragmentId id,
      HomesVersion homes,
      List<Integer> colocated,
      long rowsMax,
      List<Origin> copied) {
    public boolean readsCopies() {
      return !copied.isEmpty();
    }
  }

  /**
   * Runs a fragment over the first rows of some pieces. Answers with {@link Reply.Computed}, which
   * has the output and the pieces that are left.
   *
   * <p>A node keeps a fragment for a while, so the caller may leave out the fragment's bytes. If
   * the node needs the bytes after all, it answers {@link Reply.Unknown}, and the caller repeats
   * the call with them.
   *
   * @param fragment the encoded fragment; empty if the caller expects the node to have it
   * @param needsDigests whether the reply must have digests of the ranges that were read, with
   *     which the commit can validate them
   */
  record Compute(
      Job job,
      Optional<Bytes> fragment,
      List<Piece> pieces,
      Moment moment,
      boolean needsDigests,
      Scope scope)
      implements Call {
    /** How much the node computes before it answers. */
    public enum Scope {
      /** The node computes one page of output from its own partition. */
      PAGE,
      /**
       * The node runs one round: it gets a page for each of several pieces from the leaders of its
       * region, and merges these pages.
       */
      ROUND,
      /**
       * The node runs rounds until their merged output is large, or seconds have passed. A caller
       * in another region asks for this.
       */
      ROUNDS
    }

    public Compute withFragment(Optional<Bytes> other) {
      return new Compute(job, other, pieces, moment, needsDigests, scope);
    }
  }

  /**
   * Stops a fragment on the leader's node. The node drops the fragment's bytes, and refuses calls
   * for the fragment that arrive late.
   */
  record Cancel(FragmentId id) implements Call {}

  /**
   * Reads rows without locks. Answers with {@link Reply.Rows}.
   *
   * @param lastPatch the time of the last patch of these tables that the caller knows. A patch is
   *     the set of versions that a staged commit writes into a table. If the leader knows a later
   *     patch, it refuses, because the patched rows may need table definitions that the caller
   *     lacks
   */
  record Get(List<StoredKey> keys, Moment moment, HlcTimestamp lastPatch) implements Call {}

  /**
   * Reads the first rows of a range. Answers with {@link Reply.Rows}. The call needs {@code
   * ORDERED_READS} if it scans backwards, has its own {@code bytesMax}, or reads a range by tuple.
   *
   * @param bytesMax the answer ends with the row that brings it to this size
   */
  record Scan(Range range, int rowsMax, Moment moment, ScanDirection direction, int bytesMax)
      implements Call {
    public Scan(Range range, int rowsMax, Moment moment) {
      this(range, rowsMax, moment, ScanDirection.ASCENDING, TransactionLimits.ANSWER_BYTES_MAX);
    }
  }

  /**
   * Confirms that a transaction's earlier reads would find the same at the later time {@code at},
   * so that its snapshot can move there. Answers with {@link Reply.Done}, and is refused if a row
   * or a range has changed.
   *
   * @param rows one check for each row that was read: the row must still have the same version, or,
   *     for a presence check, still exist
   */
  record Recheck(List<Mutation> rows, List<RangeRead> ranges, HlcTimestamp at) implements Call {}

  /**
   * Locks rows in the order of {@code keys}, and reads their newest versions. Answers with {@link
   * Reply.Locked}. If another transaction holds a row for longer than {@code patience}, the answer
   * is {@link Reply.Waiting} with the holders. The caller then repeats the call, and keeps its
   * place in the row's queue.
   *
   * <p>A statement may lock a key before it has read the row. If another transaction is just
   * inserting that key, the statement has no committed row to wait for. It avoids this wait with
   * {@code skipsAbsent}.
   *
   * @param patience how long the leader waits for a locked row before it answers. With zero, the
   *     leader locks only the free rows, and lists the others as skipped
   * @param skipsAbsent whether the leader waits only for a row that it knows to exist. If the row
   *     that blocks the call is absent, or only the disk could tell, the leader acts as with zero
   *     patience: it skips all rows of the call that others hold
   * @param needsLeader whether the leader must confirm that it still leads. The coordinator asks
   *     for that after a change of leaders, because the new leader would not know the former
   *     leader's grant
   */
  record Acquire(
      TransactionId id,
      List<StoredKey> keys,
      RowLockMode mode,
      Duration patience,
      boolean skipsAbsent,
      boolean needsLeader)
      implements Call {}

  /**
   * The older form of {@link Acquire}, for clusters without {@code LOCK_MODES}. It always locks in
   * the mode WRITE. Answers with {@link Reply.Rows} or {@link Reply.Waiting}.
   */
  record Lock(TransactionId id, List<StoredKey> keys) implements Call {}

  /**
   * Gives back row locks, or lowers their modes, while the transaction goes on. For example, a
   * transaction holds row A in the mode SHARE. A statement raises that lock to UPDATE, and then
   * times out while it waits for row B. The coordinator sends SHARE for A and NONE for B. The
   * leader lowers the lock on A again, and takes the transaction out of the queue for B.
   *
   * @param kept for each row, the mode that the transaction keeps; NONE releases the lock. The call
   *     never raises a lock, and it ends the transaction's waits for all these rows
   */
  record Weaken(TransactionId id, Map<StoredKey, RowLockMode> kept) implements Call {}

  /**
   * Asks a coordinator for the row locks that its transactions hold in some slots of a region. Row
   * locks are only in memory, so a new leader must collect the locks that the former leader has
   * granted. Answers with a page of them in {@link Reply.Holdings}.
   *
   * @param after the last lock of the previous page; empty for the first page
   */
  record Collect(Origin region, List<SlotRange> slots, Optional<Reply.Holding> after)
      implements Call {}

  /**
   * Asks another node of this region to run a whole query. Answers with {@link Reply.Output}. Only
   * the SQL layer can read the bytes of the request and of the answer.
   */
  record Query(Bytes request) implements Call {}

  /**
   * Tells a node that a transaction of another region has row locks in the node's region. If the
   * node later becomes a leader, it then sends its {@link Collect} to that transaction's
   * coordinator too.
   */
  record Visit(TransactionId id) implements Call {}

  /**
   * Asks a leader when its partition last wrote a table. A table lock is only a lease in memory, so
   * after a fault another transaction may write the table despite the lock. To notice that, the
   * holder sends this call when it gets the lock, and again before it commits ({@code TableWatch}).
   *
   * <p>The leader first waits for the prepared commits that write the table. It answers with a
   * {@link Reply.Rows} without rows, whose {@code since} is the time of the last write. The call
   * needs {@code NAMED_LOCKS}.
   *
   * <p>A table lock can be granted without the consent of a node that does not answer. That
   * <b>skipped</b> node does not know of the lock, and its transactions may still write the table.
   * The leader then does two more things:
   *
   * <ul>
   *   <li>It begins to refuse the skipped node's writes to the table, and waits until the writes
   *       that are already in its own queue are applied. So no such write can follow the answer.
   *   <li>It counts the last arrival of slots at its replica, by a restart, split or merge, as a
   *       write. The replica remembers only the writes that it has applied since then, and the
   *       skipped node may have written the table just before.
   * </ul>
   *
   * @param hasSkipped whether the table lock has skipped a node
   */
  record LastWrite(int tableId, boolean hasSkipped) implements Call {}

  /** Releases all row locks that a transaction has on the leader's node. */
  record Unlock(TransactionId id) implements Call {}

  /**
   * Commits a transaction that has only one participant. A single log entry checks the reads and
   * writes the rows. Answers with {@link Reply.Done}.
   *
   * @param isRepeated whether an earlier attempt may have been applied. The leader then takes no
   *     row locks, because that attempt may already have released them
   * @param after the write must get a later time than this, the latest time of the transaction's
   *     reads. A value other than MIN needs {@code WRITES_AFTER_READS}
   */
  record Write(TransactionId id, RowCommand.Write command, boolean isRepeated, HlcTimestamp after)
      implements Call {
    public Write repeated() {
      return new Write(id, command, /* isRepeated= */ true, after);
    }
  }

  /**
   * Commits a small transaction whose participants all share one Raft log. These partitions have
   * the same leader, so they need no two phases: the leader checks the conditions in each
   * partition, and then logs one entry that writes the rows of all of them. The call needs {@code
   * JOINT_WRITES}.
   *
   * <p>Answers with {@link Reply.Done}, and is refused if a row has changed since the transaction
   * read it. {@link Reply.Aborted} says that the call had no effect for another reason, and the
   * coordinator then tries a two-phase commit.
   *
   * <p>If the answer is lost, the coordinator never repeats the call. It learns the outcome by
   * sending {@link JointWrite#probe} in a {@link Write}.
   *
   * @param owner the transaction that holds the row locks
   * @param after the write must get a later time than this, the latest time of the transaction's
   *     reads
   */
  record Joint(TransactionId owner, JointWrite command, HlcTimestamp after) implements Call {}

  /**
   * Writes a block of rows for a staged commit or a load, and ignores row locks. Answers with
   * {@link Reply.Done}. Even after a refusal, some of the rows may be written. The call needs
   * {@code STAGED_COMMITS}.
   *
   * @param commit the id of the staged commit or load
   * @param homes the version of the homes by which the caller has routed the rows. The leader
   *     refuses if its directory has another version
   */
  record Bulk(String commit, HomesVersion homes, RowBlock block) implements Call {}

  /**
   * Runs the first phase of a two-phase commit at one participant. The leader logs the command,
   * which locks the rows and ranges, and stores the writes without showing them. It then confirms
   * that the ranges which the transaction has scanned there have not changed. Answers with {@link
   * Reply.Done}.
   *
   * <p>After a conflict, a transaction may keep its row locks and try to commit again ({@code
   * Transaction.tryCommit}). Each such attempt has a new id, so that the partitions can abort the
   * attempt without ending the transaction. The command then has the id of the attempt, and {@code
   * owner} has the id of the transaction. Otherwise the two ids are equal.
   *
   * <p>{@code unchecked} protects foreign keys. For example, a transaction deletes a customer,
   * searches for the customer's orders, and finds none. Another commit then inserts an order, which
   * the deletion would leave without a parent. But that commit has checked that the customer
   * exists, and replicas note the times of such checks. So the leader refuses the deletion if the
   * customer may have been checked after the search.
   *
   * @param owner the transaction that holds the row locks
   * @param unchecked the parent rows that the commit removes, each with the time at which the
   *     transaction searched for its children. No other commit may have checked the row since that
   *     time
   * @param awaited before it prepares, the leader waits until its region's standbys have the
   *     versions up to this time, as in {@link AwaitStandbys}. MIN asks for no wait, and any other
   *     value needs {@code SHORT_COMMITS}
   */
  record Prepare(
      TransactionCommand.Prepare command,
      List<RangeRead> ranges,
      TransactionId owner,
      Map<StoredKey, HlcTimestamp> unchecked,
      HlcTimestamp awaited)
      implements Call {}

  /**
   * Keeps an unused table empty in one partition. The leader logs a {@linkplain
   * TransactionCommand.Prepare#hold hold}, which keeps all writers from the table until the log
   * freezes a later home version. The leader refuses if the partition stores a row of the table, or
   * even a deletion. Answers with a {@link Reply.Rows} that names the partition's slots.
   */
  record Hold(TransactionId id, int tableId, HomesVersion homes) implements Call {}

  /**
   * Logs an <b>intent</b> at a standby: a copy of the writes that a commit over regions makes in
   * one region. If that region is failed over, the standby can complete the writes from the intent.
   * Answers with {@link Reply.Done}.
   */
  record Intend(TransactionCommand.Intent command) implements Call {}

  /**
   * Waits until the standbys of the leader's region have all versions that the region has written
   * up to a time. A failover to the standbys can then no longer revert these versions. Answers with
   * {@link Reply.Done}, and is refused if a standby does not catch up in time.
   *
   * <p>Use this call before a step that relies on those versions. For example, a commit waits for
   * the versions that it has read in another region, so that no failover keeps the commit and
   * reverts what it has read. Recovery waits for a transaction's writes before it drops the
   * verdict. {@link AwaitHeirs} is the variant for sequences, and {@link AwaitSurvival} is the
   * variant for acknowledging a commit.
   */
  record AwaitStandbys(HlcTimestamp upTo) implements Call {}

  /**
   * Logs one of the five commands that can follow the prepares of a two-phase commit:
   *
   * <ul>
   *   <li>COMMIT stores the verdict at the primary or the deputy.
   *   <li>DECIDE tells a participant the outcome. The participant writes or drops its prepared
   *       rows.
   *   <li>FORGET removes the verdict and the intents, once no participant or heir can need them.
   *   <li>PROMISE stores a promise, as explained below.
   *   <li>RELEASE removes the promise, once the primary has ended the transaction.
   * </ul>
   *
   * <p>If the primary or the deputy stays silent, the other of the two can't decide alone, so
   * recovery asks the global directory to decide. Before that, the remaining partition logs a
   * <b>promise</b>. A deputy promises to ignore the transaction's COMMIT from then on, so that a
   * late COMMIT can't contradict an abort by the directory. At the primary, the promise only
   * records that the directory may have a decision, which must be removed later.
   *
   * <p>COMMIT and DECIDE answer with {@link Reply.Done} if the transaction has committed at this
   * partition, with {@link Reply.Aborted} if the partition has dropped its writes, and with {@link
   * Reply.Unknown} if the partition can't tell. PROMISE answers as {@link Inquire} does. FORGET and
   * RELEASE answer with {@code Done}.
   *
   * @param owner the transaction that holds the row locks, if the command has the id of an attempt
   *     (see {@link Prepare}). The leader releases the owner's locks only if the attempt commits,
   *     because the owner may otherwise try again
   */
  record Conclude(TransactionCommand command, Optional<TransactionId> owner) implements Call {
    /** Creates a call that releases only the locks held under the command's own id. */
    public Conclude(TransactionCommand command) {
      this(command, Optional.empty());
    }
  }

  /**
   * Logs COMMIT at the deputy, which then sends DECIDE to the other participants in its region.
   * That saves the coordinator a round trip between regions. Answers with {@link Reply.Decided} if
   * all these participants have written their rows. Otherwise the deputy answers only for itself,
   * as in {@link Conclude}. The call needs {@code SHORT_COMMITS}.
   */
  record Delegate(TransactionCommand.Commit command, TransactionId owner) implements Call {}

  /**
   * Draws values of a SQL sequence from the pool that the leader of the sequence's counter keeps in
   * memory. Answers with {@link Reply.Drawn}.
   */
  record Draw(StoredKey counter, ValuePool.Draw draw) implements Call {}

  /**
   * Waits as {@link AwaitStandbys} does, and then also for the other regions that could inherit
   * rows from the leader's region. It leaves out those of them that are away, or are still getting
   * a copy of all rows.
   *
   * <p>Sequences use this call. A failover can lose a counter's latest reservations, and the heir
   * must then skip all values that may have been handed out. So a counter may run only a bounded
   * distance ahead of every possible heir.
   */
  record AwaitHeirs(HlcTimestamp upTo) implements Call {}

  /**
   * Waits until no failover would lose a commit that is already applied. The coordinator uses this
   * call before it acknowledges a write to a table with {@code survive = 'region'}, unless the
   * standbys have intents for all the writes. The call needs {@code SURVIVAL}.
   *
   * <p>{@link AwaitStandbys} would not be enough. The region may have been failed over and have
   * returned since the commit. Its standbys then confirm any time, although the failover may have
   * reverted the commit. So after the same wait, the leader refuses if there was such a failover.
   *
   * @param upTo the time of the commit's last write
   * @param homeVersion the home version by which the commit was routed; only later failovers count
   */
  record AwaitSurvival(HlcTimestamp upTo, int homeVersion) implements Call {}

  /** Waits until a version that the partition has written meets a write concern. */
  record Replicate(StoredKey key, Version version, WriteConcern concern) implements Call {}

  /**
   * Asks the primary or the deputy how a transaction has ended. Answers with {@link Reply.Done} if
   * the partition has the verdict, and with {@link Reply.Waiting} while the transaction is prepared
   * there. A partition that keeps nothing of the transaction answers {@link Reply.Aborted}.
   *
   * <p>A deputy may keep nothing only because its PREPARE is delayed, and that PREPARE must not
   * succeed after the answer {@code Aborted}. The caller rules this out with {@code frozen}.
   *
   * @param frozen the leader refuses the call until its log has frozen this home version. From then
   *     on, the log refuses a delayed PREPARE that an older directory has routed. 0 demands no
   *     freeze
   */
  record Inquire(TransactionId id, int frozen) implements Call {}

  /**
   * Asks a coordinator whether its transaction is still open. Recovery asks before it aborts a
   * prepare, and the search for deadlocks asks which transactions this one waits for. Answers with
   * {@link Reply.Waiting} while the transaction is open, and otherwise with {@link Reply.Unknown}.
   */
  record Status(TransactionId id) implements Call {}
}
