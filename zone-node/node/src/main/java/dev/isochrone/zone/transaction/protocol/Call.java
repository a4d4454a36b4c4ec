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
 * A request to the leader of a partition, or to the coordinator of a transaction.
 *
 * <p>The comments use these words. A <b>fragment</b> is a part of a query's plan that runs at the
 * partitions, and a <b>piece</b> is a range of rows in one partition that it has yet to read. In a
 * two-phase commit, the <b>primary</b> is the participant that keeps the <b>verdict</b>, the record
 * that the transaction has committed. A commit over regions also has a <b>deputy</b>, a participant
 * in another region that keeps the verdict too, and leaves each region's writes with its standby as
 * an <b>intent</b>. A call that "needs" a name in capitals may be sent only once that format
 * feature is on.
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
   * The moment to read at. A transaction must see the writes that were acknowledged before it
   * began, and these can have later times than its moment. So the leader may read at a later
   * moment, and says so.
   */
  record Moment(HlcTimestamp at, Covers covers) {
    /** Which acknowledged writes from before the transaction the moment is known to cover. */
    public enum Covers {
      /**
       * None. The leader must confirm that it leads, and raise the moment to its log's last write.
       */
      NOTHING,
      /**
       * Like {@code NOTHING}, but the leader's lease suffices. It needs {@code LEASED_SNAPSHOTS}.
       */
      NOTHING_LEASED,
      /**
       * Those of this partition. Slots that the partition has got since, by a split or a merge,
       * bring writes that the moment may not cover. The leader raises the moment if that may have
       * happened.
       */
      PARTITION,
      /**
       * Those of the whole region, so splits, merges and new replicas don't raise the moment. It
       * needs {@code LOCK_MODES}.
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
   * leader's directory must have the same version, or the read could miss rows that have moved, or
   * see them twice
   * @param slots for a range by tuple (in the order of primary keys), the slots whose rows belong
   * to it. For a range in the stored order, all slots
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

  /** A range, with the digest of the keys and versions that a scan found there. */
  record RangeRead(Range range, Digest digest) {}

  /** Names a fragment, which nodes keep for its next pages. */
  record FragmentId(TransactionId transaction, int number) {}

  /**
   * What all calls of one fragment share.
   *
   * @param colocated the ids of the tables in which the fragment looks up rows
   * @param rowsMax an output may end after so many rows
   * @param copied empty if the fragment runs at the rows' home. Otherwise the homes whose local
   * copies it reads, on any replica; the moment {@code MAX} then reads their newest versions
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
   * Runs a fragment over the first rows of some pieces. Answers with {@link Reply.Computed}, or
   * with {@link Reply.Unknown} if the call lacks a fragment that the node does not have.
   */
  record Compute(
      Job job,
      Optional<Bytes> fragment,
      List<Piece> pieces,
      Moment moment,
      boolean needsDigests,
      Scope scope)
      implements Call {
    /** How much the node does. */
    public enum Scope {
      /** One page of its own partition. */
      PAGE,
      /** One page of several pieces of its region at once. */
      ROUND,
      /** Rounds until their merged output is large, or seconds have passed. */
      ROUNDS
    }

    public Compute withFragment(Optional<Bytes> other) {
      return new Compute(job, other, pieces, moment, needsDigests, scope);
    }
  }

  /** Stops the pages of a fragment on the leader's node, and lets it forget the fragment. */
  record Cancel(FragmentId id) implements Call {}

  /**
   * Reads rows without locks. Answers with {@link Reply.Rows}.
   *
   * @param lastPatch the last patch of these tables that the caller knows. A leader that knows a
   * later one refuses, because its rows may need newer definitions
   */
  record Get(List<StoredKey> keys, Moment moment, HlcTimestamp lastPatch) implements Call {}

  /**
   * Reads the first rows of a range. Answers with {@link Reply.Rows}. Another direction or size
   * than the default needs {@code ORDERED_READS}, as does a range by tuple.
   *
   * @param bytesMax the answer ends after the row that reaches this size
   */
  record Scan(Range range, int rowsMax, Moment moment, ScanDirection direction, int bytesMax)
      implements Call {
    public Scan(Range range, int rowsMax, Moment moment) {
      this(range, rowsMax, moment, ScanDirection.ASCENDING, TransactionLimits.ANSWER_BYTES_MAX);
    }
  }

  /**
   * Confirms that earlier reads would find the same at a later time. Answers with {@link
   * Reply.Done}.
   *
   * @param rows checks of the versions that were read
   */
  record Recheck(List<Mutation> rows, List<RangeRead> ranges, HlcTimestamp at) implements Call {}

  /**
   * Locks rows in this order, and reads their newest versions. Answers with {@link Reply.Locked},
   * or with {@link Reply.Waiting} and the holders; the next call keeps the place in the queue.
   *
   * @param patience how long to wait for a row before answering; zero skips the locked rows
   * @param skipsAbsent whether to skip the locked rows, too, if the row to wait for is not known to
   * exist
   * @param needsLeader whether the leader must confirm that it still leads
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
   * {@code Acquire} in the mode WRITE, for clusters without {@code LOCK_MODES}. Answers with {@link
   * Reply.Rows} or {@link Reply.Waiting}.
   */
  record Lock(TransactionId id, List<StoredKey> keys) implements Call {}

  /** Leaves a transaction at most these modes of some rows, and ends its waits for them. */
  record Weaken(TransactionId id, Map<StoredKey, RowLockMode> kept) implements Call {}

  /**
   * Asks a node for the locks that its transactions hold in some slots. A new leader sends it,
   * because row locks are only in memory. Answers with {@link Reply.Holdings}.
   *
   * @param after the last lock of the answer before
   */
  record Collect(Origin region, List<SlotRange> slots, Optional<Reply.Holding> after)
      implements Call {}

  /** Has a node run a whole query. Only SQL knows the request, and the {@link Reply.Output}. */
  record Query(Bytes request) implements Call {}

  /**
   * Tells a node that this transaction of another region has locks in its region, so that a new
   * leader there sends its {@code Collect} to the transaction's node too.
   */
  record Visit(TransactionId id) implements Call {}

  /**
   * Asks when a table was last written, for the holder of a table lock. The leader first waits for
   * the prepares that write the table. Answers with a {@link Reply.Rows} without rows, whose {@code
   * since} is that time. It needs {@code NAMED_LOCKS}.
   *
   * @param hasSkipped whether the lock was granted without the consent of a silent node, which may
   * still be writing the table. The leader then first learns to refuse that node's writes, and
   * waits until those in its queue are applied. It also answers with a time no earlier than the
   * arrival of its slots, as if that had been a write
   */
  record LastWrite(int tableId, boolean hasSkipped) implements Call {}

  /** Gives up the locks of a transaction on the leader's node. */
  record Unlock(TransactionId id) implements Call {}

  /**
   * Commits in one phase. Answers with {@link Reply.Done}.
   *
   * @param isRepeated whether an earlier attempt may have been applied
   * @param after the write gets a later time. Any other than MIN needs {@code WRITES_AFTER_READS}
   */
  record Write(TransactionId id, RowCommand.Write command, boolean isRepeated, HlcTimestamp after)
      implements Call {
    public Write repeated() {
      return new Write(id, command, /* isRepeated= */ true, after);
    }
  }

  /**
   * Commits with one entry in several partitions of a log. Answers with {@link Reply.Done}, or with
   * {@link Reply.Aborted} if it had no effect, and two phases may succeed. It is never repeated.
   *
   * @param after the write gets a later time
   */
  record Joint(TransactionId owner, JointWrite command, HlcTimestamp after) implements Call {}

  /**
   * Writes rows of a staged commit or load, past row locks. Answers with {@link Reply.Done}. After
   * a refusal, some may be written. It needs {@code STAGED_COMMITS}.
   *
   * @param homes the leader's directory must have the same
   */
  record Bulk(String commit, HomesVersion homes, RowBlock block) implements Call {}

  /**
   * Prepares a partition's share of a commit, and then confirms that the ranges which the
   * transaction has read there have not changed. Answers with {@link Reply.Done}.
   *
   * @param owner the transaction that holds the locks. The command has another id if the commit may
   * be repeated
   * @param unchecked the parent rows of foreign keys that the commit removes, each with the time at
   * which the transaction searched for its children. A commit that adds a child checks the parent.
   * The leader refuses if such a check may have come after the search, which then missed that child
   * @param awaited the leader first waits for this time as for {@link AwaitStandbys}. Any other
   * than MIN needs {@code SHORT_COMMITS}
   */
  record Prepare(
      TransactionCommand.Prepare command,
      List<RangeRead> ranges,
      TransactionId owner,
      Map<StoredKey, HlcTimestamp> unchecked,
      HlcTimestamp awaited)
      implements Call {}

  /**
   * Logs a {@linkplain TransactionCommand.Prepare#hold hold} on a table of which the partition
   * stores nothing, not even a deletion. A hold keeps all writers from the table until the log
   * freezes a later home version. Answers with a {@link Reply.Rows} that names the partition's
   * slots.
   */
  record Hold(TransactionId id, int tableId, HomesVersion homes) implements Call {}

  /** Logs an intent at a standby. Answers with {@link Reply.Done}. */
  record Intend(TransactionCommand.Intent command) implements Call {}

  /**
   * Waits until no failover to the standbys of the leader's region would revert its versions up to
   * a time.
   */
  record AwaitStandbys(HlcTimestamp upTo) implements Call {}

  /**
   * Logs a later step of a two-phase commit: COMMIT stores the verdict, DECIDE ends a participant's
   * prepares, FORGET removes the verdict and the intents, and RELEASE removes a promise. Answers
   * with {@link Reply.Done} if the partition has the transaction's writes, {@link Reply.Aborted} if
   * it has dropped them, and else with {@link Reply.Unknown}.
   *
   * <p>It also logs a PROMISE, and then answers as {@link Inquire} does. The primary or the deputy
   * logs a promise before it asks the global directory to decide a transaction, because its partner
   * is silent.
   *
   * @param owner its locks on this node end if the transaction commits
   */
  record Conclude(TransactionCommand command, Optional<TransactionId> owner) implements Call {
    /** Ends only the locks under the id of the command. */
    public Conclude(TransactionCommand command) {
      this(command, Optional.empty());
    }
  }

  /**
   * Logs the deputy's COMMIT, and then the DECIDE of the other participants in its region. Answers
   * with {@link Reply.Decided}, or else as {@link Conclude} does. It needs {@code SHORT_COMMITS}.
   */
  record Delegate(TransactionCommand.Commit command, TransactionId owner) implements Call {}

  /** Draws from the pool of a sequence's counter. Answers with {@link Reply.Drawn}. */
  record Draw(StoredKey counter, ValuePool.Draw draw) implements Call {}

  /** Like {@link AwaitStandbys}, and also for the other possible heirs that are within reach. */
  record AwaitHeirs(HlcTimestamp upTo) implements Call {}

  /**
   * Like {@link AwaitStandbys}, for a commit that was routed by this home version. It is refused if
   * the region has been failed over since. It needs {@code SURVIVAL}.
   */
  record AwaitSurvival(HlcTimestamp upTo, int homeVersion) implements Call {}

  /** Waits until a version that the partition has written meets a write concern. */
  record Replicate(StoredKey key, Version version, WriteConcern concern) implements Call {}

  /**
   * Asks the primary or the deputy for the verdict. Answers with {@link Reply.Done}, {@link
   * Reply.Aborted}, or {@link Reply.Waiting} while the transaction is prepared. A partition that
   * keeps nothing of the transaction answers {@code Aborted}.
   *
   * @param frozen the log must have frozen this home version, so that no PREPARE can follow the
   * answer: the log then refuses a delayed one, which an older directory has routed. 0 demands no
   * freeze
   */
  record Inquire(TransactionId id, int frozen) implements Call {}

  /**
   * Asks the coordinator. Answers with {@link Reply.Waiting} while the transaction is open, and
   * else with {@link Reply.Unknown}.
   */
  record Status(TransactionId id) implements Call {}
}
