package dev.isochrone.region.homes;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.DepartureCalls;
import dev.isochrone.region.core.OperationDriver;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.homes.HomeCommand.AdvanceCut;
import dev.isochrone.wire.failover.CutAnswer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the open cuts of failovers through their two stages, while this controller leads the global
 * directory. A cut is the time to which the heirs revert the failed region's writes, so that no
 * transaction is torn. Both stages ask the leaders of all partitions of the heirs:
 *
 * <ol>
 *   <li>Each leader answers up to which time it has the failed region's transactions. The earliest
 *       answer is recorded as the time of the cut.
 *   <li>Each leader reverts the later writes, and answers with a time after that work. The latest
 *       answer is recorded as the end of the cut.
 * </ol>
 *
 * <p>The base class runs an attempt for each cut in rounds. An attempt yields the command for the
 * next stage, or an <b>obstacle</b>: a text that says what the cut waits for. Thread-safe; never
 * blocks.
 */
final class CutDriver extends OperationDriver<AdvanceCut> {
  private static final Logger LOG = LoggerFactory.getLogger(CutDriver.class);

  private final DepartureCalls calls;

  CutDriver(ControlPlane controlPlane, DepartureCalls calls) {
    super(controlPlane);
    this.calls = calls;
  }

  @Override
  protected void attemptAll(GlobalDirectoryState state) {
    for (Cut cut : state.homes().versions().openCuts()) {
      attempt(name(cut.region()), () -> survey(state.directory(), cut));
    }
  }

  Optional<String> waitsFor(Region region) {
    return obstacleOf(name(region));
  }

  private static String name(Region region) {
    return "the cut of " + region;
  }

  private CompletableFuture<Outcome<AdvanceCut>> survey(Directory directory, Cut cut) {
    return all(heirs(directory, cut).stream().map(heir -> ask(directory, heir, cut)).toList())
        .thenApply(answers -> decide(directory, cut, answers));
  }

  /**
   * The regions that have inherited rows of transactional tables in the cut's failover. It leaves
   * out an heir that is lost, or failed over in turn, because that heir would never answer.
   */
  private static List<RegionEntry> heirs(Directory directory, Cut cut) {
    Set<Region> homes =
        directory.tables().values().stream()
            .filter(table -> table.attributes().isTransactional())
            .flatMap(table -> TableHomes.of(directory, table).stream())
            .filter(home -> cut.hasTaken(home.former()))
            .map(Home::region)
            .filter(region -> !directory.overrides().versions().isFailedOver(region))
            .collect(Collectors.toSet());
    return DepartureCalls.survivors(directory).stream()
        .filter(region -> homes.contains(region.region()))
        .toList();
  }

  private CompletableFuture<Outcome<List<HlcTimestamp>>> ask(
      Directory directory, RegionEntry heir, Cut cut) {
    return all(heir.layout().partitions().stream()
            .map(partition ->
                calls.cut(directory, new OriginPartition(heir.origin(), partition.id()), cut))
            .toList())
        .thenApply(answers -> times(heir.region(), answers));
  }

  /**
   * The times in an heir's answers, if these cover all slots, and otherwise the obstacle. It counts
   * slots instead of partitions, because splits and merges may be ahead of the known layout.
   */
  static Outcome<List<HlcTimestamp>> times(Region heir, List<Outcome<CutAnswer>> answers) {
    BitSet slots = new BitSet();
    List<HlcTimestamp> times = new ArrayList<>();
    String obstacle = "a partition was split or merged meanwhile";
    for (Outcome<CutAnswer> answer : answers) {
      if (answer instanceof Outcome.Done<CutAnswer> done) {
        done.value().slots().forEach(range -> slots.set(range.first(), range.last() + 1));
        times.add(done.value().time());
      } else {
        obstacle = ((Outcome.Refused<CutAnswer>) answer).refusal().message();
      }
    }
    return slots.cardinality() == Slot.COUNT
        ? Outcome.done(times)
        : waitFor(heir + ": " + obstacle);
  }

  /**
   * Turns the heirs' answers into the command for the next stage, or returns the first obstacle. If
   * the cut has no time yet, this is the first stage, and the earliest answer counts; otherwise the
   * latest. The command names the home version at which the heirs were asked, and has no effect if
   * the homes or the cut have changed since.
   */
  private static Outcome<AdvanceCut> decide(
      Directory directory, Cut cut, List<Outcome<List<HlcTimestamp>>> heirs) {
    List<HlcTimestamp> times = new ArrayList<>();
    for (Outcome<List<HlcTimestamp>> heir : heirs) {
      if (heir instanceof Outcome.Refused<?> refused) {
        return refused.as();
      }
      heir.toOptional().ifPresent(times::addAll);
    }
    HlcTimestamp time =
        cut.at().isEmpty()
            ? times.stream().reduce(HlcTimestamp.MAX, HlcTimestamp::min)
            : times.stream().reduce(HlcTimestamp.MIN, HlcTimestamp::max);
    LOG.info("the cut of {} {} at {}", cut.region(), cut.at().isEmpty() ? "is" : "ends", time);
    return Outcome.done(new AdvanceCut(cut, directory.overrides().versions().current(), time));
  }

  private static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }
}
