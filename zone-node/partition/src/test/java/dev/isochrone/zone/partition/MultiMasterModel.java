package dev.isochrone.zone.partition;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.Change;
import dev.isochrone.model.row.ConflictCodec;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.ConflictRecord;
import dev.isochrone.model.row.ConflictRecord.State;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.store.record.ActiveRule;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A simple reference model of multi-master rows: a list of versions, from which the conflict policy
 * removes some, and a list of conflict records.
 */
final class MultiMasterModel {
  /** The maximum number of versions of one origin in a row. */
  private static final int ORIGIN_VERSIONS_MAX = 16;

  private final SortedMap<StoredKey, List<RowVersion>> rows = new TreeMap<>();
  private final SortedMap<ConflictId, ConflictRecord> conflicts = new TreeMap<>();

  /** The changes that a command creates for peers, in order and without real sequences. */
  final List<Change> outboxChanges = new ArrayList<>();

  /** Covers the deletions that were removed from {@code vector} tables. */
  CausalContext forgotten = CausalContext.EMPTY;

  MultiMasterModel copy() {
    MultiMasterModel copy = new MultiMasterModel();
    rows.forEach((key, versions) -> copy.rows.put(key, new ArrayList<>(versions)));
    copy.conflicts.putAll(conflicts);
    copy.forgotten = forgotten;
    return copy;
  }

  SortedMap<StoredKey, List<RowVersion>> rows() {
    return rows;
  }

  SortedMap<ConflictId, ConflictRecord> conflicts() {
    return conflicts;
  }

  void remove(StoredKey key, ActiveRule rule, Predicate<Origin> isKnown) {
    if (!rule.isDropped() && rule.policy().equals(Optional.of(ConflictPolicy.VECTOR))) {
      for (RowVersion deletion : rows.getOrDefault(key, List.of())) {
        forgotten = forgotten.with(deletion.version().stamp());
        deletion
            .context()
            .upTo()
            .forEach((origin, at) ->
                forgotten =
                    isKnown.test(origin) ? forgotten.with(new Stamp(at, origin)) : forgotten);
      }
    }
    rows.remove(key);
  }

  Optional<SiblingSet> row(StoredKey key) {
    return Optional.ofNullable(rows.get(key)).map(SiblingSet::of);
  }

  Optional<StoredRow> stored(StoredKey key) {
    return row(key)
        .map(set -> new StoredRow(set.newest().version(), SiblingCodec.encode(key, set)));
  }

  Optional<RefusalCode> write(Mutation mutation, ActiveRule rule, Stamp stamp) {
    StoredKey key = mutation.key();
    Optional<SiblingSet> current = row(key);
    if (mutation.context().isEmpty()
        && current.isPresent()
        && current.get().versions().size() > 1) {
      return Optional.of(RefusalCode.UNREAD);
    }
    CausalContext causalContext =
        mutation.context().orElse(current.map(SiblingSet::context).orElse(CausalContext.EMPTY));
    if (current.isEmpty() && rule.policy().equals(Optional.of(ConflictPolicy.VECTOR))) {
      causalContext = causalContext.join(forgotten);
    }
    if (causalContext.upTo().values().stream().anyMatch(at -> at.compareTo(stamp.at()) >= 0)) {
      return Optional.of(RefusalCode.UNREAD);
    }
    RowVersion newVersion =
        new RowVersion(
            new Version(0, stamp),
            mutation.document().isEmpty(),
            mutation.writtenBy(),
            RowVersion.CauseOf.WRITE,
            causalContext,
            mutation.document().orElse(Bytes.EMPTY));
    int index = outboxChanges.size();
    merge(key, rule, stamp.origin(), List.of(newVersion));
    long ofOrigin =
        row(key).orElseThrow().versions().values().stream()
            .filter(version -> version.version().stamp().origin().equals(stamp.origin()))
            .count();
    if (rule.policy().equals(Optional.of(ConflictPolicy.VECTOR))
        && ofOrigin > ORIGIN_VERSIONS_MAX) {
      return Optional.of(RefusalCode.UNREAD);
    }
    outboxChanges.add(index, new Change(1, key, stored(key).orElseThrow().record()));
    return Optional.empty();
  }

  Optional<RefusalCode> mergeRemote(Change change, ActiveRule rule, Origin from, Origin self) {
    try {
      if (!change.subject().version().origin().equals(from)) {
        return Optional.of(RefusalCode.INVALID_REQUEST);
      }
      switch (change.kind()) {
        case ROW, COPY, CONFLICT_COPY ->
            merge(
                change.key(),
                rule,
                self,
                SiblingCodec.decode(change.key(), change.record()).versions().values());
        case CONFLICT -> {
          ConflictRecord conflictRecord = ConflictCodec.decode(change.key(), change.record());
          ConflictRecord existing = conflicts.putIfAbsent(conflictRecord.id(), conflictRecord);
          if (existing != null
              && !existing.in(State.RECORDED).equals(conflictRecord.in(State.RECORDED))) {
            return Optional.of(RefusalCode.INVALID_REQUEST);
          }
        }
        case CONFLICT_WITHDRAWN -> {
          ConflictRecord existing = conflicts.get(change.withdrawn());
          if (existing != null) {
            conflicts.put(existing.id(), existing.in(State.WITHDRAWN));
          }
        }
      }
      return Optional.empty();
    } catch (FormatException e) {
      return Optional.of(RefusalCode.INVALID_REQUEST);
    }
  }

  private void merge(StoredKey key, ActiveRule rule, Origin self, Collection<RowVersion> arriving) {
    List<RowVersion> all = new ArrayList<>(rows.getOrDefault(key, List.of()));
    arriving.stream().filter(version -> !all.contains(version)).forEach(all::add);
    all.sort((rowVersion, other) -> rowVersion.version().compareTo(other.version()));
    RowVersion newest = all.get(all.size() - 1);
    boolean lww = rule.policy().equals(Optional.of(ConflictPolicy.LWW));
    List<RowVersion> row =
        lww ? List.of(newest) : all.stream().filter(version -> !isSeen(version, all)).toList();
    rows.put(key, row);
    if (!lww) {
      return;
    }
    for (RowVersion version : all) {
      Stamp stamp = version.version().stamp();
      if (!version.equals(newest) && stamp.origin().equals(self) && !isSeen(version, row)) {
        ConflictRecord lost =
            new ConflictRecord(
                key,
                version,
                newest.version(),
                ConflictPolicy.LWW,
                rule.policyVersion(),
                State.RECORDED,
                Optional.empty());
        conflicts.put(lost.id(), lost);
        outboxChanges.add(Change.conflict(1, lost));
      }
    }
    for (ConflictRecord lost : List.copyOf(conflicts.values())) {
      boolean wasRead =
          lost.key().equals(key)
              && lost.id().origin().equals(self)
              && lost.state() == State.RECORDED
              && arriving.stream()
                  .anyMatch(
                      version -> lost.id().loser().at().equals(version.context().upTo().get(self)));
      if (wasRead) {
        conflicts.put(lost.id(), lost.in(State.WITHDRAWN));
        outboxChanges.add(Change.withdrawn(1, lost.id()));
      }
    }
  }

  private static boolean isSeen(RowVersion version, List<RowVersion> others) {
    return others.stream().anyMatch(other -> other.context().covers(version.version().stamp()));
  }
}
