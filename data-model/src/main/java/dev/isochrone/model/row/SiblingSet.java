package dev.isochrone.model.row;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The versions of a row in a multi-master table, none of which was seen by the writer of another.
 * Usually there is one. Several versions are siblings, until a client that has read them writes the
 * row.
 *
 * <p>Each version has a <b>context</b>, which says what its writer had seen of the row: for each
 * origin, all versions up to a time. The context <b>covers</b> these versions, and the write
 * replaces them.
 *
 * @param versions 1 to 255 versions by stamp. No version's context covers another version, and each
 *     version is newer than its context.
 */
public record SiblingSet(SortedMap<Stamp, RowVersion> versions) {
  public static final int SIBLINGS_MAX = 255;

  public SiblingSet {
    SortedMap<Stamp, RowVersion> ascending = new TreeMap<>();
    ascending.putAll(versions);
    versions = Collections.unmodifiableSortedMap(ascending);
    if (versions.isEmpty() || versions.size() > SIBLINGS_MAX) {
      throw new IllegalArgumentException(
          "a row has 1 to " + SIBLINGS_MAX + " versions, not " + versions.size());
    }
    versions.forEach(SiblingSet::checkVersion);
    if (versions.size() > 1) {
      checkConcurrent(versions);
    }
  }

  /** A row with a single version. */
  public static SiblingSet of(RowVersion version) {
    return of(List.of(version));
  }

  /** A row with these versions, in any order. Repetitions are ignored. */
  public static SiblingSet of(Collection<RowVersion> versions) {
    SortedMap<Stamp, RowVersion> byStamp = new TreeMap<>();
    for (RowVersion version : versions) {
      RowVersion other = byStamp.put(version.version().stamp(), version);
      if (other != null && !other.equals(version)) {
        throw new IllegalArgumentException(
            "version " + version.version() + " has two different contents");
      }
    }
    return new SiblingSet(byStamp);
  }

  private static void checkVersion(Stamp stamp, RowVersion version) {
    if (version.version().homeEpoch() != 0 || !version.version().stamp().equals(stamp)) {
      throw new IllegalArgumentException(
          "version " + version.version() + " has a home epoch, or not the stamp " + stamp);
    }
    if (!version.context().precedes(stamp)) {
      throw new IllegalArgumentException(
          "version " + version.version() + " is not newer than its context");
    }
  }

  private static void checkConcurrent(SortedMap<Stamp, RowVersion> versions) {
    for (RowVersion version : versions.values()) {
      for (Stamp other : versions.keySet()) {
        if (version.context().covers(other)) {
          throw new IllegalArgumentException(
              "version " + version.version() + " covers its sibling " + other);
        }
      }
    }
  }

  /** The version with the greatest stamp. */
  public RowVersion newest() {
    return Objects.requireNonNull(versions.get(versions.lastKey()));
  }

  /** Whether the row has only one version. */
  public boolean isSingle() {
    return versions.size() == 1;
  }

  /** Whether the row is deleted: all versions are tombstones. */
  public boolean isTombstone() {
    return versions.values().stream().allMatch(RowVersion::tombstone);
  }

  /** The versions that were written in a region, ascending. */
  public List<RowVersion> versionsFrom(Origin origin) {
    return versions.values().stream()
        .filter(version -> version.version().stamp().origin().equals(origin))
        .toList();
  }

  /**
   * The context of a client that has read the whole row: all versions and what their writers had
   * seen.
   */
  public CausalContext context() {
    CausalContext context = seenByWriters();
    for (Stamp stamp : versions.keySet()) {
      context = context.with(stamp);
    }
    return context;
  }

  /** The combined contexts of all versions. */
  public CausalContext seenByWriters() {
    CausalContext context = CausalContext.EMPTY;
    for (RowVersion version : versions.values()) {
      context = context.join(version.context());
    }
    return context;
  }
}
