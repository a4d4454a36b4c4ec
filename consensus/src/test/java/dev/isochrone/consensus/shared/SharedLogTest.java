package dev.isochrone.consensus.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks how proposals are put together. {@code SharedLogFaultsTest} covers the rest. */
class SharedLogTest {
  private static final int ENTRY_BYTES_MAX = 200;

  private final List<SharedEntry> proposed = new ArrayList<>();
  private final List<CompletableFuture<ProposeOutcome>> outcomes = new ArrayList<>();
  private final Map<LogPosition, Set<Integer>> left = new HashMap<>();
  private final SharedLog log =
      new SharedLog(
          new GroupId(new UUID(1, 1)),
          0,
          new MemberId("a"),
          ENTRY_BYTES_MAX,
          new NoBatching(),
          left::put);
  private final List<RecordingStateMachine> stateMachines = new ArrayList<>();
  private final List<Group<TestProposal>> groups = new ArrayList<>();
  private @Nullable ReplicatedStateMachine<SharedEntry> shared;

  private void start(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      RecordingStateMachine next = new RecordingStateMachine();
      stateMachines.add(next);
      groups.add(log.add(i, next, from -> next.export()));
    }
    log.start((state, transfer) -> {
      shared = state;
      return group();
    });
  }

  /** A group that only records proposals. */
  @SuppressWarnings("unchecked") // A proxy has no type parameters.
  private Group<SharedEntry> group() {
    return (Group<SharedEntry>)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Group.class},
            (proxy, method, arguments) -> {
              assertThat(method.getName()).isEqualTo("propose");
              proposed.add((SharedEntry) arguments[0]);
              outcomes.add(new CompletableFuture<>());
              return outcomes.get(outcomes.size() - 1);
            });
  }

  private static void propose(Group<TestProposal> group, String text) {
    var _ = group.propose(new TestProposal(text));
  }

  private void apply(int entry) {
    SharedEntry next = proposed.get(entry);
    LogPosition position = new LogPosition(1, entry);
    Objects.requireNonNull(shared).onAppend(next);
    shared.apply(position, ByteBuffer.wrap(next.entry()).asReadOnlyBuffer(), next);
    outcomes.get(entry).complete(new ProposeOutcome.Applied(position));
  }

  @Test
  void propose_twoEntriesInFlight_othersShareTheNext() throws IOException {
    start(3);
    List<CompletableFuture<ProposeOutcome>> replies = new ArrayList<>();
    for (String text : List.of("a", "b", "c", "d")) {
      groups.forEach(group -> replies.add(group.propose(new TestProposal(text))));
    }
    assertThat(proposed).hasSize(2);

    for (int entry = 0; entry < proposed.size(); entry++) {
      apply(entry);
    }

    assertThat(stateMachines)
        .allSatisfy(next -> assertThat(next.texts()).containsExactly("a", "b", "c", "d"));
    // Two single ones, then one of each state machine per entry.
    assertThat(proposed).hasSizeBetween(5, 6);
    assertThat(replies).allMatch(CompletableFuture::isDone);
  }

  @Test
  void propose_largeProposals_entriesKeepTheirLimit() throws IOException {
    start(3);
    for (int i = 0; i < 4; i++) {
      groups.forEach(group -> propose(group, "x".repeat(80)));
    }

    for (int entry = 0; entry < proposed.size(); entry++) {
      assertThat(proposed.get(entry).entry()).hasSizeLessThanOrEqualTo(ENTRY_BYTES_MAX);
      apply(entry);
    }

    assertThat(stateMachines).allSatisfy(next -> assertThat(next.texts()).hasSize(4));
  }

  /** The log is replayed from the lowest position, and purged up to the lowest checkpoint. */
  @Test
  void positions_areTheLowest() throws IOException {
    start(2);
    propose(groups.get(0), "a");
    propose(groups.get(1), "b");
    apply(0);
    apply(1);

    stateMachines.get(1).checkpoint();
    assertThat(Objects.requireNonNull(shared).durableUpTo()).isEqualTo(LogPosition.START);
    stateMachines.get(0).persist();

    assertThat(shared.durableUpTo()).isEqualTo(new LogPosition(1, 0));
    assertThat(shared.checkpointedUpTo()).isEqualTo(LogPosition.START);
  }

  /** A paused leader must not serve what another log already changes. */
  @Test
  void leave_servesNothingUntilItHasAnotherLog() throws IOException {
    start(3);
    propose(groups.get(2), "before");
    apply(0);
    var outcome = log.leave(new TreeSet<>(Set.of(1, 2)));

    assertThat(groups.get(2).isLeader()).as("not even before the entry is applied").isFalse();
    assertThat(groups.get(2).propose(new TestProposal("refused")))
        .isCompletedWithValueMatching(reply -> reply instanceof ProposeOutcome.Refused);
    apply(1);
    assertThat(outcome)
        .isCompletedWithValueMatching(reply -> reply instanceof ProposeOutcome.Applied);
    assertThat(left).containsExactly(Map.entry(new LogPosition(1, 1), Set.of(1, 2)));
    assertThat(stateMachines.get(2).durableUpTo()).isEqualTo(new LogPosition(1, 1));

    SharedLog next =
        new SharedLog(
            new GroupId(new UUID(2, 2)),
            1,
            new MemberId("a"),
            ENTRY_BYTES_MAX,
            new NoBatching(),
            left::put);
    next.adopt(log, new TreeSet<>(Set.of(1, 2)));
    next.start((state, transfer) -> group());
    propose(groups.get(2), "after");
    propose(groups.get(0), "stays");

    assertThat(groups.get(2).id()).isEqualTo(next.id());
    assertThat(proposed).hasSize(4);
    assertThat(Objects.requireNonNull(shared).durableUpTo()).isEqualTo(LogPosition.START);
  }

  @Test
  void propose_founderIsAlone_writesEntriesWithoutSections() throws IOException {
    start(1);
    propose(groups.get(0), "a");
    RecordingStateMachine fork = new RecordingStateMachine();
    propose(log.addFork(1, fork, from -> fork.export()), "refused");
    propose(groups.get(0), "b");
    apply(0);
    apply(1);

    assertThat(proposed)
        .map(each -> SharedEntryCodec.isShared(ByteBuffer.wrap(each.entry())))
        .containsExactly(false, true);
    assertThat(stateMachines.get(0).texts()).containsExactly("a", "b");
  }

  @Test
  void apply_sectionOfAnUnbornFork_isSkippedAndKeptInTheLog() throws IOException {
    start(1);
    RecordingStateMachine fork = new RecordingStateMachine();
    groups.add(log.addFork(1, fork, from -> fork.export()));
    propose(groups.get(0), "a");
    apply(0);
    ByteBuffer own = ByteBuffer.wrap(proposed.get(0).entry());
    ByteBuffer ofFork =
        ByteBuffer.wrap(own.array().clone()).putShort(SharedEntryCodec.HEADER_BYTES, (short) 1);

    Objects.requireNonNull(shared).apply(new LogPosition(1, 1), ofFork, null);
    shared.apply(new LogPosition(1, 2), own, null);
    stateMachines.get(0).checkpoint();

    assertThat(fork.texts()).isEmpty();
    assertThat(shared.durableUpTo()).isEqualTo(new LogPosition(1, 2));
    assertThat(shared.checkpointedUpTo()).isEqualTo(new LogPosition(1, 1));
  }

  @Test
  void leave_refused_goesOn() throws IOException {
    start(3);
    var _ = log.leave(new TreeSet<>(Set.of(1, 2)));
    outcomes.get(0).complete(new ProposeOutcome.Unknown("lost"));

    propose(groups.get(2), "a");

    assertThat(proposed).hasSize(2);
  }

  @Test
  void apply_sectionThatAStateHasOrOfAFormerMember_isReportedAsSkipped() throws IOException {
    List<ByteBuffer> skipped = new ArrayList<>();
    RecordingStateMachine state =
        new RecordingStateMachine() {
          @Override
          public void onSkipped(ByteBuffer entry) {
            skipped.add(entry);
          }
        };
    groups.add(log.add(0, state, from -> state.export()));
    groups.add(log.addFork(2, new RecordingStateMachine(), from -> state.export()));

    start(0);
    propose(groups.get(0), "a");
    apply(0);
    ByteBuffer entry = ByteBuffer.wrap(proposed.get(0).entry().clone());

    Objects.requireNonNull(shared).apply(new LogPosition(1, 0), entry, null);
    entry.putShort(SharedEntryCodec.HEADER_BYTES, (short) 1);
    shared.apply(new LogPosition(1, 1), entry, null);
    shared.onSkipped(entry);

    assertThat(skipped).map(TestProposal::text).containsExactly("a", "a", "a");
  }
}
