package dev.isochrone.consensus.ratis;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Ratis' gRPC transport, except that one follower that the majority does not need gets its entries
 * in batches. Each request to a follower costs a dozen thread switches and a sync, whatever its
 * size. Ratis creates this class by its name.
 *
 * <p>Only the time of sending changes, so Raft's safety does not depend on it. If the other
 * follower stalls, commits wait until this one has answered for its last batch. From then on they
 * need it, so it no longer pauses. The idea is that of "thrifty" in Moraru et al., <i>There Is More
 * Consensus in Egalitarian Parliaments</i>, 2013.
 *
 * <p>It also installs {@link ElectionGuard} and {@link RecoveringAppender}, and completes the
 * requests to install a state for {@link AnnouncedMembers}.
 */
public final class ThriftyGrpc implements RpcType {
  private static final Duration PAUSE = Duration.ofMillis(20);

  @Override
  public String name() {
    return ThriftyGrpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(parameters);
  }

  /** Passes the guard to the server that is built with these parameters. */
  static void setGuard(Parameters parameters, CutLogGuard guard) {
    parameters.put(CutLogGuard.class.getName(), guard, CutLogGuard.class);
  }

  /** Passes TLS in the same way; without it, the server uses plaintext. */
  static void setTls(Parameters parameters, RaftTls tls) {
    parameters.put(RaftTls.class.getName(), tls, RaftTls.class);
  }

  private static final class Factory extends GrpcFactory {
    private final Parameters parameters;
    private final CutLogGuard guard;

    /**
     * For each leader, whether one of its followers pauses. Its appenders share the flag, because
     * two pauses at once would stop the commits.
     */
    private final Map<LeaderState, AtomicBoolean> isPausing =
        Collections.synchronizedMap(new WeakHashMap<>());

    Factory(Parameters parameters) {
      super(parameters);
      this.parameters = parameters;
      this.guard = parameters.getNonNull(CutLogGuard.class.getName(), CutLogGuard.class);
    }

    @Override
    public GrpcServices newRaftServerRpc(RaftServer server) {
      return (GrpcServices)
          Proxy.newProxyInstance(
              GrpcServices.class.getClassLoader(),
              new Class<?>[] {GrpcServices.class},
              new ElectionGuard(server, newTransport(server), guard));
    }

    private GrpcServicesImpl newTransport(RaftServer server) {
      GrpcServicesImpl.Builder transport =
          GrpcServicesImpl.newBuilder()
              .setServer(server)
              .setCustomizer(GrpcConfigKeys.Server.servicesCustomizer(parameters));
      RaftTls tls = parameters.get(RaftTls.class.getName(), RaftTls.class);
      if (tls != null) {
        transport
            .setServerSslContextForServer(tls.forServer())
            .setServerSslContextForClient(tls.forClient());
      }
      return transport.build();
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division member, LeaderState leader, FollowerInfo follower) {
      return new Appender(
          member, leader, follower, isPausing.computeIfAbsent(leader, key -> new AtomicBoolean()));
    }
  }

  private static final class Appender extends RecoveringAppender {
    private final FollowerPauses pauses;
    private final AwaitForSignal signal = new LastingSignal(this);

    Appender(
        RaftServer.Division member,
        LeaderState leader,
        FollowerInfo follower,
        AtomicBoolean isAnyPausing) {
      super(member, leader, follower);
      this.pauses = new FollowerPauses(isAnyPausing);
    }

    /**
     * The real transport. The server has the {@link ElectionGuard}'s proxy in its place, but Ratis'
     * appender needs the transport's own class.
     */
    @Override
    public GrpcServicesImpl getServerRpc() {
      return ((ElectionGuard)
              Proxy.getInvocationHandler(getServer().getRaftServer().getServerRpc()))
          .transport();
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
      return signal;
    }

    /**
     * Adds to the request how many committed entries its list of members covers. A state does not
     * name the members, so the follower may install one only once it has a list that is as recent.
     * With an older list, it could become the leader and undo a change of members.
     *
     * <p>The commit index is read before Ratis reads the members, so that the list is at least that
     * recent. The durable position counts as committed too. After a start, the state can be ahead
     * of the commit index. That index may be unable to advance without this follower, which would
     * in turn wait for a list that covers the state.
     */
    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex first) {
      long durable = Divisions.machine(getServer()).highestDurable().index();
      long committed = Math.max(durable, getRaftLog().getLastCommittedIndex());
      return AnnouncedMembers.covering(
          committed, super.newInstallSnapshotNotificationRequest(first));
    }

    /**
     * Wakes the appender only if it has work. Ratis also calls this for each answer and each
     * commit, which usually leave nothing to send.
     */
    @Override
    public void notifyLogAppender() {
      if (hasWork()) {
        signal.signal();
      }
    }

    private boolean hasWork() {
      try {
        return shouldSendAppendEntries() || getLeaderState().isFollowerBootstrapping(getFollower());
      } catch (IllegalStateException e) { // The log is closed, so wake the thread to end it.
        return true;
      }
    }

    /**
     * Pauses if the commits do not need this follower, which shows in a commit index beyond what
     * the follower has. Ratis calls this on the appender's thread after each request, without
     * locks. Returning a longer wait would not do, because each new entry ends that wait.
     */
    @Override
    public long getWaitTimeMs() {
      // Read the commit index before the match index. In the other order, the follower's own answer
      // could raise the commit index in between, and make the follower look behind.
      long commitIndex = getRaftLog().getLastCommittedIndex();
      if (pauses.tryBegin(commitIndex, getFollower().getMatchIndex())) {
        LockSupport.parkNanos(PAUSE.toNanos());
        pauses.end();
      }
      return super.getWaitTimeMs();
    }
  }
}
