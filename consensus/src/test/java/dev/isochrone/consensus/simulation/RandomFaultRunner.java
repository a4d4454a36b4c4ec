package dev.isochrone.consensus.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.ProposeOutcome.Refused;
import dev.isochrone.consensus.ProposeOutcome.Unknown;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Runs a simulated group under random faults and checks its guarantees. */
final class RandomFaultRunner {
  private final RandomGenerator random;
  private final SimulatedHarness harness;
  private final Set<MemberId> down = new TreeSet<>();
  private final List<RecordingStateMachine> pastStateMachines = new ArrayList<>();
  private final Map<String, ProposeOutcome> outcomes = new HashMap<>();
  private final Set<String> acknowledged = new HashSet<>();
  private final Map<Long, RecordingStateMachine.AppliedEntry> model = new HashMap<>();
  private final List<CompletableFuture<?>> openFutures = new ArrayList<>();
  private int proposals;
  private int confirmed;

  RandomFaultRunner(long seed) {
    this(
        new SimulatedGroupHarness(
            seed, members(seed), SimulatedGroupContractTest.QUICK, FaultProfile.STORM));
  }

  RandomFaultRunner(SimulatedHarness harness) {
    this.harness = harness;
    random = harness.simulation().random();
  }

  /** The number of members in the simulation with this seed. */
  static int members(long seed) {
    return seed % 3 == 0 ? 5 : 3;
  }

  void injectFaults(int count) {
    for (int i = 0; i < count; i++) {
      injectFault();
      harness.simulation().runFor(random.nextLong(1, 250));
      checkOrder();
    }
  }

  private void injectFault() {
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4 -> propose(assumedLeader());
      case 5 -> propose(randomMember());
      case 6, 7 -> harness.members().forEach(this::confirm); // including a leader that was replaced
      case 8 -> confirm(randomMember());
      case 9 -> crash(random.nextBoolean() ? assumedLeader() : randomMember());
      case 10, 11 -> restartOne();
      case 12 -> cut();
      case 13 -> harness.simulation().network().heal();
      case 14 -> harness.stateMachine(randomMember()).persist();
      case 15, 16 -> purge(randomMember());
      case 17 -> transfer();
      case 18, 19 -> isolate(assumedLeader());
      default -> throw new AssertionError();
    }
  }

  private MemberId randomMember() {
    return harness.members().get(random.nextInt(harness.members().size()));
  }

  private MemberId assumedLeader() {
    List<MemberId> assumedLeaders =
        harness.members().stream().filter(m -> harness.group(m).isLeader()).toList();
    return assumedLeaders.isEmpty()
        ? randomMember()
        : assumedLeaders.get(random.nextInt(assumedLeaders.size()));
  }

  private void propose(MemberId member) {
    int count = random.nextInt(1, 6);
    for (int i = 0; i < count; i++) {
      String text = "p" + proposals++;
      CompletableFuture<ProposeOutcome> outcome =
          harness.group(member).propose(new TestProposal(text));
      openFutures.add(
          outcome.thenAccept(result -> {
            outcomes.put(text, result);
            if (result instanceof Applied) {
              acknowledged.add(text);
            }
          }));
    }
  }

  private void confirm(MemberId member) {
    Set<String> before = Set.copyOf(acknowledged);
    Group<TestProposal> group = harness.group(member);
    RecordingStateMachine stateMachine = harness.stateMachine(member);
    CompletableFuture<Confirmation> answer = group.confirmLeadership();
    openFutures.add(
        answer.thenAccept(confirmation -> {
          if (confirmation == Confirmation.CONFIRMED) {
            confirmed++;
            assertThat(stateMachine.texts()).as("read at %s", member).containsAll(before);
          }
        }));
  }

  private void crash(MemberId member) {
    if (down.add(member)) {
      harness.stop(member);
    }
  }

  private void restartOne() {
    down.stream().findFirst().ifPresent(this::restart);
  }

  private void restart(MemberId member) {
    pastStateMachines.add(harness.stateMachine(member));
    harness.start(member);
    down.remove(member);
  }

  private void cut() {
    MemberId a = randomMember();
    MemberId b = randomMember();
    if (random.nextBoolean()) {
      harness.simulation().network().cut(a, b);
    } else {
      harness.simulation().network().cutOneWay(a, b);
    }
  }

  /**
   * Isolates a leader, which continues to consider itself the leader while the others elect a new
   * one.
   */
  private void isolate(MemberId member) {
    harness.setTermQueriesEnabled(member, false);
  }

  private void transfer() {
    openFutures.add(harness.group(assumedLeader()).transfer(randomMember()));
  }

  private void purge(MemberId member) {
    if (!down.contains(member)) {
      harness.checkpoint(member);
      harness.simulatedGroup().purge(member);
    }
  }

  /**
   * Removes all faults, then waits until a last proposal is acknowledged and applied by all
   * members.
   */
  void recover() {
    harness.simulation().network().heal();
    harness.simulation().network().setFaultProfile(FaultProfile.FAIR);
    List.copyOf(down).forEach(this::restart);
    String last = "last";
    while (!acknowledged.contains(last)) {
      harness.until("a leader", () -> harness.simulatedGroup().leader().isPresent());
      MemberId leader = harness.simulatedGroup().leader().orElseThrow();
      ProposeOutcome outcome =
          harness.result(harness.group(leader).propose(new TestProposal(last)));
      if (outcome instanceof Applied) {
        acknowledged.add(last);
      } else {
        last += "'"; // the proposal may have been accepted, so use a new text
      }
    }
    harness.until("all members have applied the same entries", harness::haveSameEntries);
    harness.until(
        "all futures are complete", () -> openFutures.stream().allMatch(CompletableFuture::isDone));
  }

  /** Checks that no two members have applied different entries at the same index. */
  private void checkOrder() {
    for (MemberId member : harness.members()) {
      List<RecordingStateMachine.AppliedEntry> lines = harness.stateMachine(member).entries();
      for (RecordingStateMachine.AppliedEntry line :
          lines.subList(Math.max(0, lines.size() - 20), lines.size())) {
        RecordingStateMachine.AppliedEntry known = model.putIfAbsent(line.position().index(), line);
        assertThat(line).isEqualTo(known == null ? line : known);
      }
    }
  }

  void checkEverything() {
    openFutures.forEach(CompletableFuture::join); // rethrows failed assertions
    Set<String> refused = new HashSet<>();
    outcomes.forEach((text, outcome) -> {
      if (outcome instanceof Refused) {
        refused.add(text);
      }
    });
    for (MemberId member : harness.members()) {
      pastStateMachines.add(harness.stateMachine(member));
      assertThat(harness.stateMachine(member).texts())
          .containsAll(acknowledged)
          .doesNotContainAnyElementsOf(refused)
          .doesNotHaveDuplicates();
      assertThat(harness.failure(member)).isEmpty();
    }
    assertThat(outcomes).hasSize(proposals);
    pastStateMachines.forEach(life -> assertThat(life.violations()).isEmpty());
  }

  int installs() {
    return pastStateMachines.stream().mapToInt(RecordingStateMachine::installs).sum();
  }

  int unknown() {
    return (int) outcomes.values().stream().filter(Unknown.class::isInstance).count();
  }

  int confirmed() {
    return confirmed;
  }

  int leadershipChanges() {
    return (int)
        pastStateMachines.stream()
            .flatMap(life -> life.leadershipCalls().stream())
            .filter(RecordingStateMachine.LeadershipCall::isLeader)
            .count();
  }

  String trace() {
    return harness.simulation().trace();
  }
}
