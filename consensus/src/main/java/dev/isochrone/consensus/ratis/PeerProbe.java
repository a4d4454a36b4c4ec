package dev.isochrone.consensus.ratis;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces connections to other nodes that died without an error, for example because a firewall
 * drops their packets.
 *
 * <p>Ratis 3.3.1 has one connection to each node and sends no keep-alives. It notices a dead one
 * when TCP gives up, after up to 15 minutes. If connecting fails, gRPC waits up to two minutes
 * before it tries again. So this class asks each node regularly, and makes Ratis open a new
 * connection if no answer arrives.
 *
 * <p>It asks for the read index of a group that does not exist. Every version refuses this at once,
 * without taking a lock or using the disk. Thread-safe.
 */
final class PeerProbe {
  private static final Logger LOG = LoggerFactory.getLogger(PeerProbe.class);

  /** A connection is replaced after this many intervals without an answer. */
  private static final int SILENT_INTERVALS = 3;

  /**
   * A connection that has never answered is replaced after this many intervals. Opening one takes
   * several round trips, and seconds on a busy machine. If it were replaced too early, it would
   * never open.
   */
  private static final int OPENING_INTERVALS = 10;

  /**
   * A connection that has answered is asked again after this many intervals. Each question wakes
   * threads of two nodes, which is much of what an idle cluster costs.
   */
  private static final int RESTING_INTERVALS = 2;

  private static final RaftGroupIdProto NO_GROUP =
      RaftGroupIdProto.newBuilder()
          .setId(RaftGroupId.valueOf(new UUID(0, 1)).toByteString())
          .build();

  private final RaftServer server;
  private final Map<RaftPeerId, Connection> connections = new ConcurrentHashMap<>();

  PeerProbe(RaftServer server) {
    this.server = server;
  }

  /** Sets the nodes whose connections are watched. Ratis must know them. */
  void watch(Set<RaftPeerId> peers) {
    connections.keySet().retainAll(peers);
    for (RaftPeerId peer : peers) {
      if (!peer.equals(server.getId())) {
        connections.computeIfAbsent(peer, key -> new Connection());
      }
    }
  }

  /**
   * Asks the nodes that are due. Called once per interval, on a thread that may be interrupted.
   * Intervals are counted and not measured, so that a pause of this process is not taken for
   * silence of others.
   */
  void onInterval() {
    connections.forEach(this::probe);
  }

  private void probe(RaftPeerId peer, Connection connection) {
    try {
      boolean wasOpen = connection.hasAnswered();
      Connection.Step step = connection.afterInterval();
      if (step == Connection.Step.REPLACE) {
        if (wasOpen) { // Logged once per outage.
          LOG.info("no answer from {} on the Raft connection; opening a new one", peer);
        }
        replace(peer);
      }
      if (step != Connection.Step.REST) {
        ask(peer, connection);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("could not ask {}", peer, e); // The server is closing, or asked again later.
    }
  }

  private void ask(RaftPeerId peer, Connection connection) throws IOException {
    ReadIndexRequestProto question =
        ReadIndexRequestProto.newBuilder()
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(server.getId().toByteString())
                    .setReplyId(peer.toByteString())
                    .setRaftGroupId(NO_GROUP))
            .build();
    var _ =
        server
            .getServerRpc()
            .async()
            .readIndexAsync(question)
            .whenComplete((reply, error) -> {
              // The other node refuses the question with INTERNAL, which counts as an answer. Other
              // errors come from this side.
              if (error == null || Status.fromThrowable(error).getCode() == Status.Code.INTERNAL) {
                connection.onAnswer();
              }
            });
  }

  private void replace(RaftPeerId peer) {
    // Interrupt this thread, so that Ratis does not wait three seconds for the calls on the old
    // connection. During that wait, no entries would be sent on the new connection.
    Thread.currentThread().interrupt();
    try {
      server
          .getServerRpc()
          .handleException(peer, new IOException("no answer"), /* reconnect= */ true);
    } finally {
      var _ = Thread.interrupted();
    }
  }

  /** Decides when to ask, and when a connection is dead. */
  static final class Connection {
    /** What to do after an interval. A replaced connection is asked at once. */
    enum Step {
      REST,
      ASK,
      REPLACE
    }

    private boolean hasAnswered;

    /** Whether the last question is answered. */
    private boolean isResting;

    /** Intervals since the last answer, or since the first question after it. */
    private int intervals;

    /**
     * Decides the next step. After an answer, the connection rests, and is then asked again.
     * Without an answer, it is asked after every interval, until it has been silent too long and is
     * replaced. The new connection has never answered, so it gets the longer time for opening.
     */
    synchronized Step afterInterval() {
      intervals++;
      if (isResting) {
        if (intervals < RESTING_INTERVALS) {
          return Step.REST;
        }
        isResting = false;
        intervals = 0;
        return Step.ASK;
      }
      if (intervals <= (hasAnswered ? SILENT_INTERVALS : OPENING_INTERVALS)) {
        return Step.ASK;
      }
      intervals = 0;
      hasAnswered = false;
      return Step.REPLACE;
    }

    synchronized boolean hasAnswered() {
      return hasAnswered;
    }

    synchronized void onAnswer() {
      isResting = true;
      hasAnswered = true;
      intervals = 0;
    }
  }
}
