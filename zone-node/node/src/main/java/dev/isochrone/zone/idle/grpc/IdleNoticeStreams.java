package dev.isochrone.zone.idle.grpc;

import dev.isochrone.api.internal.v1.IdleNotices;
import dev.isochrone.api.internal.v1.IdlenessGrpc;
import dev.isochrone.api.internal.v1.NotifyAnswer;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.grpc.Channels;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends idle notices to other nodes, over one stream each. An <b>idle notice</b> is a leader's
 * statement that its partitions have had no write between two times, which lets reads of their
 * copies state a smaller staleness. Leaders send notices periodically, so a notice that a stream
 * can't take is dropped: the next one supersedes it.
 *
 * <p>{@link #send} is thread-safe; everything else runs on the channels' event loop.
 */
public final class IdleNoticeStreams {
  /**
   * How long to wait before a stream that has ended is opened again. A stream ends if its node is
   * down, or runs a release without this service.
   */
  private static final Duration REOPEN_AFTER = Duration.ofSeconds(1);

  private final ClusterId cluster;
  private final Channels channels;
  private final Map<Endpoint, Outgoing> streams = new HashMap<>();

  public IdleNoticeStreams(ClusterId cluster, Channels channels) {
    this.cluster = cluster;
    this.channels = channels;
  }

  /**
   * Sends a message to some nodes.
   *
   * @param nodes all other nodes of the cluster; streams to any further node are ended
   */
  public void send(IdleNotices message, Collection<Endpoint> to, Set<Endpoint> nodes) {
    Threads.runUnlessStopped(channels.eventLoop(), () -> sendOnLoop(message, to, nodes));
  }

  private void sendOnLoop(IdleNotices message, Collection<Endpoint> to, Set<Endpoint> nodes) {
    streams.forEach((node, stream) -> {
      if (!nodes.contains(node)) {
        stream.call.cancel("the node has left the cluster", null);
      }
    });
    streams.keySet().retainAll(nodes);
    streams.values().removeIf(Outgoing::mayReopen);
    for (Endpoint node : to) {
      try {
        streams.computeIfAbsent(node, this::open).send(message);
      } catch (IllegalStateException e) {
        // There is no channel: this node is stopping, or has too many.
      }
    }
  }

  private Outgoing open(Endpoint node) {
    Outgoing stream =
        new Outgoing(
            channels.to(node).newCall(IdlenessGrpc.getNotifyMethod(), CallOptions.DEFAULT));
    stream.call.start(stream, new Metadata());
    stream.call.request(1);
    return stream;
  }

  /** One gRPC stream to a node. */
  private final class Outgoing extends ClientCall.Listener<NotifyAnswer> {
    private final ClientCall<IdleNotices, NotifyAnswer> call;
    private boolean hasNamedCluster;

    /** Null while the stream is open. Once it has ended: when a new stream may replace it. */
    private @Nullable TimeLimit pause;

    Outgoing(ClientCall<IdleNotices, NotifyAnswer> call) {
      this.call = call;
    }

    void send(IdleNotices message) {
      if (pause == null && call.isReady()) {
        call.sendMessage(
            hasNamedCluster ? message : message.toBuilder().setClusterId(cluster.hex()).build());
        hasNamedCluster = true;
      }
    }

    boolean mayReopen() {
      return pause != null && pause.isExpired();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      pause = TimeLimit.in(REOPEN_AFTER, channels.ticker());
    }
  }
}
