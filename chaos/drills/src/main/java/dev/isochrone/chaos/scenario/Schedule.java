package dev.isochrone.chaos.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The faults of one round of a drill as a sequence of steps. A drill can repeat its faults for
 * several rounds.
 */
public record Schedule(List<Step> steps) {
  /** At the same instant, faults end before others begin. */
  private static final Comparator<Step> ORDER =
      Comparator.comparing(Step::at).thenComparing(Step::begins).thenComparingInt(Step::number);

  public Schedule {
    steps = steps.stream().sorted(ORDER).toList();
  }

  /**
   * A fault begins or ends.
   *
   * @param at time since the start of the round
   * @param number position of the fault in the drill
   */
  public record Step(Duration at, int number, TimedFault fault, boolean begins) {}

  /** Returns the steps of these faults. A flapping fault begins and ends several times. */
  public static Schedule of(List<TimedFault> timedFaults) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < timedFaults.size(); i++) {
      TimedFault fault = timedFaults.get(i);
      Duration period = fault.flapping().orElse(fault.duration());
      for (Duration from = fault.after();
          from.compareTo(fault.end()) < 0;
          from = from.plus(period.multipliedBy(2))) {
        Duration to = from.plus(period);
        steps.add(new Step(from, i, fault, /* begins= */ true));
        steps.add(new Step(to.compareTo(fault.end()) < 0 ? to : fault.end(), i, fault, false));
      }
    }
    return new Schedule(steps);
  }
}
