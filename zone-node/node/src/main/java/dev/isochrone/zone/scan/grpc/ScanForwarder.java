package dev.isochrone.zone.scan.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.zone.scan.ScanLimits;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds the scans that a node <b>relays</b>: it can't serve them itself, so it asks other nodes,
 * and passes their pages on to its caller. Their number and age have the same limits as those of
 * its own scans, because each holds pages in memory. Thread-safe; never blocks.
 */
public final class ScanForwarder implements AutoCloseable {
  private final ForwardingGateway self;
  private final Function<Endpoint, Channel> channels;
  private final ScanLimits limits;
  private final Ticker ticker;

  @GuardedBy("this") private final Set<ScanRelay> relays = new HashSet<>();

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates the forwarder of a node.
   *
   * @param channels returns the channel to an internal port, or throws IllegalStateException
   */
  public ScanForwarder(
      ForwardingGateway self,
      Function<Endpoint, Channel> channels,
      ScanLimits limits,
      Ticker ticker) {
    this.self = self;
    this.channels = channels;
    this.limits = limits;
    this.ticker = ticker;
  }

  /** Continues at other nodes a scan that this node has refused, or ends it if none can help. */
  void forward(ScanPages pages, Refusal refusal) {
    new ScanRelay(this, pages, TimeLimit.in(limits.ageMax(), ticker)).onRefused(refusal);
  }

  ForwardingGateway self() {
    return self;
  }

  ScanLimits limits() {
    return limits;
  }

  ClientCall<ForwardedScan, ScanPage> newCall(NodeEntry node, TimeLimit deadline) {
    return channels
        .apply(node.internal())
        .newCall(
            ForwardingGrpc.getScanMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS));
  }

  /** Registers a relay, unless it is registered already; refused if there is no room. */
  synchronized Optional<Refusal> admit(ScanRelay relay) {
    if (isClosed) {
      return Optional.of(ScanManager.stopping());
    } else if (relays.size() == limits.openMax() && !relays.contains(relay)) {
      return Optional.of(limits.tooMany());
    }
    relays.add(relay);
    return Optional.empty();
  }

  synchronized void remove(ScanRelay relay) {
    relays.remove(relay);
  }

  /** Ends all relayed scans, and refuses new ones. */
  @Override
  public void close() {
    List<ScanRelay> open;
    synchronized (this) {
      isClosed = true;
      open = List.copyOf(relays);
    }
    open.forEach(ScanRelay::stop);
  }
}
