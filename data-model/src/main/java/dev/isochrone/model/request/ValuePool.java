package dev.isochrone.model.request;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Hands out the reserved values of a sequence in ascending order, each at most once. The leader of
 * the sequence's counter keeps the pool in memory, and all nodes of its region draw from it, so ids
 * ascend within the region. The pool does not reserve values itself: a caller reserves them, and
 * offers them with a draw. Losing a pool or an answer only leaves a gap. Thread-safe.
 */
public final class ValuePool {
  /**
   * A request that first adds the offered values to a pool, and then takes up to {@code count} of
   * its least values.
   *
   * @param epoch changes when the sequence is set to another position
   * @param pool the id of the pool for which the offer is meant. Another pool ignores the offer, so
   *     a repeated draw can't put the same values into two pools
   * @param offer values that the caller has reserved after it learned that id
   */
  public record Draw(long epoch, int count, long pool, List<Long> offer) {}

  /**
   * The answer to a draw. It has fewer values than requested if the pool has run out.
   *
   * @param pool this pool's id, which the caller needs for an offer
   * @param previous the last value that any caller got before this draw. A caller that caches
   *     values sees from it whether another caller has drawn since
   */
  public record Drawn(long pool, long previous, List<Long> values) {}

  private final long id;
  private long[] values = {};
  private int next;
  private long last = Long.MIN_VALUE;

  /** Creates an empty pool. No other pool of the sequence may ever have its id. */
  public ValuePool(long id) {
    this.id = id;
  }

  public synchronized Drawn draw(Draw draw) {
    long previous = last;
    if (draw.pool() == id && !draw.offer().isEmpty()) {
      LongStream offered = draw.offer().stream().mapToLong(Long::longValue);
      values =
          LongStream.concat(Arrays.stream(values), offered)
              .filter(value -> value > previous)
              .sorted()
              .distinct()
              .toArray();
      next = 0;
    }
    List<Long> taken = new ArrayList<>();
    while (taken.size() < draw.count() && next < values.length) {
      last = values[next++];
      taken.add(last);
    }
    return new Drawn(id, previous, taken);
  }
}
