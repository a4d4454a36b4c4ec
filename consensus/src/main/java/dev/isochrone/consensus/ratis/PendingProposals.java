package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Pending proposals of this member by call id. Thread-safe.
 *
 * <p>Ratis has a similar map, but fills it after the append: an entry committed in between would be
 * applied without its proposal and never answered. The client id is random for each start of the
 * member, so that entries of earlier runs are not mistaken for pending ones.
 */
final class PendingProposals<P extends Proposal> {
  private final ClientId client = ClientId.randomId();
  private final ByteString clientBytes = client.toByteString();
  private final int countMax;
  private final long bytesMax;

  private final Map<Long, PendingProposal<P>> pending = new ConcurrentHashMap<>();
  private final AtomicLong calls = new AtomicLong();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean closed;

  PendingProposals(int countMax, long bytesMax) {
    this.countMax = countMax;
    this.bytesMax = bytesMax;
  }

  ClientId client() {
    return client;
  }

  /**
   * Registers a proposal. Returns null if there are too many pending proposals, or too many bytes
   * in them.
   */
  @Nullable PendingProposal<P> add(P proposal) {
    int size = proposal.entry().length;
    int countNow = count.incrementAndGet();
    long bytesNow = bytes.addAndGet(size);
    if (countNow > countMax || bytesNow > bytesMax) {
      release(size);
      return null;
    }
    PendingProposal<P> pendingProposal = new PendingProposal<>(calls.incrementAndGet(), proposal);
    pending.put(pendingProposal.callId(), pendingProposal);
    CompletableFuture<?> _ =
        pendingProposal
            .outcome()
            .whenComplete((outcome, none) -> {
              pending.remove(pendingProposal.callId());
              release(size);
            });
    if (closed) { // close() may have run before the proposal was in the map
      fail(pendingProposal, "closed");
    }
    return pendingProposal;
  }

  @Nullable PendingProposal<P> find(long call) {
    return pending.get(call);
  }

  /**
   * Finds the pending proposal of this entry; null if another member or an earlier run proposed it.
   */
  @Nullable PendingProposal<P> find(StateMachineLogEntryProto entry) {
    return entry.getClientId().equals(clientBytes) ? pending.get(entry.getCallId()) : null;
  }

  /** Fails all pending proposals and all later ones. */
  void close(String why) {
    closed = true;
    pending.values().forEach(pendingProposal -> fail(pendingProposal, why));
  }

  private void fail(PendingProposal<P> pendingProposal, String why) {
    pendingProposal.fail(ProposeOutcome.Reason.CLOSED, Optional.empty(), why);
  }

  private void release(int size) {
    count.decrementAndGet();
    bytes.addAndGet(-size);
  }
}
