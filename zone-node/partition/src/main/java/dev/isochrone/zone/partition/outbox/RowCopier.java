package dev.isochrone.zone.partition.outbox;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.RowKey;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.zone.partition.rows.ApplyContext;
import dev.isochrone.zone.partition.rows.MultiMasterRows;
import dev.isochrone.zone.partition.rows.OutboxAppender;
import dev.isochrone.zone.partition.rows.PartitionRows;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Appends stored rows and their conflict records to the outbox once more, for peers that may lack
 * them. Used by the apply thread. There are five occasions:
 *
 * <ul>
 *   <li>{@code copy}: a peer needs a copy of all rows, for example because it has just joined.
 *   <li>{@code relay}: a region has <b>departed</b> (left the cluster, or was declared lost), and
 *       some peers may lack its last writes.
 *   <li>{@code resend}: a peer lacks a version of a multi-master row.
 *   <li>{@code handOver}: regions become holders of a row, by a departure or a relocation.
 *   <li>{@code inherit}: another partition merges into this one.
 * </ul>
 *
 * <p>Multi-master rows are sent with all their versions, because a version of this region may have
 * been replaced by one that the peer still lacks. A conflict record is <b>undecided</b> while only
 * another region has seen the version lose, and the version's own region has not confirmed that.
 *
 * <p>Changes are built with the placeholder sequence 1, and get their number when they are
 * appended.
 */
public record RowCopier(PartitionRows rows, OutboxAppender outbox, ApplyContext rules) {

  /**
   * Appends a row for peers that get a copy of all rows. A row with a home is left to the region
   * that wrote it, unless that region has departed or the row has moved. After a move, the version
   * of another home may have replaced a version of this region that the peer lacks.
   *
   * @return the number of bytes that were appended
   */
  long copy(StoredKey key) {
    List<Change> changes = newest(key).map(row -> copied(key, row)).orElse(List.of());
    changes.forEach(change -> outbox.appendCopy(change::withSequence));
    return bytes(changes);
  }

  /**
   * Appends for all peers what departed regions wrote to a row, as far as peers may lack it.
   * Versions that a lost region left undecided count as lost from now on.
   *
   * @return the number of bytes that were appended
   */
  public long relay(StoredKey key) {
    for (ConflictRecord conflict : conflicts(key)) {
      if (!conflict.isDecided() && rules.departures().wasLost(conflict.id().origin())) {
        rows.putConflict(conflict.in(ConflictRecord.State.RECORDED));
      }
    }
    List<Change> changes = newest(key).map(row -> relayed(key, row)).orElse(List.of());
    if (rules.hasPeers()) {
      changes.forEach(change -> outbox.append(change::withSequence));
    }
    return bytes(changes);
  }

  /** Appends a multi-master row for all peers. */
  void resend(StoredKey key) {
    if (isMultiMaster(key) && rules.hasPeers()) {
      newest(key).ifPresent(row -> outbox.append(at -> Change.copy(at, key, row.record())));
    }
  }

  /**
   * Appends a row and its conflict records for all peers, except the undecided records of a
   * multi-master row. Without a relocation, the row is left out unless this version is its newest,
   * because a later version is sent anyway.
   */
  public void handOver(RowKey version) {
    StoredKey key = version.key();
    if (rules.hasPeers()) {
      newest(key)
          .filter(row -> rules.isRelocated(key) || row.version().equals(version.version()))
          .ifPresent(row -> outbox.append(at -> Change.copy(at, key, row.record())));
      conflicts(key).stream()
          .filter(conflict -> !isMultiMaster(key) || conflict.isDecided())
          .forEach(conflict -> outbox.append(at -> Change.conflictCopy(at, conflict)));
    }
  }

  /**
   * Appends a row of a partition that merges into this one, if a copy of all rows would have it:
   * the row is multi-master, was written by this region or a departed one, or may have moved.
   */
  public void inherit(StoredKey key, StoredRow row) {
    Origin writer = row.version().stamp().origin();
    if (isMultiMaster(key) || isOwn(writer) || hasDeparted(writer) || mayHaveMoved(key, row)) {
      inherit(Change.copy(1, key, row.record()));
    }
  }

  /** Appends a conflict record of a partition that merges into this one. */
  public void inherit(ConflictRecord conflict) {
    copied(conflict).forEach(this::inherit);
  }

  /** Appends a change of a partition that merges into this one, for all peers. */
  public void inherit(Change change) {
    if (rules.hasPeers()
        && rules.forRow(change.key()).filter(rule -> !rule.isDropped()).isPresent()) {
      outbox.appendInherited(change::withSequence);
    }
  }

