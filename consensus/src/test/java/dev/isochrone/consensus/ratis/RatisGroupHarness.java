package dev.isochrone.consensus.ratis;

import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.GroupTestHarness;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.PeerTermClient;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.StateTransfer;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;

/**
 * A group on Ratis servers in this process. Closing a server takes four seconds, so the servers are
 * reused: stopping a member removes it only from its server.
 */
final class RatisGroupHarness implements GroupTestHarness {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final int BURST_MAX = 100;

  private final GroupId id = new GroupId(UUID.randomUUID());
  private final RatisNodes nodes;
  private final List<Member> founders;
  private final StateTransfer transfer;
  private final Map<MemberId, MemberRun> runs = new ConcurrentHashMap<>();
  private final Set<MemberId> running = ConcurrentHashMap.newKeySet();
  private final Set<MemberId> withoutTermQueries = ConcurrentHashMap.newKeySet();

  private record MemberRun(
      Group<TestProposal> group,
      RecordingStateMachine stateMachine,
      Map<GroupId, Throwable> failures) {}

  RatisGroupHarness(RatisNodes nodes) {
    this(nodes, transfer -> transfer);
  }

  /** The members fetch states as {@code adjust} decides. */
  RatisGroupHarness(RatisNodes nodes, UnaryOperator<StateTransfer> adjust) {
    this(nodes, nodes.members(), adjust);
  }

  /** A group of these members. Others can {@link #start} and join later. */
  RatisGroupHarness(RatisNodes nodes, List<Member> founders, UnaryOperator<StateTransfer> adjust) {
    this.nodes = nodes;
    this.founders = new ArrayList<>(founders);
    this.transfer = adjust.apply(this::stateOf);
    founders.forEach(member -> start(member.id()));
  }

  /** All that have ever started. */
  @Override
  public List<MemberId> members() {
    return runs.keySet().stream().sorted().toList();
  }

  @Override
  public Group<TestProposal> group(MemberId member) {
    return run(member).group();
  }

  @Override
  public RecordingStateMachine stateMachine(MemberId member) {
    return run(member).stateMachine();
  }

  @Override
  public Optional<Throwable> failure(MemberId member) {
    return Optional.ofNullable(run(member).failures().get(id));
  }

  private MemberRun run(MemberId member) {
    MemberRun run = runs.get(member);
    if (run == null) {
      throw new IllegalStateException("never lived: " + member);
    }
    return run;
  }

  @Override
  public void stop(MemberId member) {
    running.remove(member);
    group(member).close();
  }

  @Override
  public void stopAll() {
    members().parallelStream().forEach(this::stop);
  }

  @Override
  public void start(MemberId member) {
    MemberRun before = runs.get(member);
    start(
        member, before == null ? new RecordingStateMachine() : before.stateMachine().afterCrash());
  }

  /** Starts the member with its existing log and this state machine. */
  void start(MemberId member, RecordingStateMachine stateMachine) {
    Map<GroupId, Throwable> failures = new ConcurrentHashMap<>();
    GroupContext context = new GroupContext(peerTermsFor(member), transfer, failures::put);
    try {
      boolean isFounder = founders.stream().anyMatch(founder -> founder.id().equals(member));
      Group<TestProposal> group =
          nodes.of(member).join(id, isFounder ? founders : List.of(), stateMachine, context);
      runs.put(member, new MemberRun(group, stateMachine, failures));
      running.add(member);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a member whose log must be cut first. */
  void repairAndStart(MemberId member, RecordingStateMachine stateMachine) throws IOException {
    nodes.of(member).repair(id, founders, stateMachine);
    start(member, stateMachine);
  }

  /**
   * Commits many {@link #texts}, each once. On a busy machine such a burst can cost a leader its
   * majority; the next leader then gets the rest.
   */
  void fill(String prefix, int count) {
    List<String> missing = new ArrayList<>(GroupTestHarness.texts(prefix, count));
    until(
        "the entries are committed",
        () -> {
          MemberId leader = leader();
          missing.removeAll(Set.copyOf(stateMachine(leader).texts()));
          missing.stream()
              .limit(BURST_MAX)
              .map(text -> group(leader).propose(new TestProposal(text)))
              .toList()
              .forEach(this::result);
          return missing.isEmpty();
        });
  }

  /** Makes a checkpoint, and removes the full segments before it from the member's log. */
  void purge(MemberId member) {
    stateMachine(member).checkpoint();
    long upTo = stateMachine(member).checkpointedUpTo().index() - 1;
    ((RatisGroup<?>) group(member)).division().getRaftLog().purge(upTo).join();
  }

  /** For Ratis' hooks, which also see the requests of other tests with the same member names. */
  boolean isAddressedTo(MemberId member, RaftRpcRequestProto request) {
    return id.equals(new GroupId(RaftGroupId.valueOf(request.getRaftGroupId().getId()).getUuid()))
        && request.getReplyId().toStringUtf8().equals(member.name());
  }

  private PeerTermClient peerTermsFor(MemberId asker) {
    return (memberId, answer) -> {
      if (running.contains(memberId)
          && !withoutTermQueries.contains(asker)
          && !withoutTermQueries.contains(memberId)) {
        answer.accept(group(memberId).term());
      }
    };
  }

  private StateSource stateOf(MemberId from) throws IOException {
    if (!running.contains(from)) {
      throw new IOException(from + " is not running");
    }
    return stateMachine(from).export();
  }

  /**
   * Deletes the log and the state of a member that was removed. It can start again as a new one.
   */
  void forget(MemberId member) throws IOException {
    stop(member);
    runs.remove(member);
    founders.removeIf(founder -> founder.id().equals(member));
    nodes.of(member).delete(id, () -> {});
  }

  @Override
  public void setTermQueriesEnabled(MemberId member, boolean getThrough) {
    if (getThrough) {
      withoutTermQueries.remove(member);
    } else {
      withoutTermQueries.add(member);
    }
  }

  @Override
  public void until(String description, BooleanSupplier condition) {
    await(description)
        .atMost(DEADLINE)
        .pollInterval(Duration.ofMillis(10))
        .until(condition::getAsBoolean);
  }

  /**
   * Starts to close the members. Ratis needs a second to close a log, for which tests do not wait.
   */
  @Override
  public void close() {
    for (MemberId member : List.copyOf(running)) {
      nodes.runInBackground(group(member)::close);
    }
  }
}
