package dev.isochrone.zone.sql.fragment;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.store.Computation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the outputs of a fragment, which is a part of a query's plan that runs at the
 * partitions. A {@link Gather} collects the outputs asynchronously, and this class lets the thread
 * of a SQL connection wait for them. It stops the fragment after the last output, and after an
 * error.
 */
public final class FragmentPages extends AbstractIterator<Bytes> implements Computation.Pages {
  private final Gather gather;
  private final Supplier<List<Bytes>> awaitNext;
  private final Deque<Bytes> ready = new ArrayDeque<>();

  /**
   * Creates the iterator.
   *
   * @param awaitNext blocks until {@link Gather#next} has ended, and returns its outputs. An empty
   *     list means that there are no more
   */
  public FragmentPages(Gather gather, Supplier<List<Bytes>> awaitNext) {
    this.gather = gather;
    this.awaitNext = awaitNext;
  }

  @Override
  protected @Nullable Bytes computeNext() {
    boolean hasNext = false;
    try {
      hasNext = !ready.isEmpty() || ready.addAll(awaitNext.get());
      return hasNext ? ready.remove() : endOfData();
    } finally {
      if (!hasNext) {
        close();
      }
    }
  }

  @Override
  public void close() {
    gather.close();
  }
}
