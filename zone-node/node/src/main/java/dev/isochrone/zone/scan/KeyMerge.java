package dev.isochrone.zone.scan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.ScanDirection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Merges the pages of several sorted sources by key. A row is <b>ready</b> once each source has
 * ended or was read up to the row's key. For example, if source A was read up to key 7 and B up to
 * 4, the rows up to 4 are ready, and then B is {@code due} for its next page. A source is read
 * again only after its rows are taken, so the merge holds one page of each. Not thread-safe.
 *
 * @param <S> the sources, which share no key
 * @param <R> the rows
 */
public final class KeyMerge<S, R> {
  private final Comparator<Bytes> order;
  private final NavigableMap<Bytes, R> rows;
  private final Set<S> unread;

  /** For each source that has more rows, the key up to which it was read. */
  private final Map<S, Bytes> reached = new HashMap<>();

  private Optional<Bytes> position = Optional.empty();

  public KeyMerge(List<S> sources, ScanDirection direction) {
    this.order = direction.order();
    this.rows = new TreeMap<>(order);
    this.unread = new LinkedHashSet<>(sources);
  }

  /**
   * The sources whose pages after the {@link #position} must be added before the next {@link
   * #take}.
   */
  public List<S> due() {
    return List.copyOf(unread);
  }

  /**
   * Adds a page of a source.
   *
   * @param last the last key that the source has passed; empty at its end
   */
  public void add(S source, Map<Bytes, R> page, Optional<Bytes> last) {
    unread.remove(source);
    rows.putAll(page);
    last.ifPresent(key -> reached.put(source, key));
  }

  /**
   * Takes rows that are ready. The position advances even if there are none. A row above the limit
   * of bytes comes alone.
   *
   * <p>The bound is the earliest key up to which an unfinished source was read; there is none if
   * all sources have ended. If a limit ends the page, ready rows remain and no source becomes due.
   * Otherwise all rows up to the bound are taken, and the sources that stand at the bound become
   * due.
   */
  public List<R> take(int rowsMax, int bytesMax, ToIntFunction<R> size) {
    Optional<Bytes> bound = reached.values().stream().min(order);
    NavigableMap<Bytes, R> ready =
        bound.map(key -> rows.headMap(key, /* inclusive= */ true)).orElse(rows);
    List<R> page = new ArrayList<>();
    long bytes = 0;
    for (var next = ready.firstEntry(); next != null; next = ready.firstEntry()) {
      bytes += size.applyAsInt(next.getValue());
      if (page.size() == rowsMax || (bytes > bytesMax && !page.isEmpty())) {
        return page;
      }
      page.add(next.getValue());
      position = Optional.of(next.getKey());
      ready.remove(next.getKey());
    }
    position = bound;
    reached.forEach((source, key) -> {
      if (key.equals(bound.orElseThrow())) {
        unread.add(source);
      }
    });
    // A source that is due has no entry in `reached` until its next page is added.
    unread.forEach(reached::remove);
    return page;
  }

  /** The key up to which all rows are taken; empty at the beginning and at the end. */
  public Optional<Bytes> position() {
    return position;
  }
}
