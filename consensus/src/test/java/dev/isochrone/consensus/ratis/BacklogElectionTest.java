package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader stops while a follower has stored many entries that it has not applied. */
@Tag("full")
class BacklogElectionTest {
  private static final int ENTRIES = 1_300;

  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private RatisNodes nodes;
  private RatisGroupHarness harness;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    nodes =
        new RatisNodes(
            3, directory, RatisGroupContractTest.CONFIG, RatisGroupContractTest::smallSegments);
    harness = new RatisGroupHarness(nodes);
  }

  @AfterEach
  void stop() {
    ended.complete(true);
    harness.close();
    nodes.close();
  }

  @Test
  void leaderStops_firstFollowerCatchesUp_otherOneIsElected() {
    MemberId leader = harness.leader();
    List<MemberId> followers = harness.followers(leader);
    restartSlowly(followers.get(0), Duration.ofMillis(50));
    commitOn(followers, leader);

    harness.stop(leader);

    harness.until("an election", () -> followers.stream().anyMatch(this::isElected));
    assertThat(followers).filteredOn(this::isElected).containsExactly(followers.get(1));
  }

  @Test
  void leaderStops_onlyCompleteLogIsStuck_passesItsEntriesOn() {
    MemberId leader = harness.leader();
    MemberId stuck = harness.followers(leader).get(0);
    MemberId away = harness.followers(leader).get(1);
    restartSlowly(stuck, Duration.ofHours(1));
    harness.until("it follows", () -> harness.knowsLeader(stuck, leader));
    harness.stop(away);
    commitOn(List.of(stuck), leader);

    harness.stop(leader);
    harness.start(away);

    harness.until("all entries", () -> harness.stateMachine(away).texts().size() == ENTRIES);
  }

  private void restartSlowly(MemberId member, Duration perEntry) {
    harness.stop(member);
    harness.start(
        member,
        new RecordingStateMachine() {
          @Override
          public void apply(LogPosition at, ByteBuffer entry, @Nullable TestProposal proposal) {
            ended
                .copy()
                .completeOnTimeout(false, perEntry.toMillis(), TimeUnit.MILLISECONDS)
                .join();
            super.apply(at, entry, proposal);
          }
        });
  }

  private void commitOn(List<MemberId> followers, MemberId leader) {
    harness.propose(leader, "a", ENTRIES).forEach(harness::result);
    long last = harness.group(leader).status().storedIndex();
    for (MemberId follower : followers) {
      harness.until("committed", () -> harness.group(follower).status().commitIndex() >= last);
    }
  }

  private boolean isElected(MemberId member) {
    return ((RatisGroup<?>) harness.group(member)).division().getInfo().isLeader();
  }
}
