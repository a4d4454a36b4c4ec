package dev.isochrone.chaos.check;

import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.ObservedVersion;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The writes and reads of one key, and the version each read returned. If an answer contains no
 * version, the version is derived from the value, provided that only one operation wrote the value.
 */
final class KeyHistory {
  private final List<Operation> writes;
  private final List<Operation> reads;
  private final Map<String, List<Operation>> writesByValue = new HashMap<>();

  /**
   * @param operations operations on one key, including all of its writes
   */
  KeyHistory(List<Operation> operations) {
    writes = operations.stream().filter(operation -> !operation.action().isRead()).toList();
    reads =
        operations.stream()
            .filter(operation -> operation.answer().orElse(null) instanceof Answer.ReadResult)
            .toList();
    for (Operation write : writes) {
      write
          .value()
          .ifPresent(
              value -> writesByValue.computeIfAbsent(value, _ -> new ArrayList<>()).add(write));
    }
  }

  List<Operation> writes() {
    return writes;
  }

  /** Returns all answered reads, of every level. */
  List<Operation> reads() {
    return reads;
  }

  /** Returns the writes that tried to store this value, whatever their outcome. */
  List<Operation> writesOf(String value) {
    return writesByValue.getOrDefault(value, List.of());
  }

  /**
   * Returns the versions of all acknowledged writes, as far as the answers contained them. Each is
   * a <b>floor</b>: a version with the operation by which a client learned it. Later reads must
   * show at least that version.
   */
  List<KnownVersionTimeline.Floor> acknowledgedVersions() {
    List<KnownVersionTimeline.Floor> floors = new ArrayList<>();
    for (Operation write : writes) {
      write
          .writtenVersion()
          .ifPresent(version -> floors.add(new KnownVersionTimeline.Floor(version, write)));
    }
    return floors;
  }

  /** Returns the versions that these reads returned, as far as they are known. */
  List<KnownVersionTimeline.Floor> readVersions(List<Operation> someReads) {
    List<KnownVersionTimeline.Floor> floors = new ArrayList<>();
    someReads.forEach(read ->
        readVersion(read)
            .ifPresent(version -> floors.add(new KnownVersionTimeline.Floor(version, read))));
    return floors;
  }

  /**
   * Returns the greatest version that a read returned; empty if it returned none or none is known.
   */
  Optional<ObservedVersion> readVersion(Operation read) {
    return values(read).stream()
        .flatMap(versionedValue -> version(versionedValue).stream())
        .max(ObservedVersion::compareTo);
  }

  /** Returns whether a read returned values whose versions are all unknown. */
  boolean isVersionUnknown(Operation read) {
    return !values(read).isEmpty() && readVersion(read).isEmpty();
  }

  /**
   * Returns whether a read shows this version or a newer one.
   *
   * <p>A read that returned nothing counts as showing it if the key may have been deleted since
   * that version. A read whose version is unknown also counts as showing it.
   */
  boolean hasReadAtLeast(Operation read, ObservedVersion floor) {
    if (values(read).isEmpty()) {
      return writes.stream().anyMatch(write -> mayHaveDeleted(write, floor, read));
    }
    return readVersion(read).map(version -> version.compareTo(floor) >= 0).orElse(true);
  }

  static List<VersionedValue> values(Operation read) {
    return read.answer().orElse(null) instanceof Answer.ReadResult readResult
        ? readResult.values()
        : List.of();
  }

  private static boolean mayHaveDeleted(Operation write, ObservedVersion floor, Operation read) {
    return write.action() instanceof Action.Delete
        && !write.isRefused()
        && !read.precedes(write)
        && write.writtenVersion().map(version -> version.compareTo(floor) >= 0).orElse(true);
  }

  private Optional<ObservedVersion> version(VersionedValue versionedValue) {
    if (versionedValue.version().isPresent() || versionedValue.value().isEmpty()) {
      return versionedValue.version();
    }
    List<Operation> writers = writesOf(versionedValue.value().get());
    return writers.size() == 1 ? writers.get(0).writtenVersion() : Optional.empty();
  }
}
