package dev.isochrone.model.row;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the writer of a version had seen of the row: for each origin, all versions up to and
 * including a time. It is a version vector: two versions of a multi-master row are concurrent if
 * neither's context covers the other's stamp. The context covers the versions that the write
 * replaced, but not the write's own stamp.
 *
 * <p>Versions of rows with a home region are totally ordered, so their context is usually empty. It
 * names only regions whose writes the writer may lack: failed regions, and a home that has started
 * and not yet verified that its disks are its newest.
 *
 * @param upTo for each origin, the time up to which the writer had seen all versions
 */
public record CausalContext(SortedMap<Origin, HlcTimestamp> upTo) {
  /** The context of a writer that has seen nothing. */
  public static final CausalContext EMPTY = new CausalContext(new TreeMap<>());

  public CausalContext {
    SortedMap<Origin, HlcTimestamp> ascending = new TreeMap<>();
    // Not the copy constructor, which would keep the other map's order. The natural order
    // determines the encoded bytes.
    ascending.putAll(upTo);
    upTo = Collections.unmodifiableSortedMap(ascending);
  }

  /** Whether the writer had seen the version with this stamp. */
  public boolean covers(Stamp stamp) {
    HlcTimestamp hlcTimestamp = upTo.get(stamp.origin());
    return hlcTimestamp != null && !stamp.at().isAfter(hlcTimestamp);
  }

  /**
   * Whether this version is the last one the writer had seen from its origin. A time enters a
   * context only when that version is read, so this proves that the writer has read the version.
   * {@link #covers} can also be true because the writer has read only a later version.
   */
  public boolean endsWith(Stamp stamp) {
    return stamp.at().equals(upTo.get(stamp.origin()));
  }

  /** The combined context of two writers. */
  public CausalContext join(CausalContext causalContext) {
    if (causalContext.isEmpty() || equals(causalContext)) {
      return this;
    }
    SortedMap<Origin, HlcTimestamp> joined = new TreeMap<>(upTo);
    causalContext.upTo.forEach((origin, at) -> joined.merge(origin, at, HlcTimestamp::max));
    return new CausalContext(joined);
  }

  /** The context of a writer that has also seen the version with this stamp. */
  public CausalContext with(Stamp stamp) {
    if (covers(stamp)) {
      return this;
    }
    SortedMap<Origin, HlcTimestamp> joined = new TreeMap<>(upTo);
    joined.put(stamp.origin(), stamp.at());
    return new CausalContext(joined);
  }

  /** Whether nothing was seen. */
  public boolean isEmpty() {
    return upTo.isEmpty();
  }

  /** The greatest time in the context; {@link HlcTimestamp#MIN} if it is empty. */
  public HlcTimestamp latest() {
    HlcTimestamp latest = HlcTimestamp.MIN;
    for (HlcTimestamp at : upTo.values()) {
      latest = latest.max(at);
    }
    return latest;
  }

  /**
   * Whether a version with this stamp can have this context: everything in the context must be
   * older than the version.
   */
  public boolean precedes(Stamp stamp) {
    return isEmpty() || stamp.at().isAfter(latest());
  }
}
