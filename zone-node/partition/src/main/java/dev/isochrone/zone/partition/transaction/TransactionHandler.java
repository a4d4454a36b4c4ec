package dev.isochrone.zone.partition.transaction;

import static dev.isochrone.zone.store.record.LockKeyspace.FIRST_INTENT;
import static dev.isochrone.zone.store.record.LockKeyspace.PROMISE;
import static dev.isochrone.zone.store.record.LockKeyspace.VERDICT;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.CommandCodec;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.LossRefusal;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.partition.rows.RowApplier;
import dev.isochrone.zone.partition.rows.RowLocks;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.kv.ColumnFamily;
import dev.isochrone.zone.store.kv.StoreException;
import dev.isochrone.zone.store.record.Keyspaces;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Applies the commands of two-phase commit to one partition. Apply never waits: a command that
 * meets a lock is refused. Only the apply thread may use it.
 *
 * <p>One participant of a transaction is its <b>primary</b>, which commits first. In a commit over
 * several regions, a participant in another region, the <b>deputy</b>, commits next. The handler
 * keeps these records, each stored as its command with that command's time:
 *
 * <ul>
 *   <li>A <b>prepare</b> has locks, and writes that wait for the decision. A transaction may
 *       prepare in several numbered <b>parts</b>. A <b>hold</b> is a prepare without writes that
 *       locks a whole table.
 *   <li>A <b>verdict</b> at the primary or the deputy says that the transaction has committed. It
 *       stays until {@code forget}.
 *   <li>An <b>intent</b> is a standby's copy of the writes to another region, from which the
 *       standby can complete them after a failover. It stays until {@code forget}.
 *   <li>A <b>promise</b> says that the primary or the deputy has asked the directory to decide,
 *       because its partner is silent. A deputy then ignores a COMMIT. It stays until {@code
 *       release}.
 * </ul>
 *
 * <p>The result NOTED says that a command was taken, but has no time to report.
 */
public final class TransactionHandler {
  private static final CommandCodec CODEC = new CommandCodec(List.of(TransactionCommand.KINDS));

  public static final Refusal CLOCK_BEHIND =
      Refusal.later(
          RefusalCode.CLOCK_BEHIND,
          "a leader's clock is behind a time that the transaction has seen",
          Duration.ofMillis(50));

  private final StateView state;
  private final RowApplier rows;
  private final OpenTransactions open;

  /**
   * The rows that each prepare has read, by the prepare's time, so that writing them at the commit
   * needs no second read. A restart loses them, and they are read again.
   */
  private final Map<HlcTimestamp, PartitionRows.Lookup> keptRows = new HashMap<>();

  /** Fills {@code open} with the records of the store. */
  public TransactionHandler(
      StateView state, RowApplier rows, OpenTransactions open, PartitionStore store) {
    this.state = state;
    this.rows = rows;
    this.open = open;
    store
        .records(Keyspaces.LOCKS)
        .list(Bytes.EMPTY, Bytes.EMPTY, Integer.MAX_VALUE)
        .forEach(this::load);
  }

  /** Takes an intent, promise or verdict that a split or merge copies. */
  public void adopt(StoredRecord record) {
    rows.rows().put(record);
    load(record);
  }

  private void load(StoredRecord record) {
    try {
      ByteReader in = new ByteReader(record.body());
      HlcTimestamp at = in.hlc();
      Command command = CODEC.decode(in);
      switch (command) {
        case TransactionCommand.Prepare prepare ->
            open.add(new OpenTransactions.Prepared(prepare, at));
        case TransactionCommand.Intent intent -> open.add(intent);
        case TransactionCommand.Promise promise -> open.add(promise);
        default -> open.add(new OpenTransactions.Verdict((TransactionCommand.Commit) command, at));
      }
    } catch (FormatException e) {
      throw StoreException.damaged(ColumnFamily.LOCKS, e);
    }
  }

