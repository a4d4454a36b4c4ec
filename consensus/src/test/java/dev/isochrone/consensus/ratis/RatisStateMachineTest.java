package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import dev.isochrone.consensus.leadership.ConfirmationRounds;
import dev.isochrone.consensus.leadership.LeadershipConfirmer;
import dev.isochrone.consensus.leadership.Timeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RatisStateMachineTest {
  /** The caller holds the group's gate, which the start needs, so a wait would never end. */
  @Test
  void appliedBefore_appendArrivesBeforeTheGroupStarts_doesNotWait() {
    RatisStateMachine<TestProposal> machine = notStarted();

    assertThat(CompletableFuture.supplyAsync(() -> machine.appliedBefore(1).isEmpty()))
        .succeedsWithin(Duration.ofMinutes(1))
        .isEqualTo(true);
  }

  private static RatisStateMachine<TestProposal> notStarted() {
    var state = new RecordingStateMachine();
    var pending = new PendingProposals<TestProposal>(1, 1);
    var context =
        new GroupContext(
            (member, answer) -> {},
            member -> {
              throw new IOException("there are no other members");
            },
            (group, cause) -> {});
    Timeouts timeouts = (delay, task) -> {};
    var confirmer =
        new LeadershipConfirmer(
            new MemberId("a"),
            () -> 0,
            context.peerTerms(),
            new ConfirmationRounds<>(
                () -> {
                  throw new AssertionError("nothing is read");
                },
                1),
            timeouts,
            Duration.ofMinutes(1));
    var serialized =
        new SerializedStateMachine<>(
            new GroupId(new UUID(0, 1)), state, context, () -> 0, confirmer, pending);
    return new RatisStateMachine<>(
        state, serialized, pending, new AnnouncedMembers(Duration.ZERO), 1);
  }
}
