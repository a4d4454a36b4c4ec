package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The history of one table in one replica, without the entries that wait to be written.
 *
 * @param floor no entry that changed after this time was dropped, and no version after it skipped
 * @param gap the rows came from another replica at this time, without their history. It acts like
 *     the floor, but a copy of that history closes it; MIN if there is none
 * @param disorderedUpTo from this time on, only one version of a row covers each time
 * @param segments about in the order of time; each ends after the floor
 */
record Series(
    HlcTimestamp floor, HlcTimestamp gap, HlcTimestamp disorderedUpTo, List<Segment> segments) {
  static final Series EMPTY =
      new Series(HlcTimestamp.MIN, HlcTimestamp.MIN, HlcTimestamp.MIN, List.of());

  /** The earliest time that can be read. */
  HlcTimestamp completeFrom() {
    return floor.max(gap);
  }

  long bytes() {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }

  /** The greatest time of a change that history has or has missed. */
  HlcTimestamp latest() {
    return segments.stream()
        .map(segment -> segment.span().latest())
        .reduce(completeFrom(), HlcTimestamp::max);
  }

  Series withFloor(HlcTimestamp to) {
    List<Segment> kept =
        segments.isEmpty()
            ? segments
            : segments.stream().filter(segment -> segment.span().endsAfter(to)).toList();
    return new Series(
        floor.max(to), gap.isAfter(to) ? gap : HlcTimestamp.MIN, disorderedUpTo, kept);
  }

  Series withGap(HlcTimestamp at) {
    return new Series(floor, at, disorderedUpTo, segments);
  }

  Series withDisorder(HlcTimestamp upTo) {
    return new Series(floor, gap, disorderedUpTo.max(upTo), segments);
  }

  /** Adds a segment, or replaces its shorter form. */
  Series with(Segment segment) {
    List<Segment> next = new ArrayList<>(without(segment).segments);
    next.add(segment);
    next.sort(Comparator.comparing(each -> each.span().latest()));
    return new Series(floor, gap, disorderedUpTo, next);
  }

  Series without(Segment segment) {
    List<Segment> others = segments.stream().filter(it -> it.number() != segment.number()).toList();
    return new Series(floor, gap, disorderedUpTo, others);
  }
}
