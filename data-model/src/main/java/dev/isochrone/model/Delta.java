package dev.isochrone.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The objects that only one of two collections has, compared by identity. So a changed object is in
 * both lists, in its two forms. No collection may have an object twice.
 */
public record Delta<V>(List<V> removed, List<V> added) {
  /** For the values of two versions of a {@link SharedMap}, this looks only at changed chunks. */
  public static <V> Delta<V> between(Collection<V> before, Collection<V> after) {
    return before instanceof SharedMap.Values<V> earlier
            && after instanceof SharedMap.Values<V> later
        ? ofChunks(earlier.chunks, later.chunks)
        : ofLists(new ArrayList<>(before), new ArrayList<>(after));
  }

  static <V> Delta<V> ofChunks(List<List<V>> before, List<List<V>> after) {
    Delta<List<V>> chunks = ofLists(before, after);
    return ofLists(join(chunks.removed), join(chunks.added));
  }

  @SuppressWarnings("ReferenceEquality") // Equality would compare all unchanged values.
  private static <V> Delta<V> ofLists(List<V> before, List<V> after) {
    int shorter = Math.min(before.size(), after.size());
    int head = 0;
    while (head < shorter && before.get(head) == after.get(head)) {
      head++;
    }
    int tail = 0;
    while (head + tail < shorter
        && before.get(before.size() - tail - 1) == after.get(after.size() - tail - 1)) {
      tail++;
    }
    List<V> earlier = before.subList(head, before.size() - tail);
    List<V> later = after.subList(head, after.size() - tail);
    return new Delta<>(minus(earlier, later), minus(later, earlier));
  }

  private static <V> List<V> minus(List<V> all, List<V> others) {
    Set<V> excluded = Collections.newSetFromMap(new IdentityHashMap<>(others.size()));
    excluded.addAll(others);
    List<V> rest = new ArrayList<>(all);
    rest.removeIf(excluded::contains);
    return rest;
  }

  private static <V> List<V> join(List<List<V>> chunks) {
    List<V> all = new ArrayList<>();
    chunks.forEach(all::addAll);
    return all;
  }

  public Stream<V> both() {
    return Stream.concat(removed.stream(), added.stream());
  }
}
