package dev.isochrone.zone.partition.rows;

import dev.isochrone.conflict.ForgottenDeletions;
import dev.isochrone.conflict.LocalWriteResult;
import dev.isochrone.conflict.MergedRow;
import dev.isochrone.conflict.NewVersion;
import dev.isochrone.conflict.RemoteMergeResult;
import dev.isochrone.conflict.SiblingLimits;
import dev.isochrone.conflict.VersionMerger;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.Departures;
import dev.isochrone.zone.store.record.Lineage;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Merges local writes and remote changes into rows of multi-master tables, and records which
 * versions were lost.
 *
 * <p>Each version has a <b>context</b>: for each origin, the time up to which its writer had seen
 * the row's versions. The table's policy decides about concurrent versions. With {@code lww}, the
 * newest one wins. With {@code vector}, they stay as siblings. With {@code merge}, a write is an
 * edit of fields. If concurrent writes set the same plain field, the row shows the newest value,
 * and keeps the others <b>hidden</b>; those count as lost.
 *
 * <p>A version is lost if, in the partition that created it, another version replaces it whose
 * writer had not seen it. Other regions can't judge that, because an overwrite by the same region
 * may still be on its way to them. The conflict record is created in the same log entry. If it
 * later turns out that a client in another region had read the version before overwriting it, the
 * record is withdrawn: the new version's context then contains the exact timestamp of the old one,
 * which only a read of that version can produce.
 *
 * <p>A region can be lost before it has sent its records. So the other regions keep an
 * <b>undecided</b> record for each of its versions that may be lost. That record is local, and
 * becomes a real one only if the region is declared lost. Once a region departs (it leaves the
 * cluster, or is lost), the others record and withdraw the losses of its versions for it.
 *
 * @param self the origin of versions that this partition creates
 * @param limits limits for versions that this region adds to a row
 * @param departures regions that can't decide any more which of their versions were lost
 * @param forgotten one context for all deletions that this partition removed from tables with
 *     siblings. A write that finds no row gets it, and so replaces a deletion that another region
 *     still has
 */
