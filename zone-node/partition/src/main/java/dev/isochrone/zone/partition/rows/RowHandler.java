package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.DepartureRefusals;
import dev.isochrone.zone.partition.LossRefusal;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.StateView;
import dev.isochrone.zone.partition.dedup.DedupResult;
import dev.isochrone.zone.partition.dedup.SessionTable;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.CursorMap;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.session.CachedResult;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies a partition's log commands that write rows: local writes, and the batches of changes from
 * other regions. It owns the cursors, which say how far this partition has applied the outbox of
 * each remote partition. A remote batch arrives as a <b>part</b>, which has only the rows of this
 * partition. If it has none, an <b>advance</b> just moves the cursor.
 *
 * <p>A client's session numbers its writes with sequences, so that a repeated write is applied at
 * most once. A <b>joint write</b> commits a transaction in several partitions that share a log,
 * with one entry. Each partition writes its <b>share</b> of the mutations. Only the apply thread
 * may use this class.
 */
public final class RowHandler {

  private static final Refusal SEQUENCE_USED =
      Refusal.of(RefusalCode.SEQUENCE_REUSED, "the session can't take this sequence");

  private final StateView state;
  private final RowApplier rows;
  private final SessionTable sessions;
  private CursorMap cursors = CursorMap.of(new TreeMap<>());

  public RowHandler(StateView state, RowApplier rows, SessionTable sessions) {
    this.state = state;
    this.rows = rows;
    this.sessions = sessions;
  }

  /** Continues from stored metadata, or from the result of a split or merge. */
  public void load(PartitionMetadata.Parts parts) {
    cursors = CursorMap.of(parts.cursors());
  }

  public SortedMap<OriginPartition, Cursor> cursors() {
    return cursors;
  }

  ApplyResult write(RowCommand.Write write) {
    return checkWritable(write.mutations().get(0).key())
        .orElseGet(() ->
            write.session().isPresent()
                ? writeInSession(write, write.session().get(), state.commandAt())
                : execute(write, state.commandAt()));
  }

  /** Refuses this partition's share of a joint write unless it could be written now. */
  public Optional<Refusal> validate(SessionSequence session, List<Mutation> share) {
    HlcTimestamp next = state.before().time().last().next();
    if (!sessions.isFresh(session, next)) {
      return Optional.of(SEQUENCE_USED);
    }
    ApplyContext rules = ApplyContext.of(state);
    return rows.validate(share, rows.rows().lookup(), rules, next, rows.locks());
  }

  /**
   * Applies this partition's share. It checks nothing, because the leader has validated the write
   * before logging it. The first partition also records the commit in the session.
   */
  ApplyResult joint(JointWrite write) {
    HlcTimestamp at = state.commandAt();
    int partition = state.identity().orElseThrow().self().partition();
    List<Mutation> share = write.mutations(partition);
    if (!share.isEmpty()) {
      ApplyContext rules = ApplyContext.of(state);
      rows.writeValidated(share, rows.rows().lookup(), at, write.id().committedAt(at), rules, at);
      if (partition == write.shares().firstKey()) {
        Version version = rules.versionAt(share.get(0), at);
        var result = new CachedResult.Written(WriteFingerprint.of(write.probe()), version);
        sessions.recordAdmitted(write.session(), result, state.entryAt());
      }
    }
    return new ApplyResult.At(at);
  }

  /** Writes a block of rows under one stamp. */
  ApplyResult bulk(RowCommand.Bulk bulk) {
    return checkWritable(bulk.block().firstKey())
        .orElseGet(() -> rows.bulk(bulk, ApplyContext.of(state), state.commandAt()));
  }

  /** Settles a conflict record: replays or drops its lost version. */
  ApplyResult settle(RowCommand.Settle settle) {
    return checkWritable(settle.id().key())
        .orElseGet(() -> rows.settle(settle, ApplyContext.of(state), state.commandAt()));
  }

  /**
   * Applies a part of a remote batch, and answers with the cursor of its sender. The batch covers
   * an interval of the sender's outbox. It may overlap what was applied before: {@code applyRemote}
   * gets the cursor, so that it can tell those changes. But it must not begin after the cursor,
   * because the changes in that gap would be missing for good.
   */
  ApplyResult remote(RowCommand.Remote remote) {
    ChangeBatch batch = remote.batch();
    OriginPartition origin = batch.source().origin();
    Cursor cursor = cursors.getOrDefault(origin, Cursor.NONE);
    // A departing region is sealed once the other regions have ended their links with it. Its
    // batches are refused from then on.
    Optional<Refusal> outdated =
        state.departures().isSealed(origin.origin())
            ? Optional.of(DepartureRefusals.SEALED)
            : checkPart(remote, cursor);
    if (outdated.isPresent()) {
      return new ApplyResult.Refused(outdated.get());
    }
    // After a gap nothing is applied, and the answer tells the sender where this partition is.
    if (!takesChangesOf(origin.origin()) || batch.interval().from() > cursor.sequence()) {
      return new ApplyResult.Received(cursor);
    }
    try {
      Optional<Refusal> refusal =
          rows.applyRemote(
              remote, cursor.sequence(), ApplyContext.of(state), state.before(), state.commandAt());
      if (refusal.isPresent()) {
        return new ApplyResult.Refused(refusal.get());
      }
    } catch (FormatException e) {
      return ApplyResult.refused(
          RefusalCode.INVALID_REQUEST, "invalid change from " + origin + ": " + e.problem());
    }
    SortedMap<OriginPartition, Cursor> next = new TreeMap<>(cursors);
    Cursor reached = OriginFrontier.advance(next, batch);
    cursors = CursorMap.of(next);
    return new ApplyResult.Received(reached);
  }

