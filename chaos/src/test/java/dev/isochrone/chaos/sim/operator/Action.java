package dev.isochrone.chaos.sim.operator;

import com.google.common.collect.Sets;
import dev.isochrone.chaos.sim.SimulationScheduler;
import java.util.Collection;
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
  MOVE(4, run -> run.operator().move(run.plainRows(), run.anySite())),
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
  DESTROY(1, run -> run.faults().destroy(run.site())),

  // Only seeds with transactions have the following ones.
  MOVE_TRANSACTIONAL(6, run -> run.operator().move(run.transactionalRows(), run.anySite())),
  DOUBT(3, run -> run.faults().leaveInDoubt()),
  WRONG_CLOCK(3, run -> run.faults().wrongClock(run.site())),
  FAIL_OVER_TO_STANDBYS(4, run -> run.operator().failOverAlone(run.site())),

  // Only seeds with relocations have the following ones.
  RELOCATE(10, run -> run.relocator().begin()),
  CANCEL_RELOCATION(1, run -> run.relocator().cancel()),

  // Only seeds with drops have the following ones.
  DROP(4, run -> run.operator().drop()),
  UNDROP(6, run -> run.operator().undrop()),

  // Only runs that name them have the following ones.
  FAIL_OVER_BEHIND(4, run -> run.operator().failOverBehind(run.site())),
  LOSE_REGION(20, OperatorRun::loseRegion),
  LOSE_STANDBY(20, OperatorRun::beginLossOfStandby),
  LOSE_HEIR(20, OperatorRun::continueLossOfHeir);

  static final Set<Action> AROUND_ONE_FAILOVER =
      Sets.immutableEnumSet(
          FAIL_OVER_TO_STANDBYS,
          FAIL_OVER_BEHIND,
          LEASES,
          SPLIT,
          MERGE,
          DRAIN,
          PAUSE_LINK,
          RESUME_LINK,
          KILL,
          PAUSE,
          ISOLATE,
          CUT_LINK,
          EMPTY_DISK,
          DOUBT,
          WRONG_CLOCK);

  private static final Set<Action> ALWAYS = Sets.immutableEnumSet(MOVE, RELOCATE, DROP, UNDROP);

  private final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
  private final Consumer<OperatorRun> begin;

  Action(int weight, Consumer<OperatorRun> begin) {
    this.weight = weight;
    this.begin = begin;
  }

  /** The actions that a seed may have. */
  static List<Action> of(long seed) {
    return Stream.of(values())
        .filter(action -> action.isIn(Play.of(seed), /* isOdd= */ seed % 2 == 1))
        .toList();
  }

  /**
   * Half of the seeds with transactions lose no writes. No domain may lose its last region, so
   * those with domains either lose one region, or remove some and get older disks.
   */
  private boolean isIn(Play play, boolean isOdd) {
    boolean isBasic = compareTo(MOVE_TRANSACTIONAL) < 0;
    boolean relocates = this == RELOCATE || this == CANCEL_RELOCATION;
    if (this == DROP || this == UNDROP) {
      return play == Play.DROPS;
    } else if (compareTo(FAIL_OVER_BEHIND) >= 0) {
      return false;
    }
    return switch (play) {
      case PLAIN -> isBasic;
      case DROPS -> isBasic && this != FINALIZE;
      case TRANSACTIONS, FEEDS -> this != FINALIZE && !relocates && (isOdd || !canLoseWrites());
      case DOMAINS ->
          (isBasic || relocates)
              && this != FINALIZE
              && this != FORGET
              && (isOdd ? this != REMOVE && this != OLDER_DISKS : this != DESTROY);
      case RELOCATED_TRANSACTIONS -> this != FINALIZE && !canLoseWrites();
    };
  }

  /** Some of these actions. Leaving some out lets the others meet more often. */
  static List<Action> some(List<Action> actions, SimulationScheduler scheduler) {
    return actions.stream()
        .filter(action -> ALWAYS.contains(action) || scheduler.chance(60))
        .toList();
  }

  /** Each action as often as its weight says. */
  static List<Action> weighted(Collection<Action> actions) {
    return actions.stream()
        .sorted()
        .flatMap(action -> Collections.nCopies(action.weight, action).stream())
        .toList();
  }

  /** Before an upgrade has ended, the product can't keep all promises in these. */
  boolean canLoseWrites() {
    return this == FAIL_OVER
        || this == FAIL_OVER_TO_STANDBYS
        || this == FAIL_OVER_BEHIND
        || this == LOSE_REGION
        || this == LOSE_STANDBY
        || this == LOSE_HEIR
        || this == FORGET
        || this == OLDER_DISKS
        || this == DESTROY;
  }

  void begin(OperatorRun run) {
    begin.accept(run);
  }
}
