package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The history of one table in one replica, without the entries that wait to be written. An
 * <b>entry</b> says what a row was until a newer version replaced it, and a <b>segment</b> is a
 * file of such entries.
 *
 * @param floor history is complete after this time: no later entry was dropped, and no later
 *     version missed
 * @param disorderedUpTo up to this time, versions have arrived out of order, so several entries of
 *     a row may cover one time. From then on only one does
 * @param segments ascending by their ends, which are all after the floor
 */
record Series(HlcTimestamp floor, HlcTimestamp disorderedUpTo, List<Segment> segments) {
  static final Series EMPTY = new Series(HlcTimestamp.MIN, HlcTimestamp.MIN, List.of());

  long bytes() {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }

  /** The greatest time of a change that the series has or has dropped. */
  HlcTimestamp latest() {
    return segments.isEmpty() ? floor : segments.get(segments.size() - 1).span().latest();
  }

  /** The first segments, which a floor at this time makes useless. */
  List<Segment> endingBy(HlcTimestamp time) {
    int count = 0;
    while (count < segments.size() && !segments.get(count).span().endsAfter(time)) {
      count++;
    }
    return count == 0 ? List.of() : segments.subList(0, count);
  }

  Series withFloor(HlcTimestamp to) {
    int useless = endingBy(to).size();
    return new Series(
        floor.max(to),
        disorderedUpTo,
        useless == 0 ? segments : List.copyOf(segments.subList(useless, segments.size())));
  }

  Series map(UnaryOperator<Segment> change) {
    return new Series(floor, disorderedUpTo, segments.stream().map(change).toList());
  }

  Series withDisorder(HlcTimestamp upTo) {
    return new Series(floor, disorderedUpTo.max(upTo), segments);
  }

  /** Adds a segment. If the series has it from before an append, the new form replaces that one. */
  Series with(Segment segment) {
    List<Segment> next = new ArrayList<>(without(segment).segments);
    next.add(segment);
    next.sort(Comparator.comparing(each -> each.span().latest()));
    return new Series(floor, disorderedUpTo, next);
  }

  Series without(Segment segment) {
    List<Segment> others = segments.stream().filter(it -> it.number() != segment.number()).toList();
    return new Series(floor, disorderedUpTo, others);
  }
}
