package dev.isochrone.chaos.sim.operator;

import dev.isochrone.chaos.sim.SimulationScheduler;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What can begin at any time, whatever is under way. A new operation needs a line here, and a
 * method of {@link Operator}.
 */
enum Action {
  MOVE(4, run -> run.operator().move(run.anySite())),
  FAIL_OVER(3, run -> run.operator().failOver(run.site(), run.heir())),
  FAIL_BACK(3, run -> run.operator().failBack(run.site())),
  LEASES(1, run -> run.operator().setLeases()),
  ADD(1, run -> run.operator().addRegion()),
  REMOVE(1, run -> run.operator().remove(run.site(), run.heir())),
  FORGET(2, run -> run.operator().forget(run.site(), run.heir())),
  SPLIT(2, run -> run.operator().split(run.site())),
  MERGE(3, run -> run.operator().merge(run.site())),
  DRAIN(1, run -> run.operator().drain(run.site())),
  ROTATE_KEY(2, run -> run.operator().rotateKey(run.site())),
  PAUSE_LINK(1, run -> run.operator().pauseLink(run.site(), run.anySite(), true)),
  RESUME_LINK(2, run -> run.operator().pauseLink(run.site(), run.anySite(), false)),
  ACCEPT_LOSS(1, run -> run.operator().acceptLoss(run.site())),
  FINALIZE(1, run -> run.operator().finalizeUpgrade()),

  KILL(2, run -> run.faults().kill(run.site())),
  PAUSE(2, run -> run.faults().pause(run.site())),
  ISOLATE(2, run -> run.faults().isolate(run.site())),
  CUT_LINK(2, run -> run.faults().cutLink(run.site(), run.anySite())),
  EMPTY_DISK(1, run -> run.faults().emptyDisk(run.site())),
  OLDER_DISKS(3, run -> run.faults().olderDisks(run.site())),
  DESTROY(1, run -> run.faults().destroy(run.site()));

  private final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
  private final Consumer<OperatorRun> begin;

  Action(int weight, Consumer<OperatorRun> begin) {
    this.weight = weight;
    this.begin = begin;
  }

  /**
   * The actions of one seed, each as often as its weight says. Leaving some out lets the others
   * meet more often.
   */
  static List<Action> choose(SimulationScheduler scheduler, Set<Action> allowed) {
    return Stream.of(values())
        .filter(allowed::contains)
        .filter(
            action -> action == MOVE || allowed.size() < values().length || scheduler.chance(60))
        .flatMap(action -> Collections.nCopies(action.weight, action).stream())
        .toList();
  }

  /** Before an upgrade has ended, the product can't keep all promises in these. */
  boolean needsNewestFormats() {
    return this == FAIL_OVER || this == FORGET || this == OLDER_DISKS || this == DESTROY;
  }

  void begin(OperatorRun run) {
    begin.accept(run);
  }
}
