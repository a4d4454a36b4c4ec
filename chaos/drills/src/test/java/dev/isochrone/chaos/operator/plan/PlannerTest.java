package dev.isochrone.chaos.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.isochrone.chaos.operator.plan.Shape.Node;
import dev.isochrone.chaos.operator.plan.Shape.Partition;
import dev.isochrone.chaos.operator.plan.Shape.Region;
import dev.isochrone.chaos.operator.plan.Step.Verb;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlannerTest {
  private static final int SEEDS = 50;

  /** The nine main stories, and a new region after each of the three that end one. */
  private static final int ONE_TURN = 12;

  private static final Shape FIRST =
      new Shape(
          List.of(region("wide", "a", "b", "c"), region("east", "a"), region("west", "a")),
          /* isUpgradeDue= */ false);

  private static final List<List<Round>> RUNS =
      LongStream.range(0, SEEDS).mapToObj(seed -> rounds(seed * 1_000, 2 * ONE_TURN)).toList();

  @Test
  void next_sameSeed_givesTheSameRounds() {
    assertThat(rounds(0, 2 * ONE_TURN)).isEqualTo(RUNS.get(0)).isNotEqualTo(RUNS.get(1));
  }

  @Test
  void next_seedAndMainStoryOfALaterRound_repeatsThatRound() {
    Planner planner = new Planner(7, Set.of());
    Round first = planner.next(FIRST);
    Round second = planner.next(FIRST);

    assertThat(second.main()).isNotEqualTo(first.main());
    assertThat(new Planner(second.seed(), Set.of(second.main())).next(FIRST)).isEqualTo(second);
  }

  @Test
  void new_sideStoryAsMainStory_namesTheMainStories() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Planner(1, Set.of(Story.SPLIT)))
        .withMessageContaining("heir-lost");
  }

  /** Each of these once lost writes or stopped a cluster. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        // A split while one node is down; then another one is lost, and the first one returns.
        "kill (wide-.);.* partition split wide .* (empty-disk|discard) (?!\\1)wide-.; start \\1;",
        // A failback to a region that was restored from older disks.
        "copy-disk (\\S+);.* failover \\1 .* revert-disk \\1;.* failback \\1",
        // The nodes of a failed-over region run without its controller, and without leases.
        "leases --off;.* kill (\\S+)-controller;.* failover \\1;.* start nodes of \\1; wait [34].s",
        // A failover to a third region while a move waits for its link.
        "pause --from (\\S+) --to (\\S+);.* move \\S+ \\1 --to \\2 .* failover \\1 --to (?!\\2;)",
        // A region with a lease is forgotten while it runs.
        "leases --length .* cut (\\S+);.* forget \\1 ",
        // The heir is forgotten before it has the late writes.
        "pause --from (\\S+) --to (\\S+);.* failover \\1 --to \\2;.* forget \\2 ",
        // A controller loses its disk after a vote has left.
        "forget (\\S+) .* empty-disk (?!\\1-controller)\\S+-controller",
        // A replica catches up from the only complete one.
        "kill (wide-.);.* start \\1; isochrone node replace"
      })
  void next_withinOneTurn_reachesTheCombination(String combination) {
    Pattern pattern = Pattern.compile(combination);

    assertThat(RUNS)
        .allSatisfy(run ->
            assertThat(lines(run.subList(0, ONE_TURN)))
                .anyMatch(line -> pattern.matcher(line).find()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "partition split",
        "partition merge",
        "node replace",
        "node drain",
        "home move",
        "region failover",
        "region failback",
        "add-region",
        "region remove",
        "region forget",
        "region leases",
        "encryption rotate",
        "accept-loss",
        "upgrade finalize",
        "; kill ",
        "; pause ",
        "; cut ",
        "empty-disk",
        "revert-disk"
      })
  void next_withinTwoTurns_usesEveryOperationAndFault(String words) {
    assertThat(RUNS)
        .allSatisfy(run -> assertThat(lines(run)).anyMatch(line -> line.contains(words)));
  }

  @Test
  void next_overAllSeeds_playsEverySideStoryBesideEveryMainStoryThatAllowsIt() {
    for (Story main : List.copyOf(allRounds().map(Round::main).distinct().toList())) {
      assertThat(
              allRounds()
                  .filter(round -> round.main() == main)
                  .flatMap(round -> round.stories().keySet().stream())
                  .filter(story -> story != main)
                  .distinct())
          .containsExactlyInAnyOrderElementsOf(
              Stream.of(Story.values())
                  .filter(story -> story.role() == Story.Role.SIDE)
                  .filter(story -> !main.excludes().contains(story))
                  .toList());
    }
  }

  /** A story ends at a refused command, so only earlier steps of the same story are certain. */
  @Test
  void next_always_destroysOnlyWhatTheOtherServersCanReplace() {
    allRounds()
        .forEach(round -> {
          List<String> destroyed = new ArrayList<>();
          round.stories().values().forEach(steps -> destroyed.addAll(destroyed(steps)));

          assertThat(Set.copyOf(destroyed))
              .as("%s", round)
              .hasSizeLessThan(2)
              .allMatch(server -> server.startsWith("wide-") || server.endsWith("-controller"));
        });
  }

  @Test
  void next_nodeWithOlderDisk_leavesTheOtherServersAlone() {
    assertThat(allRounds().filter(round -> round.main() == Story.OLDER_NODE))
        .isNotEmpty()
        .allSatisfy(round ->
            assertThat(steps(round))
                .extracting(Step::verb)
                .doesNotContain(Verb.KILL, Verb.PAUSE, Verb.CUT, Verb.DISCARD));
  }

  @Test
  void next_always_keepsTheWideRegionAndSaysWhetherAnotherOneEnds() {
    allRounds()
        .forEach(round -> {
          assertThat(leaving(round)).doesNotContain("wide").hasSizeLessThan(2);
          assertThat(round.main().endsRegion())
              .isEqualTo(!leaving(round).isEmpty() || round.main() == Story.OLDER_REGION);
        });
  }

  @Test
  void next_upgradeIsDue_restartsEveryServerBeforeItFinalizes() {
    Round round =
        new Planner(1, Set.of()).next(new Shape(FIRST.regions(), /* isUpgradeDue= */ true));

    List<Step> steps = round.stories().get(Story.UPGRADE);
    assertThat(steps).filteredOn(step -> step.verb() == Verb.UPGRADE).hasSize(8);
    assertThat(steps).last().hasToString("isochrone upgrade finalize");
  }

  /** Returns the servers that lose data which no earlier step has given to others. */
  private static List<String> destroyed(List<Step> steps) {
    List<String> destroyed = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      String before = steps.subList(0, i).toString();
      if (Set.of(Verb.EMPTY_DISK, Verb.REVERT_DISK, Verb.DISCARD).contains(step.verb())
          && !before.contains("node drain " + step.object())
          && !before.contains("region failover " + step.object())) {
        destroyed.add(step.object());
      }
    }
    return destroyed;
  }

  /** Plans rounds for a cluster that refuses nothing. */
  private static List<Round> rounds(long seed, int count) {
    Planner planner = new Planner(seed, Set.of());
    List<Region> regions = new ArrayList<>(FIRST.regions());
    List<Round> rounds = new ArrayList<>();
    while (rounds.size() < count) {
      Round round = planner.next(new Shape(regions, /* isUpgradeDue= */ false));
      rounds.add(round);
      regions.removeIf(region -> leaving(round).contains(region.name()));
      steps(round)
          .filter(step -> step.verb() == Verb.ADD_REGION)
          .forEach(step -> regions.add(region(step.object(), "a")));
    }
    return rounds;
  }

  private static List<String> leaving(Round round) {
    return steps(round)
        .map(Step::object)
        .filter(line -> line.startsWith("region forget ") || line.startsWith("region remove "))
        .map(line -> line.split(" ", -1)[2])
        .toList();
  }

  private static Stream<Round> allRounds() {
    return RUNS.stream().flatMap(List::stream);
  }

  private static Stream<Step> steps(Round round) {
    return round.stories().values().stream().flatMap(List::stream);
  }

  private static List<String> lines(List<Round> rounds) {
    return rounds.stream().flatMap(round -> round.lines().stream()).toList();
  }

  private static Region region(String name, String... zones) {
    return new Region(
        name,
        name + "-controller",
        Stream.of(zones).map(zone -> new Node(name + "-" + zone, name + "-" + zone, zone)).toList(),
        List.of(new Partition(0, /* isChild= */ false, /* isLarge= */ true)),
        /* nextPartition= */ 1);
  }
}
