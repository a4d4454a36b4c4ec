package dev.isochrone.zone.partition.rows;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.partition.rows.LateChanges.Candidate;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the late writes in one replicated batch. Doing that twice changes nothing. Only the apply
 * thread may use it.
 *
 * <p>Suppose that us-east has failed over to this region, and one of its last writes arrives now.
 * Readers here may have missed that write already, so it must not become the row. Instead, it
 * becomes a conflict record. If its version is greater than that of the stored row, this class also
 * <b>rewrites</b> the row: it writes the stored content again, or a tombstone if there is none, as
 * a new version with this region's home epoch. That version wins in the regions that have applied
 * the late write.
 *
 * <p>Apply can't read the directory. So the leader lists in the command the <b>candidates</b>, the
 * changes that may be late, each with the home version at which its writer lost the row ({@code
 * lostAt}). This class decides which of them are late.
 */
final class LateRows {
  /**
   * One command stops after it has rewritten this much, because small changes can rewrite large
   * rows. The limit is part of the log's format: all replicas must agree.
   */
  private static final long REWRITTEN_BYTES_MAX = 4L << 20;

  private final RowChangeSet changes;
  private final ApplyContext rules;
  private final PartitionMetadata before;
  private final Stamp now;
  private long rewrittenBytes;

  /**
   * Prepares one command.
   *
   * @param before the state before the entry, which is the last one that requests were served by
   * @param at the timestamp of the command
   */
  LateRows(RowChangeSet changes, ApplyContext rules, PartitionMetadata before, HlcTimestamp at) {
    this.changes = changes;
    this.rules = rules;
    this.before = before;
    this.now = new Stamp(at, rules.identity().self().origin());
  }

  /**
   * Adds the conflict records and rewrites for the late ones among these changes to the change set.
   *
   * @return the changes that are not late, for the caller to apply; empty if the limit of rewritten
   *     bytes was reached before all changes were examined
   */
  Optional<List<Change>> add(RowCommand.Remote remote, List<Change> arrived)
      throws FormatException {
    Map<Long, Candidate> candidates = new HashMap<>();
    remote.late().candidates().forEach(each -> candidates.put(each.sequence(), each));
    List<Change> others = new ArrayList<>();
    for (Change change : arrived) {
      Candidate candidate = candidates.get(change.sequence());
      if (rewrittenBytes > REWRITTEN_BYTES_MAX) {
        return Optional.empty();
      } else if (candidate == null
          || !isOfPartition(change.key())
          || !addIfLate(remote.batch(), change, candidate)) {
        others.add(change);
      }
    }
    return Optional.of(others);
  }

  private boolean isOfPartition(StoredKey key) {
    return rules.identity().contains(key)
        && rules.forRow(key).filter(rule -> !rule.isDropped()).isPresent();
  }

  /**
   * Handles a candidate as a late write, and returns whether it is one. It is an ordinary change in
   * four cases:
   *
   * <ul>
   *   <li>The partition has received this version before, so readers have not missed it.
   *   <li>Its home epoch is from after the writer lost the row, so the writer had the row again.
   *   <li>The stored row has its content already, or that of a later write from before the writer
   *       lost the row.
   *   <li>It would replace the stored row, and this partition does not serve the row.
   * </ul>
   *
   * <p>A late write that is less than the stored row needs no rewrite, only a conflict record.
   */
  private boolean addIfLate(ChangeBatch batch, Change change, Candidate candidate)
      throws FormatException {
    StoredKey key = change.key();
    RowVersion late = RecordCodec.decode(key, change.record());
    Version version = late.version();
    Optional<RowVersion> own = changes.newest(key).map(row -> RepeatedVersions.decode(key, row));
    boolean wouldWin = own.isEmpty() || own.get().version().compareTo(version) < 0;
    // A time up to the frontier suggests that the version has arrived before. But if it has, the
    // stored row is at least as great, or it is absent because the version is a deletion whose
    // tombstone has since been removed. Any other stored state shows that the version is new here.
    boolean hasHad =
        !version.stamp().at().isAfter(frontier(batch.source().origin(), version.stamp().origin()))
            && (!wouldWin || (own.isEmpty() && late.tombstone()));
    if (hasHad
        || version.homeEpoch() >= candidate.lostAt()
        || own.filter(row -> isSuccessor(row, version, candidate)).isPresent()
        || (wouldWin && !isServed(candidate))) {
      return false;
    }
    Version winner =
        wouldWin ? rewrite(key, own, late, candidate, batch) : own.orElseThrow().version();
    // No record is needed if no write was lost, or if the record exists already. No write is lost
    // if the version is a rewrite, which no client wrote, or belongs to a patch, which the heir
    // applies again, or if the stored row comes from the same commit.
    if (RepeatedVersions.canFailoverLose(late)
        && own.filter(row -> RepeatedVersions.isSameCommit(row, late)).isEmpty()
        && changes.conflict(new ConflictId(key, version.stamp())).isEmpty()) {
      changes.shareConflict(ConflictRecord.late(key, late, winner, now.at()));
    }
    return true;
  }

