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
 * Turns the late changes of one batch into conflict records, and rewrites their rows, so that they
 * win in regions that have applied the late versions. Doing that twice changes nothing. Only the
 * apply thread may use it.
 */
final class LateRows {
  /** Small changes can rewrite large rows. Part of the log's format: all replicas must agree. */
  private static final long REWRITTEN_BYTES_MAX = 4L << 20;

  private final RowChangeSet changes;
  private final RoutingRules rules;
  private final PartitionMetadata before;
  private final Stamp now;
  private long rewrittenBytes;

  /**
   * Prepares one command.
   *
   * @param before the state before the entry, which is the last one that requests were served by
   * @param at the timestamp of the command
   */
  LateRows(RowChangeSet changes, RoutingRules rules, PartitionMetadata before, HlcTimestamp at) {
    this.changes = changes;
    this.rules = rules;
    this.before = before;
    this.now = new Stamp(at, rules.identity().self().origin());
  }

  /**
   * Adds the late ones among these changes of the command to the change set.
   *
   * @return the other changes; empty if the rows are too large, and only some were added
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

  private boolean addIfLate(ChangeBatch batch, Change change, Candidate candidate)
      throws FormatException {
    StoredKey key = change.key();
    RowVersion late = RecordCodec.decode(key, change.record());
    Version version = late.version();
    Optional<RowVersion> own = changes.newest(key).map(row -> RepeatedVersions.decode(key, row));
    boolean wouldWin = own.isEmpty() || own.get().version().compareTo(version) < 0;
    // A partition that has had the version has no older row, but may have forgotten a deletion.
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
    if (RepeatedVersions.canFailoverLose(late)
        && own.filter(row -> RepeatedVersions.isSameCommit(row, late)).isEmpty()
        && changes.conflict(new ConflictId(key, version.stamp())).isEmpty()) {
      changes.shareConflict(ConflictRecord.late(key, late, winner, now.at()));
    }
    return true;
  }

  /** Whether the row is this version, or replaced it before its writer lost the row. */
  private static boolean isSuccessor(RowVersion row, Version version, Candidate candidate) {
    return (RepeatedVersions.isRewrite(row)
            ? RepeatedVersions.content(row)
            : Optional.of(row.version()))
        .filter(own -> own.compareTo(version) >= 0 && own.homeEpoch() < candidate.lostAt())
        .isPresent();
  }

  private HlcTimestamp frontier(OriginPartition sender, Origin writer) {
    return sender.origin().equals(writer)
        ? OriginFrontier.ofRows(before, sender)
        : OriginFrontier.of(before, writer).frontier();
  }

  /**
   * Whether this partition serves the row. If not, it must not rewrite the row, because it may lack
   * the last write of another former home. Nor has it to: no reader has missed the late version.
   */
  private boolean isServed(Candidate candidate) {
    return candidate.epoch() != Candidate.PASSED_ON
        && !rules.departures().contains(now.origin())
        && candidate.awaited().entrySet().stream()
            .allMatch(freeze ->
                OriginFrontier.receivedFreeze(before.parts(), freeze.getKey())
                    >= freeze.getValue());
  }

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
