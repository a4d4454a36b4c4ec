package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.leadership.Timeouts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ExitUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's Ratis server, which hosts the node's Raft groups. The node joins each group with {@link
 * #join}, and gets a {@link RatisGroup} for it.
 *
 * <p>Incoming messages pass a chain of guards, which correct faults of Ratis and restrict the votes
 * of members that have lost entries. A timer does the upkeep that Ratis lacks, such as replacing
 * dead connections.
 *
 * <p>A member's <b>state</b> is the durable content of its state machine, which the log's entries
 * continue. A group's <b>founders</b> are the members with which it starts, before its log names
 * any.
 *
 * <p>Thread-safe; {@link #join} and {@link #close} block.
 */
public final class RatisNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RatisNode.class);

  /** More than all groups of a node can block at the same time. */
  private static final int CALL_THREADS_MAX = 1_024;

  /**
   * A start loads this many full segments of entries that the durable state already has, because
   * members that are behind may need them.
   */
  static final int KEPT_SEGMENTS = 32;

  private final RatisConfig config;
  private final Timeouts timeouts;
  private final Path groupsDirectory;
  private final Map<RaftGroupId, StateMachine> machines = new ConcurrentHashMap<>();
  private final RaftServer server;

  /**
   * Passes the requests of other members to a group one at a time, and rejects those of leaders
   * while the group is starting.
   */
  private final GroupGate gate;

  /**
   * Restricts the votes of a member whose damaged log was shortened ("cut"), and which may
   * therefore lack entries that it has acknowledged. This is unrelated to the cut of a failover.
   */
  private final CutLogGuard cutLogs = new CutLogGuard();

  /**
   * Lets a member vote that was away while its group began or changed. Raft allows these votes, but
   * Ratis withholds them.
   */
  private final VoteGuard votes = new VoteGuard();

  private final ExecutorService callExecutor;
  private final Optional<RaftTls> tls;
  private final PeerProbe probe;
  private final ScheduledExecutorService watch;
  private final ClientId administrator = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Map<GroupId, RatisGroup<?>> groups = new ConcurrentHashMap<>();

  /**
   * Hides old segments of the logs from Ratis, which would otherwise read them all at each start.
   */
  private final LogShelves shelves = new LogShelves();

  private final SegmentSizes segmentSizes;

  private RatisNode(
      RatisConfig config, ScheduledExecutorService scheduler, ConnectionGate connections)
      throws IOException {
    this.config = config;
    this.timeouts = timeoutsOn(scheduler);
    this.groupsDirectory = groupsIn(config.directory());
    Files.createDirectories(groupsDirectory);
    RaftProperties properties = RatisSettings.of(config);
    this.gate = new GroupGate(config.groups().electionTimeoutMin());
    Divisions divisions = new Divisions();
    InstallGuard installGuard = new InstallGuard(machines);
    this.callExecutor = callExecutor(config.listen().id());
    EarlyElections elections =
        new EarlyElections(config.groups().electionTimeoutMin(), callExecutor);
    this.tls = config.tls().map(RaftTls::new);
    // The order matters: the last guard sees a request first. So the guards before the gate in this
    // list run under the gate's lock of the group, which every guard that uses the group's log
    // needs. And `votes` must come before `cutLogs`, so that it never grants a vote that `cutLogs`
    // would refuse.
    List<ServerInterceptor> guards =
        List.of(
            new MembersGuard(divisions),
            new TruncationGuard(divisions),
            elections,
            votes,
            cutLogs,
            new CommitIndexGuard(),
            new MatchIndexGuard(divisions),
            installGuard,
            new DivergenceGuard(machines, groupsDirectory),
            gate,
            new JoiningGuard(config.listen().id()),
            new AddresseeGuard(config.listen().id()));
    this.server =
        RaftServer.newBuilder()
            .setServerId(RaftPeerId.valueOf(config.listen().id().name()))
            .setProperties(properties)
            .setParameters(parameters(callExecutor, connections, cutLogs, guards, tls))
            .setStateMachineRegistry(machines::get)
            .build();
    divisions.setServer(server);
    installGuard.setServer(server);
    cutLogs.setServer(server);
    elections.setServer(server);
    // While it is built, Ratis starts every group in its storage directory, even if the group's
    // state machine does not exist yet. Therefore it is built with an empty directory and gets the
    // real one afterwards.
    RatisSettings.groupsIn(properties, groupsDirectory.toFile());
    try {
      server.start();
    } catch (ExitUtils.ExitException e) { // thrown by Ratis if the port is in use
      server.close();
      callExecutor.shutdown();
      throw new AddressInUseException(config.listen(), e);
    }
    this.probe = new PeerProbe(server);
    this.segmentSizes = new SegmentSizes(config.segmentBytesMax());
    this.watch =
        Executors.newSingleThreadScheduledExecutor(daemons("raft-watch-" + config.listen().id()));
    long interval = config.groups().electionTimeoutMax().toMillis() / 2;
    var _ =
        watch.scheduleWithFixedDelay(
            this::onInterval, interval, Math.max(1, interval), TimeUnit.MILLISECONDS);
  }

  /** Corrects what Ratis does not notice by itself. */
  private void onInterval() {
    try {
      tls.ifPresent(RaftTls::closeRevokedOutgoing);
      probe.watch(
          groups.values().stream()
              .flatMap(group -> group.division().getRaftConf().getAllPeers().stream())
              .map(RaftPeer::getId)
              .collect(Collectors.toSet()));
      probe.onInterval();
      groups.values().forEach(RatisGroup::stepDownWithoutMajority);
      groups.values().forEach(group -> group.ratisStateMachine().purgeIfIdle());
      shelves.deleteOutdated();
      cutLogs.deleteOutdated();
    } catch (RuntimeException e) { // An exception would end the schedule.
      LOG.debug("not watched in this interval", e);
    }
  }

  /**
   * Starts the server without any groups.
   *
   * @param scheduler runs the timeouts of leadership confirmations, which do not block it
   * @param connections decides which incoming connections are accepted
   * @throws InsecureAddressException if other machines could reach the port and TLS is not
   *     configured
   * @throws AddressInUseException if the port can't be bound
   */
  public static RatisNode start(
      RatisConfig config, ScheduledExecutorService scheduler, ConnectionGate connections)
      throws IOException {
    if (config.tls().isEmpty()) {
      InsecureAddressException.requireLoopback(config.listen());
    }
    disableProcessExit();
    return new RatisNode(config, scheduler, connections);
  }

  /** Returns the directory of the groups' files, inside the directory of a node. */
  static Path groupsIn(Path directory) {
    return directory.resolve("groups");
  }

  /**
   * Whether a data directory has the votes of a member of the group. A member that has lost them
   * must not return under its old id, because it could vote twice in a term.
   *
   * @param directory the same as in {@link RatisConfig}
   */
  public static boolean hasVotes(Path directory, GroupId group) {
    return new GroupFiles(groupsIn(directory), group).hasVotes();
  }

  /** Whether this node's disk has the votes of a member of the group. */
  public boolean hasVotes(GroupId group) {
    return hasVotes(config.directory(), group);
  }

  /**
   * Creates the files of a new group that continues the former group after this committed entry, as
   * when a shared log is divided. Call it before this node joins the new group. Idempotent.
   *
   * @throws IOException also if the former group purged its log meanwhile; repeat the call then
   */
  public void found(GroupId id, GroupId former, LogPosition end) throws IOException {
    files(id).found(files(former), end);
  }

  /**
   * Replaces {@code found} on a node that lacks the entries of the former group. The member joins
   * with an empty log, and helps to elect only a candidate that has entries. Idempotent.
   */
  public void noteMissedFounding(GroupId id) throws IOException {
    files(id).noteMissedFounding();
  }

  /**
   * Makes this node a member of the group. Continues from the existing log, if there is one.
   *
   * @param members all members, including this one; ignored if the log already names members. Empty
   *     if the group has yet to accept this node: until then it does not stand for election
   * @param state used only by this member until the group is closed
   * @throws LogLostException if there is a state, but its log is missing or begins after it
   * @throws LogDamagedException if the log needs a {@link #repair}
   */
  public <P extends Proposal> Group<P> join(
      GroupId id, List<Member> members, ReplicatedStateMachine<P> state, GroupContext context)
      throws IOException {
    if (!members.isEmpty()
        && members.stream().noneMatch(member -> member.id().equals(config.listen().id()))) {
      throw new IllegalArgumentException(
          config.listen().id() + " is not one of the members " + members);
    }
    if (isDeleting(id)) {
      throw new IllegalStateException("the files of group " + id + " are not deleted completely");
    }
    RaftGroupId raftId = RaftGroupId.valueOf(id.value());
    if (machines.containsKey(raftId)) { // before its files are touched
      throw alreadyJoined(id);
    }
    LogShelf shelf = files(id).prepare(members, state);
    shelves.shelve(id, shelf, state, (long) KEPT_SEGMENTS * config.segmentBytesMax());
    RatisGroup<P> group =
        new RatisGroup<>(id, state, context, config, server, timeouts, () -> leave(id));
    if (machines.putIfAbsent(raftId, group.ratisStateMachine()) != null) {
      throw alreadyJoined(id);
    }
    try {
      cutLogs.add(id, files(id).log(), state);
      // A member is rejoining if it has left the group, and has not received its deleted entries
      // again.
      group.ratisStateMachine().setRejoining(files(id).isRejoining());
      add(raftId, files(id), members);
      // Ratis' own signal to the apply thread gets lost if it comes just before that thread waits.
      ApplySignal.replace(group.division(), new LastingSignal(id, Duration.ofSeconds(1)));
    } catch (IOException | RuntimeException | LinkageError e) {
      machines.remove(raftId);
      cutLogs.remove(raftId);
      votes.remove(raftId);
      group.beginClose();
      group.endClose();
      throw e;
    }
    groups.put(id, group);
    EarlyElections.standIfAlone(group.division());
    return group;
  }

  /**
   * Cuts a log that {@link #join} has refused because it is damaged, or begins after the state. The
   * member then gets the missing entries from a leader. Until then, it votes for no candidate that
   * may lack them. Releases up to 0.2.0 ignore this rule, so the caller must first ensure that they
   * can't start on this disk.
   *
   * @throws LogLostException if the votes are lost, or if the state is lost and the group has no
   *     other member
   */
  public void repair(GroupId id, List<Member> members, ReplicatedStateMachine<?> state)
      throws IOException {
    if (machines.containsKey(RaftGroupId.valueOf(id.value()))) {
      throw alreadyJoined(id);
    }
    files(id).repair(members, state);
  }

  /**
   * The group's members for another member's {@link #tryAdopt}. They are at least as recent as a
   * state that was exported before this call.
   */
  public byte[] storedMembers(GroupId id) {
    try {
      return files(id).storedMembers();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Prepares to {@link #join} with another member's state, by taking over that member's list of
   * members. Call it before the state is installed.
   *
   * @param state the position of that state
   * @param members the other member's {@link #storedMembers}; empty if its release sends none
   * @return false if the log contradicts the state, and needs a {@link #repair} instead
   */
  public boolean tryAdopt(GroupId id, LogPosition state, byte[] members) throws IOException {
    return files(id).tryAdopt(state, members);
  }

  /** Whether {@link #repair} has cut the group's log, so that it may lack committed entries. */
  public boolean isLogCut(GroupId id) throws IOException {
    return CutNote.read(files(id).log()).isPresent();
  }

  private static IllegalArgumentException alreadyJoined(GroupId id) {
    return new IllegalArgumentException("this node has already joined group " + id);
  }

  /**
   * Whether the files of a group must be deleted before this node may {@link #join} it again,
   * because a deletion was interrupted.
   */
  public boolean isDeleting(GroupId id) {
    return files(id).isDeleting();
  }

  /**
   * Deletes the files of a group that no longer has this node as a member. The group must be closed
   * on this node. The votes stay, because the node may join the group again. An interrupted
   * deletion is repeated.
   *
   * @param deleteState deletes the state of this member
   */
  public void delete(GroupId id, Deletion deleteState) throws IOException {
    if (groups.containsKey(id)) {
      throw new IllegalStateException("this node is still in group " + id);
    }
    files(id).beginDeletion();
    deleteState.run();
    files(id).finishDeletion();
  }

  /** Deletes files. */
  @FunctionalInterface
  public interface Deletion {
    void run() throws IOException;
  }

  private GroupFiles files(GroupId id) {
    return new GroupFiles(groupsDirectory, id);
  }

  /**
   * Divides memory among the logs. Without this call, each has the limits of the configuration.
   *
   * @param logs how many groups this node is going to have
   * @param segmentsBytesMax limits the sum of the logs' segment sizes, for groups that are joined
   *     from now on. Ratis caches up to three segments of a log
   * @param keptEntriesMax lowers {@link dev.isochrone.consensus.GroupConfig#keptEntriesMax} for the
   *     present groups
   */
  public void limitLogs(int logs, long segmentsBytesMax, long keptEntriesMax) {
    segmentSizes.limit(logs, segmentsBytesMax);
    long kept = Math.min(keptEntriesMax, config.groups().keptEntriesMax());
    groups.values().forEach(group -> group.ratisStateMachine().keepAtMost(kept));
  }

  /**
   * Starts the member in Ratis. Synchronized, because the new group reads its segment size from the
   * server's properties.
   */
  private synchronized void add(RaftGroupId id, GroupFiles files, List<Member> founders)
      throws IOException {
    // Ratis has stored the founders of the last start. It would refuse a start with other founders,
    // and would use the stored ones for a start without any.
    files.forgetFounders();
    // A member that has once left takes its members only from its log. The group has changed since
    // its founding, so the founders could form a majority without the present members.
    List<Member> members = files.hasLeft() ? List.of() : founders;
    RaftGroup group = RaftGroup.valueOf(id, members.stream().map(RatisNode::peer).toList());
    RatisSettings.segmentSize(server.getProperties(), segmentSizes.assign(id));
    // A leader's request during the start would make that start fail for good, so the gate rejects
    // such requests until the start has ended.
    gate.close(id);
    try {
      // Don't ask Ratis to format the directory. It formats an empty one by itself, and must never
      // format one that has files.
      perform(
          GroupManagementRequest.newAdd(
              administrator, server.getId(), calls.incrementAndGet(), group, /* format= */ false));
      votes.add(id, server.getDivision(id), files);
    } finally {
      gate.open(id);
    }
  }

  private void leave(GroupId id) throws IOException {
    RaftGroupId raftId = RaftGroupId.valueOf(id.value());
    votes.remove(raftId);
    try {
      perform(
          GroupManagementRequest.newRemove(
              administrator,
              server.getId(),
              calls.incrementAndGet(),
              raftId,
              /* deleteDirectory= */ false,
              /* renameDirectory= */ false));
      shelves.restore(id);
    } finally {
      cutLogs.remove(raftId);
      machines.remove(raftId);
      segmentSizes.release(raftId);
      groups.remove(id);
    }
  }

  /** Closes all groups and the server, which takes about four seconds. Further calls do nothing. */
  @Override
  public void close() {
    List<RatisGroup<?>> open = groups.values().stream().filter(RatisGroup::beginClose).toList();
    watch.shutdownNow();
    try {
      server.close();
      shelves.restoreAll();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      open.forEach(RatisGroup::endClose);
      callExecutor.shutdown();
    }
  }

  private void perform(GroupManagementRequest request) throws IOException {
    try {
      RaftClientReply reply = server.groupManagementAsync(request).get();
      if (reply.getException() != null) {
        throw reply.getException();
      }
    } catch (ExecutionException e) {
      throw new IOException("Ratis rejected " + request + ": " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + request);
    }
  }

  /**
   * Runs the calls of other nodes. A call can block for seconds, because Ratis waits for the disk
   * or for the end of an election while it holds the group's lock. On the event loop, which all
   * groups share, it would also stop the heartbeats of the other groups, and they would elect new
   * leaders.
   */
  private static ExecutorService callExecutor(MemberId self) {
    return new ThreadPoolExecutor(
        0,
        CALL_THREADS_MAX,
        10,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        daemons("raft-call-" + self),
        new ThreadPoolExecutor.CallerRunsPolicy());
  }

  static ThreadFactory daemons(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }

  private static Parameters parameters(
      Executor callExecutor,
      ConnectionGate connections,
      CutLogGuard cutLogs,
      List<ServerInterceptor> guards,
      Optional<RaftTls> tls) {
    Parameters parameters = new Parameters();
    ThriftyGrpc.setGuard(parameters, cutLogs);
    tls.ifPresent(secured -> ThriftyGrpc.setTls(parameters, secured));
    GrpcConfigKeys.Server.setServicesCustomizer(
        parameters,
        (server, types) -> {
          // The keep-alive closes connections that other nodes have silently replaced (PeerProbe).
          NettyServerBuilder builder =
              GatedSockets.configure(server, connections, tls)
                  .executor(callExecutor)
                  .keepAliveTime(30, TimeUnit.SECONDS);
          for (ServerInterceptor guard : guards) { // The last one sees requests first.
            builder = builder.intercept(guard);
          }
          return builder;
        });
    return parameters;
  }

  static RaftPeer peer(Member member) {
    return RaftPeer.newBuilder().setId(member.id().name()).setAddress(member.address()).build();
  }

  private static Timeouts timeoutsOn(ScheduledExecutorService scheduler) {
    return (wait, action) -> {
      var _ = scheduler.schedule(action, wait.toNanos(), TimeUnit.NANOSECONDS);
    };
  }

  /**
   * Ratis exits the process if a port is in use, and, once its ExitUtils are initialised, if any
   * thread dies of an exception. A library must not make this decision.
   */
  private static void disableProcessExit() {
    Thread.UncaughtExceptionHandler previousHandler = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    ExitUtils.setTerminateOnUncaughtException(false);
    Thread.setDefaultUncaughtExceptionHandler(previousHandler);
  }
}