  /**
   * The changes that a copy of all rows has for one row, with its conflict records. A version that
   * this region has written to a row with a home goes as an ordinary change. Any other goes as a
   * {@code COPY}, the kind that may carry versions of other regions.
   */
  private List<Change> copied(StoredKey key, StoredRow row) {
    List<Change> changes = new ArrayList<>();
    Origin writer = row.version().stamp().origin();
    if (isMultiMaster(key) || hasDeparted(writer)) {
      changes.add(Change.copy(1, key, row.record()));
    } else if (isOwn(writer)) {
      changes.add(new Change(1, key, row.record()));
    } else if (mayHaveMoved(key, row)) {
      changes.add(Change.copy(1, key, row.record()));
    }
    conflicts(key).forEach(conflict -> changes.addAll(copied(conflict)));
    return changes;
  }

  /**
   * The changes that a copy of all rows has for one conflict record. Unless every region sends the
   * record, only the region that wrote the lost version does.
   */
  private List<Change> copied(ConflictRecord conflict) {
    if (isSentByAll(conflict)) {
      return List.of(Change.conflictCopy(1, conflict));
    } else if (!isOwn(conflict.id().origin())) {
      return List.of();
    }
    // A peer may know the conflict, but not yet that it was withdrawn.
    Change recorded = Change.conflict(1, conflict.in(ConflictRecord.State.RECORDED));
    return conflict.state() == ConflictRecord.State.WITHDRAWN
        ? List.of(recorded, Change.withdrawn(1, conflict.id()))
        : List.of(recorded);
  }

  /**
   * The changes that a relay has for one row: the row itself if one of its versions is from a
   * departed region and may not have reached all regions, and the conflict records that every
   * region sends.
   */
  private List<Change> relayed(StoredKey key, StoredRow row) {
    List<Change> changes = new ArrayList<>();
    Set<Stamp> versions =
        isMultiMaster(key)
            ? MultiMasterRows.decode(key, row).versions().keySet()
            : Set.of(row.version().stamp());
    if (versions.stream().anyMatch(rules.departures()::needsRelay)) {
      changes.add(Change.copy(1, key, row.record()));
    }
    for (ConflictRecord conflict : conflicts(key)) {
      if (isSentByAll(conflict)) {
        changes.add(Change.conflictCopy(1, conflict));
      }
    }
    return changes;
  }

  /**
   * The row's newest version; empty also if its table is unknown or dropped, or its slot belongs to
   * another partition.
   */
  private Optional<StoredRow> newest(StoredKey key) {
    return rules
        .forRow(key)
        .filter(rule -> !rule.isDropped() && rules.identity().contains(key))
        .flatMap(rule -> rows.newest(key));
  }

  private List<ConflictRecord> conflicts(StoredKey key) {
    // Any row can have records: one that never moved gets them when its region's disks go back.
    return newest(key).isPresent() || (isMultiMaster(key) && rules.identity().contains(key))
        ? rows.conflicts(key)
        : List.of();
  }

  /**
   * Whether every region sends this record, and not only the region of the lost version, because
   * that region may lack the record or be unable to send it. That is so for a late write, whose
   * record the heir has made; for a record that an operator has settled; and for a decided record
   * whose region has departed, or whose row may have left that region by a relocation.
   */
  private boolean isSentByAll(ConflictRecord conflict) {
    return conflict.arrivedLate().isPresent()
        || conflict.isSettled()
        || (conflict.isDecided()
            && (hasDeparted(conflict.id().origin()) || rules.isRelocated(conflict.key())));
  }

  /**
   * Whether the row has ever got another home or other holders. After a relocation, the writer of
   * any version may have forgotten it.
   */
  private boolean mayHaveMoved(StoredKey key, StoredRow row) {
    // Only a move gives a row an epoch of FIRST or more.
    return row.version().homeEpoch() >= HomeVersions.FIRST || rules.isRelocated(key);
  }

  private boolean isMultiMaster(StoredKey key) {
    return rules.forRow(key).flatMap(ActiveRule::policy).isPresent();
  }

  private boolean hasDeparted(Origin origin) {
    return rules.departures().contains(origin);
  }

  private boolean isOwn(Origin origin) {
    return origin.equals(rules.identity().self().origin());
  }

  private static long bytes(List<Change> changes) {
    return changes.stream().mapToLong(Change::bytesMax).sum();
  }
}