  /**
   * Whether the stored row has the content of this version, or of a later one from before the
   * writer lost the row. For a rewrite, the version that it repeats counts.
   */
  private static boolean isSuccessor(RowVersion row, Version version, Candidate candidate) {
    return (RepeatedVersions.isRewrite(row)
            ? RepeatedVersions.content(row)
            : Optional.of(row.version()))
        .filter(own -> own.compareTo(version) >= 0 && own.homeEpoch() < candidate.lostAt())
        .isPresent();
  }

  /**
   * The time up to which this partition had the writer's versions before this entry. If the writer
   * has sent the batch itself, that is the frontier for the rows of the sending partition. If
   * another region has passed the version on, it is the least frontier of all the writer's
   * partitions.
   */
  private HlcTimestamp frontier(OriginPartition sender, Origin writer) {
    return sender.origin().equals(writer)
        ? OriginFrontier.ofRows(before, sender)
        : OriginFrontier.of(before, writer).frontier();
  }

  /**
   * Whether this partition serves the row. That takes three things: this region has not lost the
   * row in turn ({@code PASSED_ON}), it is not leaving the cluster, and it has received the awaited
   * freeze from each of the row's other former homes, and so all their writes before that freeze.
   *
   * <p>If the partition does not serve the row, it must not rewrite it, because it may lack the
   * last write of another former home. It also need not, because no reader has missed the late
   * version.
   */
  private boolean isServed(Candidate candidate) {
    return candidate.epoch() != Candidate.PASSED_ON
        && !rules.departures().contains(now.origin())
        && candidate.awaited().entrySet().stream()
            .allMatch(freeze ->
                OriginFrontier.receivedFreeze(before.parts(), freeze.getKey())
                    >= freeze.getValue());
  }

  /**
   * Writes the stored content again as a new local version, and returns that version.
   *
   * <p>The version's causal context tells other regions up to which time the heir had the failed
   * region's writes. They report a later write as lost. The context normally covers the late
   * version, whose loss this class reports itself. But a sender that withholds its freeze may run
   * on older disks, and may have lost earlier writes without sending them. The context is then not
   * raised, because it would claim that the heir had those writes too.
   */
  private Version rewrite(
      StoredKey key,
      Optional<RowVersion> own,
      RowVersion late,
      Candidate candidate,
      ChangeBatch batch) {
    Version version = new Version(candidate.epoch(), now);
    CausalContext context = HeirContext.of(key, version, changes.newest(key), rules);
    RowVersion rewritten =
        new RowVersion(
            version,
            own.map(RowVersion::tombstone).orElse(true),
            own.orElse(late).writtenBy(),
            RepeatedVersions.rewriteOf(own),
            batch.freeze().isWithheld() ? context : HeirContext.with(context, late, rules),
            own.map(RowVersion::payload).orElse(Bytes.EMPTY));
    StoredRow row = new StoredRow(rewritten.version(), RecordCodec.encode(key, rewritten));
    changes.putLocalVersion(key, row, changes.newest(key));
    rewrittenBytes += row.record().length();
    return row.version();
  }
}
