package dev.isochrone.zone.partition.dedup;

import dev.isochrone.zone.store.session.CachedResult;
import java.util.Arrays;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The cached results of the writes of one client session. A client numbers its writes by
 * <b>sequence</b>, and a repeated write gets its cached result instead of being applied again.
 *
 * <p>The results ascend by sequence. Nearly every write adds a result at the end and drops the
 * first one, which takes constant time here. Any other insertion moves the results behind it. Not
 * thread-safe.
 */
final class SessionResults {
  private static final int ROOM_MIN = 4;

  // Both are in use from `first` to before `end`.
  private long[] sequences = new long[ROOM_MIN];
  private @Nullable CachedResult[] results = new CachedResult[ROOM_MIN];
  private int first;
  private int end;

  int size() {
    return end - first;
  }

  boolean isEmpty() {
    return first == end;
  }

  /** The lowest sequence. There must be a result. */
  long firstSequence() {
    return sequences[first];
  }

  /** The highest sequence. There must be a result. */
  long lastSequence() {
    return sequences[end - 1];
  }

  @Nullable CachedResult get(long sequence) {
    int index = search(sequence);
    return index < 0 ? null : results[index];
  }

  /** Adds a result; false if the sequence already has one, which stays. */
  boolean add(long sequence, CachedResult result) {
    if (end == sequences.length) {
      resize();
    }
    int found = search(sequence);
    if (found >= 0) {
      return false;
    }
    int index = -found - 1;
    if (index < end) {
      System.arraycopy(sequences, index, sequences, index + 1, end - index);
      System.arraycopy(results, index, results, index + 1, end - index);
    }
    sequences[index] = sequence;
    results[index] = result;
    end++;
    return true;
  }

  /** Removes and returns the result of the lowest sequence. There must be one. */
  CachedResult removeFirst() {
    CachedResult removed = Objects.requireNonNull(results[first]);
    results[first++] = null;
    if (sequences.length > 8 * (size() + ROOM_MIN)) {
      resize();
    }
    return removed;
  }

  /** Returns a copy. */
  SortedMap<Long, CachedResult> toMap() {
    SortedMap<Long, CachedResult> map = new TreeMap<>();
    for (int i = first; i < end; i++) {
      map.put(sequences[i], Objects.requireNonNull(results[i]));
    }
    return map;
  }

  /** The index of a sequence; if it has no result, minus one minus the index where it belongs. */
  private int search(long sequence) {
    return isEmpty() || sequence > lastSequence()
        ? -end - 1
        : Arrays.binarySearch(sequences, first, end, sequence);
  }

  /** Moves the results to the start of arrays that have room for as many more. */
  private void resize() {
    int size = size();
    int to = first + 2 * size + ROOM_MIN;
    sequences = Arrays.copyOfRange(sequences, first, to);
    results = Arrays.copyOfRange(results, first, to);
    first = 0;
    end = size;
  }
}