  /**
   * Moves the cursors, unless the command is outdated: the partition takes no changes of that
   * origin, the origin is sealed, or a merge has brought further slots, for which the batch may
   * have had rows. The answer is the same either way; the leader reads the result from the cursors.
   */
  ApplyResult advance(AdvanceCursors command) {
    if (takesChangesOf(command.origin())
        && !state.departures().isSealed(command.origin())
        && !hasTakenSlotsSince(command.layoutVersion())) {
      cursors = command.after(cursors, state.identity().orElseThrow().self().partition());
    }
    return ApplyResult.Acknowledged.NOTED;
  }

  /** Whether the partition is initialized, and the origin is another region. */
  private boolean takesChangesOf(Origin origin) {
    return state.identity().isPresent() && !state.identity().get().self().origin().equals(origin);
  }

  /**
   * Whether a merge of partitions may have brought this one further slots since this version of the
   * region's layout. A batch that was divided by that version leaves their rows out.
   */
  private boolean hasTakenSlotsSince(long layoutVersion) {
    return !state.split().merged().isEmpty()
        && layoutVersion < state.identity().orElseThrow().layoutVersion();
  }

  /**
   * Refuses a write if the partition has given the row away, has not begun, or has lost changes on
   * older disks. This comes before the check of the session. After a split, the child has the row,
   * and also answers the repeated writes of that row. So this partition must send a repeated write
   * there, and not answer it from its own sessions.
   */
  private Optional<ApplyResult> checkWritable(StoredKey row) {
    if (state.split().hasHappened() && !state.identity().orElseThrow().contains(row)) {
      return Optional.of(new ApplyResult.Refused(OwnSlots.SPLITTING));
    }
    return state.identity().isEmpty()
        ? Optional.of(ApplyResult.notInitialized())
        : state.lineage().loss().map(loss -> new ApplyResult.Refused(LossRefusal.of(loss)));
  }

  private ApplyResult execute(RowCommand.Write write, HlcTimestamp at) {
    return rows.write(write, ApplyContext.of(state), at);
  }

  private ApplyResult writeInSession(
      RowCommand.Write write, SessionSequence sequence, HlcTimestamp at) {
    long fingerprint = WriteFingerprint.of(write);
    DedupResult dedupResult = sessions.check(sequence, fingerprint, state.entryAt());
    if (dedupResult instanceof DedupResult.Refused refused) {
      return new ApplyResult.Refused(refused.refusal());
    } else if (dedupResult instanceof DedupResult.Duplicate duplicate) {
      return duplicateResult(write, duplicate.result());
    }
    ApplyResult result = execute(write, at);
    if (result instanceof ApplyResult.Written written) {
      sessions.recordResult(sequence, new CachedResult.Written(fingerprint, written.version()));
    } else if (result instanceof ApplyResult.Refused refused
        && refused.conditionRow().isPresent()) {
      int mutation = refused.conditionRow().get().mutationIndex();
      sessions.recordResult(sequence, new CachedResult.ConditionFailed(fingerprint, mutation));
    } // Other refusals are not cached: the client retries with the same sequence.
    return result;
  }

  private ApplyResult duplicateResult(RowCommand.Write write, CachedResult cached) {
    if (cached instanceof CachedResult.Written written) {
      return new ApplyResult.Written(written.version());
    } else if (cached instanceof CachedResult.ConditionFailed conditionFailed) {
      // A repeated write whose condition has failed is answered with the row. The write is
      // recognized by its fingerprint, and a caller can craft another write with the same one. Only
      // a write with a condition may see the row, so this write must have one at the failed
      // position.
      int failed = conditionFailed.mutation();
      return failed < write.mutations().size()
              && write.mutations().get(failed).condition() != Condition.None.NONE
          ? rows.conditionStillFailed(write, failed)
          : ApplyResult.refused(
              RefusalCode.SEQUENCE_REUSED, "the session used this sequence for another request");
    }
    throw new AssertionError(cached);
  }

  /**
   * Refuses a part of a batch if its sender has since merged into another partition. Also refuses a
   * part that was made before this partition took more slots, because it would move the cursor past
   * the changes of these slots.
   */
  private Optional<Refusal> checkPart(RowCommand.Remote part, Cursor cursor) {
    if (cursor.isMerged()) {
      return Optional.of(OwnSlots.SENDER_MERGED);
    }
    return hasTakenSlotsSince(part.layoutVersion())
        ? Optional.of(OwnSlots.SPLITTING)
        : Optional.empty();
  }
}