  ApplyResult prepare(TransactionCommand.Prepare prepare) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    PartitionRows.Lookup kept = rows.rows().keepingLookup(prepare.mutations().size());
    Optional<Refusal> refusal =
        state.lineage().loss().map(LossRefusal::of).or(() -> validate(prepare, kept));
    if (refusal.isPresent()) {
      return new ApplyResult.Refused(refusal.get());
    }
    store(prepare.id(), prepare.part(), prepare);
    open.add(new OpenTransactions.Prepared(prepare, state.commandAt()));
    if (!prepare.isHold()) {
      keptRows.put(state.commandAt(), kept);
    }
    return new ApplyResult.At(state.commandAt());
  }

  private Optional<Refusal> validate(
      TransactionCommand.Prepare prepare, PartitionRows.Lookup kept) {
    TransactionId id = prepare.id();
    if (open.verdict(id).isPresent()
        || open.prepares(id).stream().anyMatch(each -> each.command().part() == prepare.part())) {
      return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, "the part is prepared already"));
    }
    ApplyContext rules = ApplyContext.of(state);
    RowLocks others = mutation -> isAnyOther(id, open.blocking(mutation));
    return rows.validate(prepare.mutations(), kept, rules, state.commandAt(), others)
        .or(() ->
            prepare.ranges().stream().flatMap(range -> validate(id, range).stream()).findFirst());
  }

  /**
   * Checks that a range may be locked. It may not if this region is departing, if a directory from
   * before the last freeze has routed it, if another transaction has prepared a write in it, or if
   * the partition has given some of its slots away.
   *
   * <p>It does not check the range's rows, because apply never scans. The leader compares them once
   * the range is locked.
   */
  private Optional<Refusal> validate(TransactionId id, LockedRange range) {
    PartitionMetadata now = state.current();
    if (now.isDeparting()) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    } else if (range.homeVersion() < state.freeze().homeVersion()) {
      return Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
    }
    return isAnyOther(id, open.writing(range.keys()))
        ? Optional.of(RowLocks.LOCKED)
        : OwnSlots.check(now, range.keys());
  }

  private static boolean isAnyOther(TransactionId id, List<OpenTransactions.Prepared> prepares) {
    return !prepares.isEmpty() && prepares.stream().anyMatch(prepared -> !prepared.id().equals(id));
  }

  ApplyResult intend(TransactionCommand.Intent intent) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    Optional<Refusal> refusal =
        state.lineage().loss().map(LossRefusal::of).or(() -> validate(intent));
    if (refusal.isPresent()) {
      return new ApplyResult.Refused(refusal.get());
    } else if (!open.has(intent)) {
      store(intent.id(), FIRST_INTENT + intent.part(), intent);
      open.add(intent);
    }
    return new ApplyResult.At(state.commandAt());
  }

  /**
   * Refuses an intent that the cut of a failover could miss. A cut looks for intents only once,
   * after its freeze, and only in the partition that has their rows. So an intent that was routed
   * before the last freeze may come too late, and one with rows of other slots would be in the
   * wrong partition. A region that is departing takes no intents either.
   */
  private Optional<Refusal> validate(TransactionCommand.Intent intent) {
    if (state.current().isDeparting()) {
      return Optional.of(DepartureRefusals.HOME_MOVING);
    } else if (intent.deciders().homeVersion() < state.freeze().homeVersion()) {
      return Optional.of(HomeRefusals.ROUTED_BEFORE_FREEZE);
    }
    return intent.mutations().stream()
            .map(Mutation::key)
            .allMatch(state.identity().orElseThrow()::contains)
        ? Optional.empty()
        : Optional.of(OwnSlots.SPLITTING);
  }

  /**
   * Records that a transaction has committed, and writes its rows, unless this is a primary that
   * must first wait for its deputy. Returns the time of the verdict's command. Returns NOTED if the
   * transaction is not prepared and has no verdict, or if a deputy has a promise.
   *
   * <p>The primary must have exactly {@code commit.parts()} prepares; with fewer, an abort has
   * removed some. That number counts only the primary's prepares, so the deputy requires just one.
   *
   * <p>The command must be later than {@code commit.after()}, which at the primary is the latest
   * time of all prepares, and at the deputy the commit time.
   */
  ApplyResult commit(TransactionCommand.Commit commit) {
    Optional<OpenTransactions.Verdict> earlier = open.verdict(commit.id());
    if (earlier.isPresent()) {
      return new ApplyResult.At(earlier.get().at());
    }
    int parts = open.prepares(commit.id()).size();
    // A partition into which the deputy has merged gets the deputy's commands. It has answered
    // above if it has adopted the verdict. But it is not the deputy that the command names, and
    // must not commit in its place.
    boolean isDeputy =
        commit.deciders().deputy().equals(state.identity().map(PartitionIdentity::self));
    if (commit.isForDeputy() ? parts == 0 || !isDeputy : parts != commit.parts()) {
      return ApplyResult.Acknowledged.NOTED; // It was aborted, perhaps between two parts.
    } else if (commit.isForDeputy() && open.hasPromise(commit.id())) {
      return ApplyResult.Acknowledged.NOTED;
    } else if (!state.commandAt().isAfter(commit.after())) {
      return new ApplyResult.Refused(CLOCK_BEHIND);
    }
    OpenTransactions.Verdict verdict = new OpenTransactions.Verdict(commit, state.commandAt());
    // Without other participants, no partition will ask for the verdict.
    if (!commit.others().isEmpty()) {
      store(commit.id(), VERDICT, commit);
      open.add(verdict);
    }
    boolean awaitsDeputy = commit.deciders().deputy().isPresent() && !commit.isForDeputy();
    return awaitsDeputy
        ? new ApplyResult.At(verdict.at())
        : end(commit.id(), Optional.of(verdict.committedAt()));
  }

  /** Returns the time of the versions, or NOTED if the transaction is not prepared. */
  ApplyResult decide(TransactionCommand.Decide decide) {
    // A decision without a commit time is an abort. An abort for lack of a coordinator can arrive
    // after that coordinator's COMMIT, and the verdict then wins.
    boolean isOverruled = decide.committedAt().isEmpty() && open.verdict(decide.id()).isPresent();
    if (isOverruled || open.prepares(decide.id()).isEmpty()) {
      return ApplyResult.Acknowledged.NOTED;
    }
    // A commit is refused until this log's time has passed the commit time, because the next writer
    // of these rows must get a later time than this transaction.
    return decide.committedAt().filter(time -> !state.commandAt().isAfter(time)).isPresent()
        ? new ApplyResult.Refused(CLOCK_BEHIND)
        : end(decide.id(), decide.committedAt());
  }

  /** Ends the holds that are from an older home version than the log's last freeze. */
  public void endHolds() {
    for (OpenTransactions.Prepared each : open.prepares()) {
      if (each.command().isHold()
          && each.command().deciders().homeVersion() < state.freeze().homeVersion()) {
        remove(each.id(), each.command().part());
        open.remove(
            each.id(), new OpenTransactions.Decision(/* isCommitted= */ false, state.entryAt()));
      }
    }
  }

  /**
   * Stores a promise, unless the partition has one, or has written the transaction's rows: it then
   * has a verdict, and no prepares. A primary that waits for its deputy still has its prepares
   * beside the verdict, and so stores the promise.
   */
  ApplyResult promise(TransactionCommand.Promise promise) {
    if (state.identity().isEmpty()) {
      return ApplyResult.notInitialized();
    }
    TransactionId id = promise.id();
    boolean hasCommitted = open.verdict(id).isPresent() && open.prepares(id).isEmpty();
    if (!hasCommitted && !open.hasPromise(id)) {
      store(id, PROMISE, promise);
      open.add(promise);
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult release(TransactionCommand.Release release) {
    if (open.hasPromise(release.id())) {
      remove(release.id(), PROMISE);
      open.release(release.id());
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult forget(TransactionCommand.Forget forget) {
    open.verdict(forget.id()).ifPresent(any -> remove(forget.id(), VERDICT));
    open.intents(forget.id()).forEach(each -> remove(forget.id(), FIRST_INTENT + each.part()));
    open.forget(forget.id());
    return ApplyResult.Acknowledged.NOTED;
  }

  ApplyResult revert(TransactionCommand.Revert revert) {
    return state.identity().isEmpty()
        ? ApplyResult.notInitialized()
        : rows.revert(
            revert.rewrites(),
            revert.lost(),
            revert.receipts(),
            ApplyContext.of(state),
            state.commandAt());
  }

  /**
   * Removes a transaction's prepares and locks, and first writes their rows if it has committed.
   */
  private ApplyResult end(TransactionId id, Optional<HlcTimestamp> committedAt) {
    for (OpenTransactions.Prepared prepared : open.prepares(id)) {
      PartitionRows.Lookup kept =
          Objects.requireNonNullElseGet(keptRows.remove(prepared.at()), rows.rows()::lookup);
      committedAt.ifPresent(time ->
          rows.writeValidated(
              prepared.command().mutations(),
              kept,
              prepared.at(),
              id.committedAt(time),
              ApplyContext.of(state),
              state.commandAt()));
      remove(id, prepared.command().part());
    }
    open.remove(id, new OpenTransactions.Decision(committedAt.isPresent(), state.commandAt()));
    return new ApplyResult.At(state.commandAt());
  }

  /**
   * Stores a record of a transaction.
   *
   * @param number tells the transaction's records apart: a prepare's part, {@code FIRST_INTENT}
   *     plus an intent's part, {@code PROMISE} or {@code VERDICT}
   */
  private void store(TransactionId id, int number, Command command) {
    Bytes body = new ByteWriter().hlc(state.commandAt()).raw(command.encode()).toBytes();
    rows.rows().add(new StoredRecord(Keyspaces.LOCKS, Keyspaces.LOCKS.key(id, number), body));
  }

  private void remove(TransactionId id, int number) {
    rows.rows().put(StoredRecord.removed(Keyspaces.LOCKS, Keyspaces.LOCKS.key(id, number)));
  }
}
