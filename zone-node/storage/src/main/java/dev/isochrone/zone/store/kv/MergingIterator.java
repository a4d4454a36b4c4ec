package dev.isochrone.zone.store.kv;

import com.google.common.collect.AbstractIterator;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges sorted iterators. If several have a key, it returns the element of the first one. There
 * are only a few sources, so a linear search finds the next key.
 */
public final class MergingIterator<T> extends AbstractIterator<T> {
  private final List<Source> sources = new ArrayList<>();
  private final Function<T, Bytes> keyOf;
  private final Comparator<Bytes> order;

  /** An iterator, and its next element once that is needed. */
  private final class Source {
    private final Iterator<T> rest;
    private @Nullable T head;
    private Bytes key = Bytes.EMPTY;

    Source(Iterator<T> rest) {
      this.rest = rest;
    }

    boolean hasHead() {
      if (head == null && rest.hasNext()) {
        head = rest.next();
        key = keyOf.apply(head);
      }
      return head != null;
    }
  }

  private MergingIterator(
      List<Iterator<T>> newestFirst, Function<T, Bytes> keyOf, ScanDirection direction) {
    this.keyOf = keyOf;
    this.order = direction.order();
    newestFirst.forEach(source -> sources.add(new Source(source)));
  }

  public static <T> Iterator<T> of(
      List<Iterator<T>> newestFirst, Function<T, Bytes> keyOf, ScanDirection direction) {
    return newestFirst.size() == 1
        ? newestFirst.get(0)
        : new MergingIterator<>(newestFirst, keyOf, direction);
  }

  @Override
  protected @Nullable T computeNext() {
    Source first = null;
    for (Source source : sources) {
      if (source.hasHead()) {
        int comparison = first == null ? -1 : order.compare(source.key, first.key);
        if (comparison < 0) {
          first = source;
        } else if (comparison == 0) {
          source.head = null; // A newer source hides it.
        }
      }
    }
    if (first == null) {
      return endOfData();
    }
    T next = first.head;
    first.head = null;
    return next;
  }
}