public record MultiMasterRows(
    Origin self, SiblingLimits limits, Departures departures, ForgottenDeletions forgotten) {
  /**
   * Adds a local write to the change set.
   *
   * @param newest the row's current version
   * @return the reason if the write is refused
   */
  public Optional<Refusal> write(
      RowChangeSet changes,
      ActiveRule rule,
      StoredKey key,
      NewVersion newVersion,
      Optional<StoredRow> newest) {
    Optional<SiblingSet> stored = decodeVersions(key, newest);
    return policy(rule) == ConflictPolicy.MERGE
        ? MergeableRows.edit(newVersion, stored)
            .fold(edited -> write(changes, rule, key, edited, newest, stored), Optional::of)
        : write(changes, rule, key, newVersion, newest, stored);
  }

  private Optional<Refusal> write(
      RowChangeSet changes,
      ActiveRule rule,
      StoredKey key,
      NewVersion newVersion,
      Optional<StoredRow> newest,
      Optional<SiblingSet> stored) {
    NewVersion written =
        policy(rule).keepsSiblings() ? forgotten.addTo(newVersion, stored) : newVersion;
    LocalWriteResult result = VersionMerger.mergeLocal(policy(rule), stored, written, limits);
    if (result instanceof MergedRow merged) {
      changes.putLocalVersion(key, row(key, merged.row()), newest);
      updateConflicts(
          changes,
          rule,
          key,
          stored,
          merged,
          List.of(findVersion(merged.row(), newVersion.stamp())));
      if (policy(rule) == ConflictPolicy.MERGE) {
        // With the two states in this order, findLosses returns the values that were hidden before
        // the write, and are not hidden after it.
        MergeableRows.findLosses(rule, key, stored, Optional.of(merged.row()))
            .forEach(loss -> onHiddenRemoved(changes, loss));
      }
      return Optional.empty();
    }
    return Optional.of(refusal(result, newVersion));
  }

  private static RowVersion findVersion(SiblingSet row, Stamp stamp) {
    RowVersion version = row.versions().get(stamp);
    if (version == null) {
      throw new AssertionError("the merged row lacks the version just written");
    }
    return version;
  }

  private static Refusal refusal(LocalWriteResult result, NewVersion newVersion) {
    return switch (result) {
      case LocalWriteResult.TooLarge tooLarge ->
          Refusal.of(
              RefusalCode.TOO_LARGE,
              "a version in this table may have at most " + tooLarge.bytesMax() + " bytes");
      case LocalWriteResult.ContextTooNew tooNew ->
          Refusal.clockBehind(newVersion.stamp().at(), tooNew.latestSeen());
      case LocalWriteResult.ReadRequired readRequired ->
          Refusal.of(
              RefusalCode.UNREAD,
              switch (readRequired) {
                case SIBLINGS -> "the row has several versions; read them and send their context";
                case TOO_MANY ->
                    "the row has too many versions from this region; read and merge them";
              });
      default -> throw new AssertionError(result);
    };
  }

  /**
   * Adds a change of another region to the change set.
   *
   * @param from the region that sent it
   * @return the reason if the change is refused
   * @throws FormatException if the change is damaged
   */
  public Optional<Refusal> mergeRemote(
      RowChangeSet changes, ActiveRule rule, Origin from, Change change) throws FormatException {
    // Only a copy may carry the versions of other regions than its sender.
    if (!change.kind().isCopy() && !change.subject().version().origin().equals(from)) {
      return refused(from + " sent a change of another region's version");
    }
    return switch (change.kind()) {
      case ROW ->
          row(changes, rule, change.key(), SiblingCodec.decode(change.key(), change.record()));
      case COPY -> copy(changes, rule, change);
      case CONFLICT, CONFLICT_COPY ->
          applyConflict(changes, ConflictCodec.decode(change.key(), change.record()));
      case CONFLICT_WITHDRAWN -> {
        applyWithdrawal(changes, change.withdrawn());
        yield Optional.empty();
      }
    };
  }

  /**
   * Returns conflict records for this region's versions that were missing on its older disks, and
   * now return in a copy. Such a version has lost if it meets a stored version whose writer can't
   * have seen it. In a {@code vector} table it is recorded even if it becomes a sibling, because
   * the context of any write after the start on older disks covers it.
   *
   * @param lost the span of time whose log entries the disks lack
   * @throws FormatException if the copy is damaged
   */
  List<ConflictRecord> findLosers(
      RowChangeSet changes, ActiveRule rule, Change copy, Lineage.Skipped lost)
      throws FormatException {
    StoredKey key = copy.key();
    Collection<RowVersion> returned = SiblingCodec.decode(key, copy.record()).versions().values();
    return decodeVersions(key, changes.newest(key)).stream()
        .flatMap(stored ->
            returned.stream()
                .filter(version -> isLoser(version.version().stamp(), stored, rule, lost))
                .map(version -> conflict(rule, key, version, new MergedRow(stored, List.of()))))
        .toList();
  }

  /**
   * Whether this region wrote the version in the lost span, and the stored row has replaced it
   * unseen. {@code seen} is the latest time of this region that the stored row's context covers:
   *
   * <ul>
   *   <li>If {@code seen} is after the lost span, the row has a write of this region from after the
   *       start on older disks. That write covers the version, although the disks lacked it.
   *   <li>If {@code seen} is before the version, no writer has seen the version. With {@code lww},
   *       it then loses if the row's winner has a greater stamp.
   *   <li>Otherwise a writer has really read this version or a later one, and nothing is lost.
   * </ul>
   */
  private boolean isLoser(Stamp stamp, SiblingSet stored, ActiveRule rule, Lineage.Skipped lost) {
    if (!stamp.origin().equals(self) || !lost.contains(stamp.at())) {
      return false;
    }
    HlcTimestamp seen = stored.context().upTo().getOrDefault(self, HlcTimestamp.MIN);
    // If the context's time lies inside the lost span, its writer has really seen that version,
    // because only the lost log has issued such times.
    return lost.precedes(seen)
        || (policy(rule) == ConflictPolicy.LWW
            && stamp.at().isAfter(seen)
            && stored.newest().version().stamp().compareTo(stamp) > 0);
  }

  /** Merges a row that another region sent with all its versions. */
  private Optional<Refusal> copy(RowChangeSet changes, ActiveRule rule, Change change)
      throws FormatException {
    Optional<SiblingSet> stored = decodeVersions(change.key(), changes.newest(change.key()));
    SiblingSet copied = SiblingCodec.decode(change.key(), change.record());
    // The copy has only deletions that this partition has already removed, and there is no stored
    // row. It must not bring these deletions back.
    if (policy(rule).keepsSiblings() && forgotten.isRestoredBy(copied, stored)) {
      return Optional.empty();
    }
    List<RowVersion> taken =
        copied.versions().values().stream()
            .filter(version -> isTaken(version, stored, policy(rule)))
            .toList();
    return taken.isEmpty()
        ? Optional.empty()
        : row(changes, rule, change.key(), SiblingSet.of(taken));
  }

  /**
   * Whether a version of a copied row is merged. These versions are skipped:
   *
   * <ul>
   *   <li>A version that differs from the stored one with the same stamp. It must not stop the
   *       link; comparisons of copies report it.
   *   <li>With {@code lww}, a version of this region that is not newer than the row. This region
   *       has decided before whether it was lost, so it must not lose again.
   *   <li>With {@code lww}, a deletion that this region wrote and has since removed.
   * </ul>
   */
  private boolean isTaken(RowVersion version, Optional<SiblingSet> stored, ConflictPolicy policy) {
    Stamp stamp = version.version().stamp();
    if (policy == ConflictPolicy.LWW && stamp.origin().equals(self)) {
      // An empty tail means that the stored row has neither this version nor a newer one.
      return stored
          .map(row -> row.versions().tailMap(stamp).isEmpty())
          .orElse(!version.tombstone());
    }
    return stored.isEmpty() || version.equals(stored.get().versions().getOrDefault(stamp, version));
  }

  /** Merges versions from another region into the stored row, and updates the conflict records. */
  private Optional<Refusal> row(
      RowChangeSet changes, ActiveRule rule, StoredKey key, SiblingSet remote) {
    Optional<StoredRow> newest = changes.newest(key);
    Optional<SiblingSet> stored = decodeVersions(key, newest);
    RemoteMergeResult result = VersionMerger.mergeRemote(policy(rule), stored, remote);
    if (result instanceof RemoteMergeResult.StampCollision collision) {
      return refused("a version of " + collision.stamp().origin() + " differs from the stored one");
    }
    MergedRow merged = (MergedRow) result;
    if (!SiblingLimits.fitsInRecord(merged.row())) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_READY,
              "a row of table "
                  + key.tableId()
                  + " has no room for another sibling; write its largest rows in this region again, smaller"));
    }
    if (!stored.equals(Optional.of(merged.row()))) {
      changes.replace(key, row(key, merged.row()), newest);
    }
    updateConflicts(changes, rule, key, stored, merged, remote.versions().values());
    return Optional.empty();
  }

  /**
   * Stores a conflict record from another region. It must have the same loser as a stored record
   * with its id, except with {@code merge}, where a record grows as further fields of the write
   * lose.
   */
  private static Optional<Refusal> applyConflict(
      RowChangeSet changes, ConflictRecord conflictRecord) {
    Optional<ConflictRecord> existing = changes.conflict(conflictRecord.id());
    if (existing.isPresent()
        && conflictRecord.policy() != ConflictPolicy.MERGE
        && !existing.get().loser().equals(conflictRecord.loser())) {
      return refused(
          "a conflict record of " + conflictRecord.id().origin() + " differs from the stored one");
    }
    changes.putConflict(conflictRecord);
    return Optional.empty();
  }

  private static void applyWithdrawal(RowChangeSet changes, ConflictId id) {
    changes
        .conflict(id) // Empty if it was removed here, or a copy of all rows will bring it.
        .filter(ConflictRecord::isDecided)
        .ifPresent(conflict -> changes.putConflict(conflict.in(ConflictRecord.State.WITHDRAWN)));
  }

  /**
   * Records which versions of this region and of departed ones the merge lost, and withdraws
   * records that turned out wrong.
   *
   * @param before the row before the merge
   */
  private void updateConflicts(
      RowChangeSet changes,
      ActiveRule rule,
      StoredKey key,
      Optional<SiblingSet> before,
      MergedRow merged,
      Collection<RowVersion> newVersions) {
    for (RowVersion lost : merged.lostVersions(self)) {
      changes.recordConflict(conflict(rule, key, lost, merged));
    }
    if (policy(rule) == ConflictPolicy.MERGE) {
      // With the two states in this order, findLosses returns the values that are hidden after the
      // merge, and were not before it.
      MergeableRows.findLosses(rule, key, Optional.of(merged.row()), before)
          .forEach(loss -> onHidden(changes, loss));
    }

    if (policy(rule).keepsSiblings()) {
      return; // No version is displaced.
    }
    // The rest is for lww, and for other regions' versions. The merge can have made two kinds of
    // them lose: the former row, and versions that have just arrived.
    Optional<RowVersion> replaced = before.map(SiblingSet::newest);
    if (replaced.isPresent() && mayBeLost(replaced.get(), merged)) {
      keep(
          changes,
          conflict(rule, key, replaced.get(), merged),
          merged.displaced().contains(replaced.get()));
    }
    for (RowVersion version : newVersions) {
      if (mayBeLost(version, merged)) {
        keep(changes, conflict(rule, key, version, merged), /* isDisplacedRow= */ false);
      }
      withdrawIfRead(changes, key, version);
    }
  }

  /** Records a value that has just become hidden, in a table with the policy {@code merge}. */
  private void onHidden(RowChangeSet changes, ConflictRecord loss) {
    if (loss.id().origin().equals(self)) {
      changes.recordConflict(loss);
    } else {
      keep(changes, loss, /* isDisplacedRow= */ true);
    }
  }

  /**
   * Decides the undecided record of a hidden value that a local write has removed, and sends it to
   * all peers. The writer can't have read that value. The value's own region may get this write
   * before the one that hid the value, and would then never see the loss.
   */
  private void onHiddenRemoved(RowChangeSet changes, ConflictRecord loss) {
    if (changes.conflict(loss.id()).filter(known -> !known.isDecided()).isPresent()) {
      changes.shareConflict(loss);
    }
  }

  /**
   * Whether the version is of another region, is not the row's winner, and the winner's context
   * does not prove that its writer had read it.
   */
  private boolean mayBeLost(RowVersion version, MergedRow merged) {
    Stamp stamp = version.version().stamp();
    RowVersion winner = merged.row().newest();
    return !stamp.origin().equals(self)
        && !stamp.equals(winner.version().stamp())
        && !winner.context().endsWith(stamp);
  }

  /**
   * Keeps the record of another region's version that may be lost. Normally the version's own
   * region decides whether it is lost, so the record stays undecided until that region has.
   *
   * <p>The record goes into the conflict log and to the peers at once if that region may never
   * decide. That is so if the region was declared lost, or if it has begun to depart and {@code
   * isDisplacedRow} holds.
   *
   * <p>No undecided record is kept if the partition is not prepared for the loss of a region
   * ({@code keepsUndecided}), or takes nothing more from that region ({@code isSealed}).
   *
   * @param isDisplacedRow whether the version was the row here, and the winner's writer had not
   *     seen it. In contrast, a version that loses as it arrives may have been replaced knowingly
   *     before
   */
  private void keep(RowChangeSet changes, ConflictRecord conflict, boolean isDisplacedRow) {
    Origin origin = conflict.id().origin();
    if (departures.wasLost(origin) || (isDisplacedRow && departures.contains(origin))) {
      changes.shareConflict(conflict);
    } else if (departures.keepsUndecided() && !departures.isSealed(origin)) {
      changes.putConflict(conflict.in(ConflictRecord.State.UNDECIDED));
    }
  }

  /**
   * Withdraws the conflict record of a version that this version's writer had read. Only a read of
   * that very version puts its exact timestamp into a context.
   */
  private void withdrawIfRead(RowChangeSet changes, StoredKey key, RowVersion version) {
    version
        .context()
        .upTo()
        .forEach((origin, read) -> {
          // This only saves reads: in the other cases, withdraw would find nothing to do.
          if (origin.equals(self) || departures.contains(origin) || departures.keepsUndecided()) {
            changes
                .conflict(new ConflictId(key, new Stamp(read, origin)))
                .ifPresent(conflict -> withdraw(changes, conflict));
          }
        });
  }

  /**
   * Takes back a record whose version was not lost after all. An undecided record is local, and is
   * simply removed. A real one is withdrawn, and the peers are told, only if the version is of this
   * region or of a departed one. Otherwise the version's own region does that.
   */
  private void withdraw(RowChangeSet changes, ConflictRecord conflict) {
    boolean isRecorded = conflict.state() == ConflictRecord.State.RECORDED;
    if (!conflict.isDecided()) {
      changes.removeConflict(conflict.id());
    } else if (isRecorded && conflict.id().origin().equals(self)) {
      changes.withdrawConflict(conflict);
    } else if (isRecorded && departures.contains(conflict.id().origin())) {
      changes.shareConflict(conflict.in(ConflictRecord.State.WITHDRAWN));
    }
  }

  private static ConflictRecord conflict(
      ActiveRule rule, StoredKey key, RowVersion lost, MergedRow merged) {
    return new ConflictRecord(
        key,
        lost,
        merged.row().newest().version(),
        policy(rule),
        rule.policyVersion(),
        ConflictRecord.State.RECORDED,
        Optional.empty());
  }

  private static ConflictPolicy policy(ActiveRule rule) {
    return rule.policy()
        .orElseThrow(
            () -> new IllegalStateException("the table has home regions and no conflict policy"));
  }

  private static StoredRow row(StoredKey key, SiblingSet set) {
    return new StoredRow(set.newest().version(), SiblingCodec.encode(key, set));
  }

  private static Optional<SiblingSet> decodeVersions(StoredKey key, Optional<StoredRow> row) {
    return row.map(stored -> decode(key, stored));
  }

  /** The versions of a stored row. */
  public static SiblingSet decode(StoredKey key, StoredRow row) {
    try {
      return SiblingCodec.decode(key, row.record());
    } catch (FormatException e) {
      throw new IllegalStateException("this replica has a damaged row", e);
    }
  }

  private static Optional<Refusal> refused(String message) {
    return Optional.of(Refusal.of(RefusalCode.INVALID_REQUEST, message));
  }
}
