package dev.isochrone.chaos.report;

import dev.isochrone.chaos.result.FaultSpan;
import java.util.ArrayList;
import java.util.List;

/**
 * Places the bars of faults and their names in lanes, one below the other. A name starts where its
 * bar starts, or further left if it would not fit into the drawing.
 *
 * @param omitted number of faults that found no lane
 */
record FaultLanes(List<Bar> bars, int laneCount, int omitted) {
  private static final int LANES_MAX = 8;
  private static final double GAP = 8;

  /**
   * The place of one fault.
   *
   * @param from the left edge of the bar in pixels; {@code to} is its right edge
   * @param name the left edge of the fault's name in pixels
   */
  record Bar(FaultSpan fault, int lane, double from, double to, double name) {}

  /**
   * Puts each fault into the first free lane.
   *
   * @param faultSpans in the order of their start
   */
  static FaultLanes of(List<FaultSpan> faultSpans, TimeAxis axis) {
    List<Bar> bars = new ArrayList<>();
    List<Double> laneEnds = new ArrayList<>();
    for (FaultSpan fault : faultSpans) {
      double from = axis.x(fault.fromNanos());
      double to = Math.max(axis.x(fault.toNanos()), from + 2);
      double width = Timeline.width(fault.name()) + GAP;
      double name = Math.max(axis.left(), Math.min(from, axis.right() - width));
      int lane = 0;
      while (lane < laneEnds.size() && laneEnds.get(lane) > name) {
        lane++;
      }
      if (lane == LANES_MAX) {
        continue;
      }
      double end = Math.max(to, name + width);
      if (lane == laneEnds.size()) {
        laneEnds.add(end);
      } else {
        laneEnds.set(lane, end);
      }
      bars.add(new Bar(fault, lane, from, to, name));
    }
    return new FaultLanes(List.copyOf(bars), laneEnds.size(), faultSpans.size() - bars.size());
  }
}
