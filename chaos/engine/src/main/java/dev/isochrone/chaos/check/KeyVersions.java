package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The versions of one multi-master key, for {@link LostWriteChecker}: which writes made them, which
 * of them a later writer had read and replaced (they are <em>superseded</em>), and whether they are
 * visible or recorded as lost.
 */
final class KeyVersions {
  private final List<Operation> writes;
  private final NavigableSet<ObservedVersion> knownVersions = new TreeSet<>();
  private final Set<ObservedVersion> superseded = new HashSet<>();
  private final Set<ObservedVersion> maybeSuperseded = new HashSet<>();
  private final Set<ObservedVersion> recorded = new HashSet<>();
  private final Set<ObservedVersion> withdrawn = new HashSet<>();
  private final List<ReplicaDump.StoredVersion> visible = new ArrayList<>();

  KeyVersions(List<Operation> operations) {
    writes = operations.stream().filter(write -> !write.action().isRead()).toList();
    for (Operation write : writes) {
      write.writtenVersion().ifPresent(knownVersions::add);
      if (write.isAcknowledgedWrite()) {
        superseded.addAll(replacedVersions(write.action()));
      } else if (write.isUnknown()) {
        maybeSuperseded.addAll(replacedVersions(write.action()));
      }
    }
  }

  void addWritten(ConflictState.WrittenVersion written) {
    knownVersions.add(written.version());
    superseded.addAll(written.replacedVersions());
  }

  void addVisible(ReplicaDump.Row row) {
    visible.addAll(row.versions());
  }

  /**
   * Adds a conflict record. A region <b>withdraws</b> a record when a writer turns out to have read
   * the losing version, which then was not lost. A version counts as withdrawn if any region has
   * withdrawn its record, because that is the later state.
   */
  void addLossRecord(ConflictState.LossRecord record) {
    (record.withdrawn() ? withdrawn : recorded).add(record.loser());
  }

  boolean isWritten() {
    return !writes.isEmpty();
  }

  List<Operation> acknowledged() {
    return writes.stream().filter(Operation::isAcknowledgedWrite).toList();
  }

  List<ReplicaDump.StoredVersion> visibleVersions() {
    return visible;
  }

  boolean isVisible(ObservedVersion version) {
    return visible.stream().anyMatch(storedVersion -> storedVersion.version().equals(version));
  }

  /** Returns whether an acknowledged write replaced this version after reading it. */
  boolean isSuperseded(ObservedVersion version) {
    return superseded.contains(version);
  }

  /**
   * Returns whether a write with unknown outcome would have replaced this version after reading it.
   */
  boolean isMaybeSuperseded(ObservedVersion version) {
    return maybeSuperseded.contains(version);
  }

  boolean isRecorded(ObservedVersion version) {
    return recorded.contains(version) && !isWithdrawn(version);
  }

  boolean isWithdrawn(ObservedVersion version) {
    return withdrawn.contains(version);
  }

  Optional<ObservedVersion> greatestKnown() {
    return knownVersions.isEmpty() ? Optional.empty() : Optional.of(knownVersions.last());
  }

  /** Returns whether a write has this version, or has an unknown outcome and may have it. */
  boolean mayHaveWritten(ObservedVersion version) {
    return knownVersions.contains(version) || writes.stream().anyMatch(Operation::isUnknown);
  }

  /** Returns whether a write that was not refused may have produced this version and value. */
  boolean mayHaveWritten(ReplicaDump.StoredVersion storedVersion) {
    return writes.stream()
        .filter(write -> write.isAcknowledgedWrite() || write.isUnknown())
        .filter(write -> write.value().equals(storedVersion.value()))
        .anyMatch(
            write -> write.writtenVersion().map(storedVersion.version()::equals).orElse(true));
  }

  private static Set<ObservedVersion> replacedVersions(Action write) {
    if (write instanceof Action.Write put) {
      return put.replacedVersions();
    }
    if (write instanceof Action.Delete delete) {
      return delete.replacedVersions();
    }
    return write instanceof Action.WriteIf put
        ? put.expected().map(Set::of).orElseGet(Set::of)
        : Set.of();
  }
}
