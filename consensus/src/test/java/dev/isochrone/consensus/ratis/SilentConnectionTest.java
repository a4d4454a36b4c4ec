package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Confirmation;
import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Connections between members lose all bytes but stay open, as after a firewall restarted or a
 * machine lost its power. TCP reports this after many minutes.
 */
@Tag("ci")
class SilentConnectionTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final GroupId id = new GroupId(UUID.randomUUID());
  private final Map<MemberId, Group<TestProposal>> groups = new TreeMap<>();
  private final Map<MemberId, RecordingStateMachine> stateMachines = new TreeMap<>();

  /** The proxies on the way to each member, by the member that connects. */
  private final Map<MemberId, Map<MemberId, SilencingProxy>> proxies = new TreeMap<>();

  private RatisNodes nodes;
  private volatile boolean isHeld;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    nodes = new RatisNodes(3, directory, RatisGroupContractTest.CONFIG, config -> config);
    GroupContext context =
        new GroupContext(
            (member, answer) -> {
              if (!isHeld) {
                answer.accept(group(member).term());
              }
            },
            member -> {
              throw new IOException("nothing is purged");
            },
            (group, cause) -> {
              throw new AssertionError(cause);
            });
    for (Member member : nodes.members()) {
      RecordingStateMachine stateMachine = new RecordingStateMachine();
      stateMachines.put(member.id(), stateMachine);
      groups.put(
          member.id(),
          nodes.of(member.id()).join(id, behindProxies(member), stateMachine, context));
    }
  }

  @AfterEach
  void stop() {
    nodes.close();
    proxies.values().forEach(to -> to.values().forEach(SilencingProxy::close));
  }

  /** The members as this one sees them: it reaches the others through proxies. */
  private List<Member> behindProxies(Member self) throws IOException {
    Map<MemberId, SilencingProxy> to = new TreeMap<>();
    proxies.put(self.id(), to);
    for (Member member : nodes.members()) {
      if (!member.equals(self)) {
        to.put(member.id(), new SilencingProxy(member.port()));
      }
    }
    return nodes.members().stream()
        .map(member -> {
          SilencingProxy proxy = to.get(member.id());
          return proxy == null ? member : new Member(member.id(), member.host(), proxy.port());
        })
        .toList();
  }

  @Test
  void election_connectionsSilentlyDead_reconnectsAndElects() {
    connectAll();

    proxies.values().forEach(to -> to.values().forEach(SilencingProxy::silence));

    await("a leader that reaches a majority")
        .atMost(PATIENCE)
        .until(() ->
            groups.keySet().stream()
                .anyMatch(member -> group(member).isLeader() && isApplied(member, "after")));
  }

  @Test
  void follower_reachableAfterPartition_catchesUp() {
    connectAll();
    MemberId leader = leader();
    MemberId away = groups.keySet().stream().filter(m -> !m.equals(leader)).toList().get(0);
    isolate(away);
    await("the leader misses the member")
        .atMost(PATIENCE)
        .until(() ->
            group(leader()).status().role() instanceof MemberStatus.Leader role
                && role.unresponsive().containsKey(away));
    assertThat(isApplied(leader(), "during")).isTrue();

    proxies.values().forEach(to -> to.values().forEach(SilencingProxy::mend));

    await("the member has caught up")
        .atMost(PATIENCE)
        .until(() -> stateMachine(away).texts().contains("during"));
  }

  /** Ratis checked for a majority only while nothing was proposed. */
  @Test
  void leader_isolatedUnderLoad_stepsDown() {
    connectAll();
    MemberId leader = leader();

    isolate(leader);

    await("the leader steps down")
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> {
          var _ = group(leader).propose(new TestProposal("load"));
          return !group(leader).isLeader();
        });
  }

  /** Once Ratis had confirmed a read by heartbeats, it confirmed all until the next commit. */
  @Test
  void confirmLease_expiresASecondTimeWithoutWrites_isNotConfirmed() {
    CompletableFuture<Confirmation> first = askAfterLease();
    hold(false);
    await("an answer").atMost(PATIENCE).until(first::isDone);

    assertThat(askAfterLease().join()).isEqualTo(Confirmation.NOT_CONFIRMED);
  }

  /** Holds all traffic, and asks the leader for its lease once that must have ended. */
  private CompletableFuture<Confirmation> askAfterLease() {
    Group<TestProposal> leader = group(leader());
    hold(true);
    long endNanos =
        System.nanoTime() + RatisGroupContractTest.CONFIG.electionTimeoutMin().toNanos();
    await("the end of the lease")
        .pollInterval(Duration.ofMillis(5))
        .until(() -> System.nanoTime() - endNanos > 0);
    return leader.confirmLease();
  }

  /** Delays or releases all traffic between the members. */
  private void hold(boolean isHeld) {
    this.isHeld = isHeld;
    proxies
        .values()
        .forEach(
            to -> to.values().forEach(isHeld ? SilencingProxy::hold : SilencingProxy::release));
  }

  private void isolate(MemberId member) {
    proxies.forEach((from, to) ->
        to.forEach((target, proxy) -> {
          if (from.equals(member) || target.equals(member)) {
            proxy.cut();
          }
        }));
  }

  /** Each member leads once, and so connects to the others. */
  private void connectAll() {
    for (MemberId member : groups.keySet()) {
      await(member + " leads")
          .atMost(PATIENCE)
          .until(() -> leader().equals(member) || group(leader()).transfer(member).join());
      await(member + " is connected")
          .atMost(PATIENCE)
          .until(() ->
              Objects.requireNonNull(proxies.get(member)).values().stream()
                  .allMatch(SilencingProxy::isConnected));
    }
  }

  private MemberId leader() {
    return await("a leader")
        .atMost(PATIENCE)
        .until(
            () -> groups.keySet().stream().filter(m -> group(m).isLeader()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private boolean isApplied(MemberId leader, String text) {
    return group(leader).propose(new TestProposal(text)).join() instanceof ProposeOutcome.Applied;
  }

  private Group<TestProposal> group(MemberId member) {
    return Objects.requireNonNull(groups.get(member));
  }

  private RecordingStateMachine stateMachine(MemberId member) {
    return Objects.requireNonNull(stateMachines.get(member));
  }
}
