package dev.isochrone.backup.restore;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of texts that takes 8 to 16 bytes for each, however long they are. A restore uses it to
 * remember the keys of parent rows. It consists of Bloom filters, and adds one whenever the last is
 * full. Not thread-safe.
 */
final class SeenValues {
  private static final double ERROR_RATE = 1e-12;

  /** Each has twice the capacity of the one before it. */
  private final List<BloomFilter<CharSequence>> filters = new ArrayList<>();

  private final long firstCapacity;

  /** How many more texts the last filter takes. */
  private long room;

  SeenValues(long firstCapacity) {
    this.firstCapacity = firstCapacity;
  }

  void add(String value) {
    if (contains(value)) {
      return;
    }
    if (room == 0) {
      room = firstCapacity << filters.size();
      filters.add(BloomFilter.create(Funnels.unencodedCharsFunnel(), room, ERROR_RATE));
    }
    filters.get(filters.size() - 1).put(value);
    room--;
  }

  /** True for every added text, and for almost no other. */
  boolean contains(String value) {
    return filters.stream().anyMatch(filter -> filter.mightContain(value));
  }
}
