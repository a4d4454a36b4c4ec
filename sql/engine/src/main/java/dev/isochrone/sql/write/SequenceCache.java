package dev.isochrone.sql.write;

import com.google.common.primitives.ImmutableLongArray;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The values of one sequence that a node has and no session has used. Thread-safe.
 *
 * <p>A regional sequence has a counter in each of its homes. In such a home, the values pass
 * through the region's {@link ValuePool}, which all its nodes share, so that they ascend across
 * these nodes. A <b>draw</b> is one request to that pool. For the order to hold, a statement's
 * first value needs a draw that began after the statement did. Statements that wait together share
 * one draw.
 *
 * <p>For other sequences and regions, the node reserves blocks of values, and uses them alone.
 */
final class SequenceCache {
  private static final long LOCK_WAIT_MILLIS = 50;
  private static final int DRAW_VALUES_MAX = 8_000;
  private static final int EXPECTED_MAX = 16;

  /** Counts the draws that have begun. */
  private final AtomicLong draws = new AtomicLong();

  /** Guards the following fields. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The definition under which {@code values} were taken. They are dropped when it changes. */
  private @Nullable SequenceDefinition definition;

  private ImmutableLongArray values = ImmutableLongArray.of();

  /** The number, as {@code draws} counts, of the last draw that has been answered. */
  private long lastAnsweredDraw;

  /** How many values a statement draws at first: as many as the last one has used. */
  private int expected = 1;

  /** Returns the next value. {@code stored} gives the sequence under its committed name. */
  long take(Context context, Sequence sequence, Supplier<Sequence> stored) {
    SequenceDefinition current = sequence.definition().ownedBy(Optional.empty());
    String here = context.store().region().name();
    boolean isPooled = current.homes().filter(homes -> homes.names().contains(here)).isPresent();
    int used = context.sequenceUses().count(sequence.oid());
    long neededDraw = (isPooled && used == 0) ? draws.get() + 1 : 0;
    while (!Uninterruptibles.tryLockUninterruptibly(
        lock, LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      context.checkCancelled();
    }
    try {
      values = current.equals(definition) ? values : ImmutableLongArray.of();
      definition = current;
      while (values.isEmpty() || lastAnsweredDraw < neededDraw) {
        SequenceCounter counter = SequenceCounter.near(context, stored.get());
        if (isPooled) {
          // A statement that has used many values draws as many again, plus one for each waiting
          // thread.
          draw(counter, Math.max(expected, used) + lock.getQueueLength());
        } else {
          values = ImmutableLongArray.copyOf(counter.reserve(1));
        }
      }
      long value = values.get(0);
      values = values.subArray(1, values.length());
      context.sequenceUses().setCount(sequence.oid(), Math.min(used + 1, DRAW_VALUES_MAX));
      expected = Math.min(used + 1, EXPECTED_MAX);
      return value;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Draws from the pool, and refills the pool with a newly reserved block if it is empty. The
   * values left from earlier draws are kept only if no other node has drawn later ones.
   */
  private void draw(SequenceCounter counter, int wanted) {
    long number = draws.incrementAndGet();
    ValuePool.Drawn drawn = counter.draw(Math.max(0, wanted - values.length()), 0, List.of());
    if (values.isEmpty() && drawn.values().isEmpty()) {
      drawn = counter.draw(wanted, drawn.pool(), counter.reserve(wanted));
    } else if (!values.isEmpty() && values.get(values.length() - 1) != drawn.previous()) {
      values = ImmutableLongArray.of();
    }
    values = ImmutableLongArray.builder().addAll(values).addAll(drawn.values()).build();
    lastAnsweredDraw = number;
  }
}
