package dev.isochrone.zone.partition.rows;

import com.google.common.collect.Lists;
import dev.isochrone.conflict.HomedVersionOrder;
import dev.isochrone.conflict.NewVersion;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.Freeze;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Turns writes, commits and replicated batches into new versions of rows and conflict records. Only
 * the apply thread may use it.
 *
 * <p>Most methods check their rows one by one, collect the effects in a {@link RowChangeSet}, and
 * apply that set at the end. So a refused command changes nothing, unless its method says
 * otherwise. {@link NewRows} is a faster path for a <b>block</b>: many rows of one table with
 * ascending keys, of which none has a version yet. A command is divided into parts, and a part that
 * is no such block goes row by row.
 *
 * <p>A table whose rule has a policy is multi-master, and {@code MultiMasterRows} handles its rows.
 * The other rows have one home region.
 *
 * <p>A <b>rewrite</b> here is a new version that repeats earlier content. After a failover, the
 * heir writes one so that this content wins over a late write of the failed region.
 */
public record RowApplier(
    PartitionRows rows, OutboxAppender outbox, RowLocks locks, RowEvents events) {
  private static final Refusal MORE_LATE_CHANGES =
      Refusal.later(
          RefusalCode.OVERLOADED,
          "the late changes of the batch need another log entry; send it again",
          Duration.ZERO);

  /** Applies the whole write under one stamp, or none of it. */
  ApplyResult write(RowCommand.Write write, ApplyContext rules, HlcTimestamp at) {
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    List<Mutation> mutations = write.mutations();
    NewRows newRows = new NewRows(changes::areNew, rules);
    int end = 0;
    for (List<Mutation> part : NewRows.divide(mutations, Mutation::key)) {
      end += part.size();
      Optional<List<KeyedRow>> block = newRows.ofPuts(part, RowVersion.CauseOf.WRITE, at, locks);
      block.ifPresent(changes::putLocalBlock);
      for (int i = end - part.size(); block.isEmpty() && i < end; i++) {
        Optional<ApplyResult.Refused> refused =
            addMutation(changes, write, i, rules, at, mutations.get(i).cause());
        if (refused.isPresent()) {
          return refused.get();
        }
      }
    }
    mutations.forEach(mutation -> events.onCommit(mutation, at));
    // Notes the time of the table's last write, which the holders of table locks ask for. Only a
    // write with a session counts for that.
    if (write.session().isPresent()) { // A transaction has one, and expiry has none.
      events.onWrites(mutations, at);
    }
    changes.apply();
    return new ApplyResult.Written(rules.versionAt(mutations.get(0), at));
  }

  /**
   * Writes the rows of a bulk command under one stamp, up to the first row that is refused. The
   * earlier rows stay written, and the sender repeats the whole command. A table is hidden while no
   * reader can see it yet.
   */
  ApplyResult bulk(RowCommand.Bulk bulk, ApplyContext rules, HlcTimestamp at) {
    if (rules.forRow(bulk.block().firstKey()).flatMap(ActiveRule::policy).isPresent()) {
      return fillMultiMaster(bulk.block(), rules, at);
    }
    List<Mutation> block = Lists.newArrayList(bulk.block());
    // No reader needs the history of a hidden table, but the cut of a failover does. So the history
    // is left out only in a cluster without other regions. The floor then rises, so that no read of
    // the past trusts the missing history.
    boolean hasPeers = rules.hasPeers();
    boolean keepsHistory = hasPeers || !bulk.isHidden();
    if (!keepsHistory) {
      rows.history().raiseFloor(block.get(0).key().tableId(), at);
    }
    Optional<List<KeyedRow>> fresh =
        bulk.isHidden()
            ? new NewRows(rows::areNew, rules).ofPuts(block, bulk.cause(), at, locks)
            : Optional.empty();
    if (fresh.isPresent()) {
      if (hasPeers) {
        rows.history().appendNew(fresh.get());
        fresh.get().forEach(each -> send(each.key(), each.row()));
      }
      rows.append(fresh.get(), RowObserver.Cause.WRITE);
      return new ApplyResult.At(at);
    }
    Version version = rules.versionAt(block.get(0), at);
    for (Mutation mutation : block) {
      StoredKey key = mutation.key();
      Optional<StoredRow> newest = rows.newest(key);
      Optional<Refusal> refusal = checkWritable(mutation, version, newest, rules, locks);
      if (refusal.isPresent()) {
        return new ApplyResult.Refused(refusal.get());
      }
      StoredRow row = newRow(mutation, version, bulk.cause(), newest, rules);
      if (keepsHistory) {
        rows.history().append(key, newest, row);
      }
      rows.replace(key, row, newest, RowObserver.Cause.WRITE);
      if (hasPeers) {
        send(key, row);
      }
    }
    return new ApplyResult.At(at);
  }

  private void send(StoredKey key, StoredRow row) {
    outbox.append(sequence -> new Change(sequence, key, row.record()));
  }

  /**
   * Writes a block into a multi-master table. It skips the rows that exist, so that a repeated
   * block adds nothing to their counters.
   */
  private ApplyResult fillMultiMaster(RowBlock block, ApplyContext rules, HlcTimestamp at) {
    for (Mutation row : block) {
      if (rows.newest(row.key()).isEmpty()
          && write(new RowCommand.Write(Optional.empty(), List.of(row)), rules, at)
              instanceof ApplyResult.Refused refused) {
        return refused;
      }
    }
    return new ApplyResult.At(at);
  }

  /**
   * Carries out an operator's decision on a version that a conflict record has kept: writes that
   * version again (a replay) or drops it, and notes that in the record. Has no effect if that was
   * done, or the record is unknown.
   */
  ApplyResult settle(RowCommand.Settle settle, ApplyContext rules, HlcTimestamp at) {
    Settlement settlement = settle.settlement();
    Optional<ConflictRecord> found =
        rows.conflict(settle.id())
            .filter(conflict -> conflict.isDecided() && conflict.state() != settlement.state());
    if (found.isEmpty()) {
      return ApplyResult.Acknowledged.NOTED;
    }
    ConflictRecord conflict = found.get();
    // If a transaction has replayed the version already, the row stays as it is, as for DROP.
    Settlement ofRow = settle.isWritten() ? Settlement.DROP : settlement;
    Mutation replay = SettlementRules.replay(conflict, settle.routedBy());
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    Optional<ApplyResult.Refused> refused =
        rules
            .checkRouting(replay)
            .or(() -> SettlementRules.check(conflict, ofRow, rows.newest(conflict.key())))
            .map(ApplyResult.Refused::new);
    if (refused.isEmpty() && ofRow != Settlement.DROP) {
      RowVersion.CauseOf cause = RepeatedVersions.replayOf(conflict.loser().version());
      refused =
          addMutation(
              changes,
              new RowCommand.Write(Optional.empty(), List.of(replay)),
              0,
              rules,
              at,
              cause);
    }
    if (refused.isPresent()) {
      return refused.get();
    }
    changes.shareConflict(conflict.in(settlement.state()));
    changes.apply();
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Checks one mutation of a write, and adds its new version to the change set. Returns the refusal
   * if the mutation may not be applied, or its condition fails.
   */
  private Optional<ApplyResult.Refused> addMutation(
      RowChangeSet changes,
      RowCommand.Write write,
      int mutationIndex,
      ApplyContext rules,
      HlcTimestamp at,
      RowVersion.CauseOf cause) {
    Mutation mutation = write.mutations().get(mutationIndex);
    StoredKey key = mutation.key();
    Version version = rules.versionAt(mutation, at);
    // Each mutation has its own row, so no earlier one changed it.
    Optional<StoredRow> newest = rows.newest(key);
    Optional<Refusal> refusal = checkWritable(mutation, version, newest, rules, locks);
    if (refusal.isPresent()) {
      return Optional.of(new ApplyResult.Refused(refusal.get()));
    }
    if (!isMet(mutation, newest)) {
      return Optional.of(conditionFailed(write, mutationIndex, newest));
    }
    ActiveRule rule = rules.forRow(key).orElseThrow();
    if (mutation.isCheck()) {
      return Optional.empty();
    } else if (rule.policy().isEmpty()) {
      changes.putLocalVersion(key, newRow(mutation, version, cause, newest, rules), newest);
      return Optional.empty();
    }
    NewVersion newVersion =
        new NewVersion(
            version.stamp(),
            mutation.document(),
            mutation.writtenBy(),
            mutation.context(),
            mutation.cause());
    return rules
        .multiMaster()
        .write(changes, rule, key, newVersion, newest)
        .map(ApplyResult.Refused::new);
  }

  private static Optional<Refusal> checkWritable(
      Mutation mutation,
      Version version,
      Optional<StoredRow> newest,
      ApplyContext rules,
      RowLocks locks) {
    Optional<Refusal> misrouted = rules.checkRouting(mutation);
    if (misrouted.isPresent()) {
      return misrouted;
    } else if (newest.isPresent() && newest.get().version().compareTo(version) >= 0) {
      return Optional.of(newerVersionRefusal(newest.get().version(), version));
    }
    return locks.blocks(mutation) ? Optional.of(RowLocks.LOCKED) : Optional.empty();
  }

  /**
   * Refuses the mutations of a transaction unless a write of them would succeed now. Changes
   * nothing.
   *
   * @param others the locks of other transactions
   */
  public Optional<Refusal> validate(
      List<Mutation> mutations,
      PartitionRows.Lookup stored,
      ApplyContext rules,
      HlcTimestamp at,
      RowLocks others) {
    for (int i = 0; i < mutations.size(); i++) {
      Mutation mutation = mutations.get(i);
      Optional<StoredRow> newest = stored.newest(mutation.key(), i);
      Optional<Refusal> refusal =
          checkWritable(mutation, rules.versionAt(mutation, at), newest, rules, others);
      if (refusal.isPresent()) {
        return refusal;
      } else if (!isMet(mutation, newest)) {
        return Optional.of(
            Refusal.of(RefusalCode.CONDITION_FAILED, "the row is not the expected version"));
      }
    }
    return Optional.empty();
  }

  /**
   * Writes the rows of mutations that were validated and locked. It skips those that only check a
   * row, and those of tables that were dropped since.
   *
   * <p>Locks don't stop changes from other regions, so a row can have got a version since the
   * validation. If that is an heir's version with a greater home epoch, the write loses, and gets a
   * conflict record. If a restore has brought the row as it was after this very write, the write is
   * dropped.
   */
  public void writeValidated(
      List<Mutation> mutations,
      PartitionRows.Lookup stored,
      HlcTimestamp validatedAt,
      RowVersion.CauseOf cause,
      ApplyContext rules,
      HlcTimestamp at) {
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    NewRows newRows = new NewRows(changes::areNew, rules);
    events.onWrites(mutations, at);
    int end = 0;
    for (List<Mutation> part : NewRows.divide(mutations, Mutation::key)) {
      end += part.size();
      Optional<List<KeyedRow>> block = newRows.ofPuts(part, cause, at, any -> false);
      block.ifPresent(changes::putLocalBlock);
      for (int i = end - part.size(); block.isEmpty() && i < end; i++) {
        Mutation mutation = mutations.get(i);
        events.onCommit(mutation, at);
        if (!mutation.isCheck() && !rules.forRow(mutation.key()).orElseThrow().isDropped()) {
          Optional<StoredRow> newest = stored.newest(mutation.key(), i);
          StoredRow row = newRow(mutation, rules.versionAt(mutation, at), cause, newest, rules);
          addValidated(
              changes, mutation.key(), row, newest, rules.versionAt(mutation, validatedAt));
        }
      }
    }
    changes.apply();
  }

  /**
   * Adds one write of {@code writeValidated}. If the row has a version of a greater home epoch, the
   * write has lost to an heir. It then gets a conflict record, unless the heir's version is from
   * this same commit, which the heir has completed.
   *
   * <p>Otherwise it is written, provided that the row has not changed since its validation. The row
   * was locked, so a change can only be a restored version of this write, and nothing is added
   * then.
   *
   * @param validated the version that the write would have had at the time of its validation
   */
  private static void addValidated(
      RowChangeSet changes,
      StoredKey key,
      StoredRow row,
      Optional<StoredRow> newest,
      Version validated) {
    if (newest.isPresent() && newest.get().homeEpoch() > row.homeEpoch()) {
      RowVersion late = RepeatedVersions.decode(key, row);
      if (!RepeatedVersions.isSameCommit(late, RepeatedVersions.decode(key, newest.get()))) {
        changes.shareConflict(
            ConflictRecord.late(key, late, newest.get().version(), row.stampedAt()));
      }
    } else if (newest.isEmpty() || isUnchanged(key, newest.get(), validated)) {
      changes.putLocalVersion(key, row, newest);
    }
  }

  /**
   * Applies an heir's repairs of rows after a failover; all or none.
   *
   * @param lost the versions that the rewrites take back, which get conflict records
   * @param receipts mark the writes that the rewrites complete; see {@link CompletedWrites}
   */
  public ApplyResult revert(
      List<Rewrite> rewrites,
      List<KeyedRow> lost,
      List<KeyedRow> receipts,
      ApplyContext rules,
      HlcTimestamp at) {
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    for (Rewrite rewrite : rewrites) {
      RowCommand.Write write = new RowCommand.Write(Optional.empty(), List.of(rewrite.mutation()));
      Optional<ApplyResult.Refused> refused =
          addMutation(changes, write, 0, rules, at, rewrite.cause());
      if (refused.isPresent()) {
        return new ApplyResult.Refused(refused.get().refusal());
      }
    }
    if (!addRecords(changes, lost, ConflictRecord.State.RECORDED, rules, at)
        || !addRecords(changes, receipts, ConflictRecord.State.WITHDRAWN, rules, at)) {
      return new ApplyResult.Refused(OwnSlots.SPLITTING);
    }
    changes.apply();
    return new ApplyResult.At(at);
  }

  /**
   * Adds a conflict record in this state for each version that needs one and has none. Returns
   * false if a version's row is not in this partition, or has no newer version.
   */
  private static boolean addRecords(
      RowChangeSet changes,
      List<KeyedRow> versions,
      ConflictRecord.State state,
      ApplyContext rules,
      HlcTimestamp at) {
    for (KeyedRow each : versions) {
      RowVersion loser = RepeatedVersions.decode(each.key(), each.row());
      Optional<Version> winner =
          changes
              .newest(each.key())
              .map(StoredRow::version)
              .filter(newest -> newest.compareTo(loser.version()) > 0);
      if (winner.isEmpty() || !rules.identity().contains(each.key())) {
        return false;
      } else if (RepeatedVersions.canFailoverLose(loser)
          && changes.conflict(new ConflictId(each.key(), loser.version().stamp())).isEmpty()) {
        changes.shareConflict(ConflictRecord.late(each.key(), loser, winner.get(), at).in(state));
      }
    }
    return true;
  }

  /**
   * Whether the row still has the content that it had before the version {@code since}. A rewrite
   * does not count as a change: an heir writes the same content again when a late change arrives.
   */
  private static boolean isUnchanged(StoredKey key, StoredRow newest, Version since) {
    return newest.version().compareTo(since) < 0
        || RepeatedVersions.isRewrite(RepeatedVersions.decode(key, newest));
  }

  private static Refusal newerVersionRefusal(Version newest, Version version) {
    return newest.homeEpoch() > version.homeEpoch()
        ? Refusal.of(
            RefusalCode.RULE_CHANGED, "the row already has a version of a newer home epoch")
        : Refusal.of(RefusalCode.WROTE_TOO_LATE, "the row already has a newer version");
  }

  /** The refusal for the retry of a write whose condition failed, with the row as it is now. */
  ApplyResult.Refused conditionStillFailed(RowCommand.Write write, int mutation) {
    return conditionFailed(write, mutation, rows.newest(write.mutations().get(mutation).key()));
  }

  /**
   * Applies the changes of a batch from another region with sequences above {@code after}, or none
   * of them. The leader has logged the batch with its candidates: the changes that may be late
   * writes of a failed region. Late changes are recorded first, and stay so if the batch is
   * refused.
   *
   * @param before the state before the entry
   * @return the reason if nothing was applied: a table has no rule here yet, a row belongs to
   *     another partition, or a change contradicts the stored version. The batch is also refused if
   *     the leader chose the candidates at an unsuitable home version, or if they are too many for
   *     one entry
   * @throws FormatException if a record is damaged; nothing was applied
   */
  Optional<Refusal> applyRemote(
      RowCommand.Remote remote,
      long after,
      ApplyContext rules,
      PartitionMetadata before,
      HlcTimestamp at)
      throws FormatException {
    List<Change> arrived =
        remote.batch().changes().stream().filter(change -> change.sequence() > after).toList();
    Optional<Refusal> outdated = remote.late().check(rules.freeze());
    if (arrived.isEmpty() || outdated.isPresent()) {
      return arrived.isEmpty() ? Optional.empty() : outdated;
    } else if (remote.late().candidates().isEmpty()) {
      return applyChanges(remote.batch(), arrived, rules, before, at);
    }
    RowChangeSet late = new RowChangeSet(rows, outbox, rules.hasPeers());
    Optional<List<Change>> others = new LateRows(late, rules, before, at).add(remote, arrived);
    late.apply();
    return others.isPresent()
        ? applyChanges(remote.batch(), others.get(), rules, before, at)
        : Optional.of(MORE_LATE_CHANGES);
  }

  private Optional<Refusal> applyChanges(
      ChangeBatch batch,
      List<Change> arrived,
      ApplyContext rules,
      PartitionMetadata before,
      HlcTimestamp at)
      throws FormatException {
    Origin sender = batch.source().origin().origin();
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    boolean isPartOfCopy = batch.interval().isPartOfCopy();
    // A copy of all rows brings only the newest versions, so it ends this replica's history of
    // their table. A multi-master table's history is that of this region's own copy, and stays true
    // when a later copy arrives. So for such a table only the first copy counts as one: the sender
    // has a lower origin, so it was there before this region joined, and nothing of it has arrived
    // yet.
    boolean isFirstCopy =
        isPartOfCopy
            && sender.compareTo(rules.identity().self().origin()) < 0
            && OriginFrontier.of(before, sender).frontier().equals(HlcTimestamp.MIN);
    NewRows newRows = new NewRows(changes::areNew, rules);
    for (List<Change> part : NewRows.divide(arrived, Change::key)) {
      Optional<List<KeyedRow>> block = newRows.ofChanges(part);
      for (Change change : part) {
        boolean isCopied =
            (isPartOfCopy && isMultiMaster(change, rules)) ? isFirstCopy : isPartOfCopy;
        noteSkippedVersions(changes, rules, change, block.isPresent(), isCopied, at);
        Optional<Refusal> refusal =
            block.isPresent()
                ? Optional.empty()
                : addRemoteChange(changes, sender, batch.freeze(), change, rules, at);
        if (refusal.isPresent()) {
          return refusal;
        }
      }
      block.ifPresent(changes::putRemoteBlock);
    }
    changes.apply();
    return Optional.empty();
  }

  /**
   * Ends the history of a table at a copied row, if this replica may lack earlier versions of that
   * row. Reads of the past would otherwise be wrong. A row is copied if its change has the kind
   * {@code COPY}, or is an ordinary one within a copy of all rows.
   *
   * <p>A copy brings only a row's newest version. If this replica lacked that version ({@code
   * isNews}), it may lack earlier ones too. A region that is new to a relocated row can have got
   * the newest version as a change, but none before it. So for a row with a home, the history ends
   * at the copied version if that is news, or if the table was relocated.
   *
   * <p>The history of a multi-master table is that of this region's copy. It only must not show the
   * time when that copy was incomplete. So it ends now in two cases: a copy of all rows brings
   * news, or a single copy brings a missing row of a relocated table.
   *
   * <p>A version that a survivor relays for a lost region ({@code isRelayed}) ends no history. Some
   * partition of each survivor is behind after such a loss, so that would end all feeds.
   */
  private static void noteSkippedVersions(
      RowChangeSet changes,
      ApplyContext rules,
      Change change,
      boolean isNewRow,
      boolean isPartOfCopy,
      HlcTimestamp at)
      throws FormatException {
    if (change.kind() != Change.Kind.COPY && !(isPartOfCopy && change.kind() == Change.Kind.ROW)) {
      return;
    }
    StoredKey key = change.key();
    Optional<StoredRow> stored = isNewRow ? Optional.empty() : changes.newest(key);
    boolean isNews = stored.filter(row -> row.record().equals(change.record())).isEmpty();
    Origin writer = change.subject().version().origin();
    boolean isRelayed =
        !isPartOfCopy
            && rules.departures().wasLost(writer)
            && !rules.departures().isRemoved(writer);
    if (isMultiMaster(change, rules)) {
      if (isPartOfCopy ? isNews : !isRelayed && stored.isEmpty() && rules.isRelocated(key)) {
        changes.skipHistory(key, at);
      }
    } else if (!isRelayed && (isNews || rules.isRelocated(key))) {
      changes.skipHistory(key, change.subject().latest());
    }
  }

  private static boolean isMultiMaster(Change change, ApplyContext rules) {
    return rules.forRow(change.key()).flatMap(ActiveRule::policy).isPresent();
  }

  /**
   * Recovers from older disks: merges copies of rows and conflict records from another region as if
   * a link had brought them; all or none.
   *
   * @param lost the span of time whose log entries the disks lack
   */
  public ApplyResult restore(
      List<Change> copies, Lineage.Skipped lost, ApplyContext rules, HlcTimestamp at) {
    Origin self = rules.identity().self().origin();
    RowChangeSet changes = new RowChangeSet(rows, outbox, rules.hasPeers());
    try {
      for (Change copy : copies) {
        if (rules.identity().contains(copy.key())) {
          noteSkippedVersions(
              changes, rules, copy, /* isNewRow= */ false, /* isPartOfCopy= */ true, at);
          findLosers(changes, copy, lost, rules, at).stream()
              .filter(conflict -> changes.conflict(conflict.id()).isEmpty())
              .forEach(changes::shareConflict);
          Optional<Refusal> refusal = addRemoteChange(changes, self, Freeze.NONE, copy, rules, at);
          if (refusal.isPresent()) {
            return new ApplyResult.Refused(refusal.get());
          }
        }
      }
    } catch (FormatException e) {
      return new ApplyResult.Refused(
          Refusal.of(RefusalCode.INVALID_REQUEST, "invalid copy of a row: " + e.problem()));
    }
    changes.apply();
    return ApplyResult.Acknowledged.NOTED;
  }

  /**
   * Returns the conflict records that a restored copy causes. A partition with older disks takes
   * writes if it reaches no peer. Such a write and the lost version of its row did not know of each
   * other, so one of the two has lost.
   */
  private List<ConflictRecord> findLosers(
      RowChangeSet changes, Change copy, Lineage.Skipped lost, ApplyContext rules, HlcTimestamp at)
      throws FormatException {
    Optional<ActiveRule> rule = rules.forRow(copy.key());
    if (rule.isEmpty() || copy.kind() != Change.Kind.COPY) {
      return List.of();
    }
    return rule.get().policy().isPresent()
        ? rules.multiMaster().findLosers(changes, rule.get(), copy, lost)
        : findRival(changes, copy, lost, rules, at).stream().toList();
  }

  /**
   * Does the work of {@code findLosers} for a row with a home. There is a conflict only if the
   * row's newest version is this region's own, and was written after the start on older disks: the
   * lost span {@code precedes} its time.
   *
   * <p>That write loses against a greater returned version. A lesser returned version loses if it
   * is from the lost span, because the write has replaced it without knowing it. One from before
   * that span was on the disks, and is no conflict.
   */
  private static Optional<ConflictRecord> findRival(
      RowChangeSet changes, Change copy, Lineage.Skipped lost, ApplyContext rules, HlcTimestamp at)
      throws FormatException {
    StoredKey key = copy.key();
    Origin self = rules.identity().self().origin();
    Optional<StoredRow> written =
        changes
            .newest(key)
            .filter(row -> row.version().stamp().origin().equals(self))
            .filter(row -> lost.precedes(row.version().stamp().at()));
    if (written.isEmpty()) {
      return Optional.empty();
    }
    RowVersion own = RepeatedVersions.decode(key, written.get());
    RowVersion returned = RecordCodec.decode(key, copy.record());
    if (returned.version().compareTo(own.version()) > 0) {
      return Optional.of(ConflictRecord.late(key, own, returned.version(), at));
    }
    return lost.contains(returned.version().stamp().at())
        ? Optional.of(ConflictRecord.late(key, returned, own.version(), at))
        : Optional.empty();
  }

  /**
   * Adds one change from another region to the change set, or returns why it can't be applied. It
   * ignores a change of a detached table: a dropped table whose rows apply no longer touches.
   *
   * @param named the freeze that the change's batch names
   */
  private Optional<Refusal> addRemoteChange(
      RowChangeSet changes,
      Origin sender,
      Freeze named,
      Change change,
      ApplyContext rules,
      HlcTimestamp at)
      throws FormatException {
    Optional<ActiveRule> rule = rules.forRow(change.key());
    if (rule.isEmpty()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_READY,
              "table " + change.key().tableId() + " has no rule in this region yet"));
    }
    if (!rules.identity().contains(change.key())) {
      return invalid("the change is for a row of another partition");
    } else if (rule.get().isDetached()) {
      return Optional.empty();
    }
    return rule.get().policy().isPresent()
        ? rules.multiMaster().mergeRemote(changes, rule.get(), sender, change)
        : addHomedChange(changes, sender, named, change, rules, at);
  }

  /**
   * Adds another region's change of a row with a home. The greater version becomes the row, and a
   * lesser one only goes into the history. If the two versions show that a failover, a restored
   * directory or older disks have lost one of them, that one gets a conflict record. The only
   * conflict records that such rows accept from other regions are those of late writes.
   */
  private static Optional<Refusal> addHomedChange(
      RowChangeSet changes,
      Origin sender,
      Freeze named,
      Change change,
      ApplyContext rules,
      HlcTimestamp at)
      throws FormatException {
    if (change.kind() == Change.Kind.CONFLICT_COPY) {
      ConflictRecord conflict = ConflictCodec.decode(change.key(), change.record());
      if (conflict.arrivedLate().isPresent()) {
        changes.putConflict(conflict);
        noteLateVersion(changes, conflict, rules, conflict.arrivedLate().get());
        return Optional.empty();
      }
    }
    if (change.kind() != Change.Kind.ROW && change.kind() != Change.Kind.COPY) {
      return invalid("a conflict record for a row with a home region");
    }
    StoredKey key = change.key();
    Version version = RecordCodec.decode(key, change.record()).version();
    Optional<StoredRow> newest = changes.newest(key);
    HomedVersionOrder.Comparison comparison =
        HomedVersionOrder.compare(newest.map(StoredRow::version), version);
    StoredRow arrived = new StoredRow(version, change.record());
    // Three events can lose one of the two versions, and each has its test. HeirContext finds a
    // write of a failed region that its heir had not seen. LostMoves finds a write that loses
    // because a restored directory has forgotten a move. StartContext finds a write that a home had
    // lost with its older disks before it wrote the row again.
    newest
        .flatMap(stored ->
            HeirContext.findLoss(key, stored, arrived, at)
                .or(() -> LostMoves.findLoss(change, arrived, stored, named, rules, at))
                .or(() -> StartContext.findLoss(change, sender, stored, arrived, at)))
        .filter(loss -> changes.conflict(loss.id()).isEmpty())
        .ifPresent(loss -> {
          changes.shareConflict(loss);
          noteLateVersion(changes, loss, rules, at);
        });
    if (comparison == HomedVersionOrder.Comparison.NEWEST) {
      changes.replace(key, arrived, newest);
    } else if (newest.orElseThrow().version().compareTo(version) > 0) {
      changes.addOvertaken(key, arrived, newest.get());
    } else if (comparison == HomedVersionOrder.Comparison.SAME
        && !newest.orElseThrow().record().equals(change.record())) {
      // Two regions used the same origin number, so neither version can be trusted.
      return invalid("a version of " + version.stamp().origin() + " differs from the stored one");
    }
    return Optional.empty();
  }

  /**
   * Tells the history of a late write. This region may have applied the late version, and its
   * history would then show a version that never was the row at the heir. That is not needed if
   * this region wrote the winner, or if the record is withdrawn, which says that the write was not
   * lost after all.
   */
  private static void noteLateVersion(
      RowChangeSet changes, ConflictRecord late, ApplyContext rules, HlcTimestamp at) {
    if (!late.isWithdrawnLate()
        && !late.winner().stamp().origin().equals(rules.identity().self().origin())) {
      changes.noteLateVersion(late, at);
    }
  }

  private static Optional<Refusal> invalid(String message) {
    return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }

  private static boolean isMet(Mutation mutation, Optional<StoredRow> newest) {
    return switch (mutation.condition()) {
      case Condition.IsVersion is ->
          newest.isPresent()
              && (newest.get().version().equals(is.version())
                  || RepeatedVersions.isRewriteOf(mutation.key(), newest.get(), is.version()));
      case Condition.Absent.ABSENT -> !exists(newest);
      case Condition.Present.PRESENT -> exists(newest);
      default -> !mutation.needsPresence() || exists(newest);
    };
  }

  private static boolean exists(Optional<StoredRow> newest) {
    return newest.isPresent() && !RecordCodec.isTombstone(newest.get().record());
  }

  private static ApplyResult.Refused conditionFailed(
      RowCommand.Write write, int mutationIndex, Optional<StoredRow> newest) {
    Mutation mutation = write.mutations().get(mutationIndex);
    String prefix = write.mutations().size() == 1 ? "" : "row[" + mutationIndex + "]: ";
    String reason =
        mutation.condition() == Condition.Absent.ABSENT
            ? "the row exists"
            : "the row is not the expected version";
    return new ApplyResult.Refused(
        Refusal.of(RefusalCode.CONDITION_FAILED, prefix + reason),
        Optional.of(new ApplyResult.ConditionRow(mutationIndex, mutation.key(), newest)));
  }

  private static StoredRow newRow(
      Mutation mutation,
      Version version,
      RowVersion.CauseOf cause,
      Optional<StoredRow> newest,
      ApplyContext rules) {
    RowVersion row = newVersion(mutation, version, cause, newest, rules);
    return new StoredRow(version, RecordCodec.encode(mutation.key(), row));
  }

  static RowVersion newVersion(
      Mutation mutation,
      Version version,
      RowVersion.CauseOf cause,
      Optional<StoredRow> newest,
      ApplyContext rules) {
    StoredKey key = mutation.key();
    // The causal context says which versions of the row this region had when it wrote, while it may
    // lack some: as an heir, or after a start that is not verified yet. Other regions use it to
    // find lost writes; see addHomedChange.
    CausalContext context =
        HeirContext.of(key, version, newest, rules)
            .join(StartContext.of(key, version.stamp().origin(), newest, rules.unverified()));
    return new RowVersion(
        version,
        mutation.document().isEmpty(),
        mutation.writtenBy(),
        cause,
        context,
        mutation.document().orElse(Bytes.EMPTY));
  }
}
