package dev.isochrone.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.Endpoint;
import dev.isochrone.wire.grpc.Channels;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps the streams of ended transactions for later ones. Thread-safe. */
final class IdleStreams {
  private static final int STREAMS_PER_NODE_MAX = 256;

  private final Channels channels;

  @GuardedBy("this") private final Map<Endpoint, Deque<TransactionStream>> idle = new HashMap<>();

  IdleStreams(Channels channels) {
    this.channels = channels;
  }

  /** Returns an idle stream to the node, or a new one. */
  TransactionStream take(Endpoint node) {
    return poll(node).orElseGet(() -> TransactionStream.open(channels, node));
  }

  /** Takes back a stream without an open transaction. */
  void giveBack(TransactionStream stream) {
    if (!offer(stream)) {
      stream.cancel();
    }
  }

  private synchronized Optional<TransactionStream> poll(Endpoint node) {
    Deque<TransactionStream> streams = streamsTo(node);
    while (!streams.isEmpty() && streams.peek().isEnded()) {
      streams.pop();
    }
    return Optional.ofNullable(streams.poll());
  }

  private synchronized boolean offer(TransactionStream stream) {
    Deque<TransactionStream> streams = streamsTo(stream.node());
    return !stream.isEnded() && streams.size() < STREAMS_PER_NODE_MAX && streams.offerFirst(stream);
  }

  @GuardedBy("this") private Deque<TransactionStream> streamsTo(Endpoint node) {
    return idle.computeIfAbsent(node, unused -> new ArrayDeque<>());
  }
}
