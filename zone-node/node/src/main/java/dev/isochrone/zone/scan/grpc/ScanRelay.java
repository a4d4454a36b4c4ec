package dev.isochrone.zone.scan.grpc;

import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.api.v1.ScanRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.zone.scan.ScanManager;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Continues a scan that this node can't serve, or can't serve any further, by asking other nodes
 * and passing their pages on to the caller. It starts with {@code onRefused}, and follows each
 * refusal to the next node, as the Java client would. {@code pages} is the caller's stream, and
 * {@code pages.rest()} the request for the rows that the caller still lacks. This node has checked
 * the caller's permissions.
 *
 * <ul>
 *   <li>The next page is requested only when the caller can take it.
 *   <li>The caller's deadline and cancellation reach the other node through gRPC's context.
 *   <li>The node changes only between partitions, so each partition is read at one log position.
 *   <li>There are no loops: other nodes forward only the parts of a merge, each node is asked at
 *       most once between two pages, and each page advances the scan.
 * </ul>
 *
 * <p>A <b>merge</b> here is a scan in the order of the primary key, which combines the rows of all
 * partitions of a region. Its read of one partition is a <b>part</b>.
 *
 * <p>Calls to other nodes follow one another, so only one thread at a time changes a relay.
 */
final class ScanRelay {
  private static final Duration RETRY_AFTER = Duration.ofMillis(500);

  private final ScanForwarder forwarder;
  private final ScanPages pages;
  private final TimeLimit deadline;
  private final Context.CancellableContext context;

  /** The nodes that were asked since the last page. */
  private final Set<NodeId> asked = new HashSet<>();

  /** The last region that a refusal has named; at first this node's. */
  private Region region;

  ScanRelay(ScanForwarder forwarder, ScanPages pages, TimeLimit deadline) {
    this.forwarder = forwarder;
    this.pages = pages;
    this.deadline = deadline;
    this.context = pages.context().withCancellation();
    this.region = forwarder.self().region();
    // Before the first page, this node has just refused the scan itself, and is not asked again.
    if (!pages.hasPages()) {
      asked.add(forwarder.self().node());
    }
  }

  /**
   * Asks the next node after a refusal, or ends the scan. If the caller has all its rows, the scan
   * is complete despite the refusal. A refusal in the middle of a partition goes to the caller,
   * because another node would read the rest of that partition at another log position. If no node
   * is left to ask, a refusal that points elsewhere becomes {@code HOME_UNREACHABLE}.
   */
  void onRefused(Refusal refusal) {
    region = refusal.region().orElse(region);
    if (pages.hasLastPage()) {
      end(pages::complete);
    } else if (!pages.isBetweenPartitions() || !canOtherNodeHelp(refusal)) {
      refuse(refusal);
    } else {
      pages.redirects().candidates(refusal, region, pages.rest()).stream()
          .filter(node -> !asked.contains(node.id()))
          .findFirst()
          .ifPresentOrElse(
              node -> ask(node, refusal),
              () -> refuse(refusal.kind() == RefusalKind.ELSEWHERE ? unreachable() : refusal));
    }
  }

  private boolean canOtherNodeHelp(Refusal refusal) {
    if (pages.rest().part().isPresent() && !region.equals(forwarder.self().region())) {
      return false; // That region has other partitions, so the whole scan goes there.
    }
    return switch (refusal.code()) {
      case NOT_LEADER, NOT_HOME, NOT_CAUGHT_UP -> true;
      case NO_LEADER, NOT_READY, NOT_CONFIRMED, HOME_UNREACHABLE, NOT_TRUSTED -> true;
      // Right after a page, STALE can just mean that the next partition needs a new stream, which
      // confirms its leader. `asked` is empty exactly then.
      case STALE -> asked.isEmpty();
      default -> false;
    };
  }

  private void ask(NodeEntry node, Refusal cause) {
    Optional<Refusal> refusal = checkTransit(node, cause).or(() -> forwarder.admit(this));
    if (refusal.isPresent()) {
      refuse(refusal.get());
      return;
    }
    asked.add(node.id());
    ClientCall<ForwardedScan, ScanPage> call;
    Context previous = context.attach();
    try {
      call = forwarder.newCall(node, deadline);
    } catch (IllegalStateException e) {
      refuse(unreachable());
      return;
    } finally {
      context.detach(previous);
    }
    new Source(call, cause).start();
  }

  /**
   * Returns a refusal if residency forbids the rows to pass through this region. If the cause
   * points elsewhere, the refusal sends the caller to the node; otherwise it is the cause itself.
   */
  private Optional<Refusal> checkTransit(NodeEntry node, Refusal cause) {
    return pages
        .redirects()
        .checkResidency(pages.rest(), forwarder.self().region())
        .map(reason ->
            cause.kind() == RefusalKind.ELSEWHERE
                ? Refusal.notHome(region, cause.homeEpoch(), reason.message(), node.client())
                : cause);
  }

  private ForwardedScan request() {
    ScanRequest.Builder scan = ScanWire.toProto(pages.rest()).toBuilder();
    scan.setPacked(pages.isPacked()).getHeaderBuilder().setNoForward(true);
    ForwardedScan.Builder forwarded = ForwardedScan.newBuilder();
    pages.rest().order().map(ScanOrderWire::toProto).ifPresent(forwarded::setOrder);
    return forwarded
        .setHeader(ForwardingGatewayWire.toProto(forwarder.self()))
        .setScan(scan)
        .setFilter(ProtoBytes.toProto(pages.rest().filter()))
        .build();
  }

  private Refusal unreachable() {
    return Refusal.later(
        RefusalCode.HOME_UNREACHABLE,
        "no server of region " + region + " could serve the scan",
        RETRY_AFTER);
  }

  /** Ends the scan because this node stops. Any thread may call this. */
  void stop() {
    context.close();
  }

  private void refuse(Refusal refusal) {
    end(() -> pages.refuse(refusal));
  }

  private void end(Runnable answer) {
    forwarder.remove(this);
    context.close();
    answer.run();
  }

  /** The call to one node. */
  private final class Source extends ClientCall.Listener<ScanPage> {
    private final ClientCall<ForwardedScan, ScanPage> call;

    /** The refusal that has led to this call. */
    private final Refusal cause;

    /** Whether the next page is yet to be requested, which waits until the caller can take it. */
    private final AtomicBoolean isRequestDue = new AtomicBoolean();

    Source(ClientCall<ForwardedScan, ScanPage> call, Refusal cause) {
      this.call = call;
      this.cause = cause;
    }

    void start() {
      ForwardedScan request = request();
      pages.onReady(this::requestIfReady);
      call.start(this, new Metadata());
      call.sendMessage(request);
      call.halfClose();
      requestWhenReady();
    }

    private void requestWhenReady() {
      isRequestDue.set(true);
      requestIfReady();
    }

    private void requestIfReady() {
      if (pages.isReady() && isRequestDue.compareAndSet(true, false)) {
        call.request(1);
      }
    }

    @Override
    public void onMessage(ScanPage page) {
      try {
        pages.send(page);
        asked.clear();
        requestWhenReady();
      } catch (RefusedException e) {
        refuse(e.refusal());
      } catch (FormatException | RuntimeException e) {
        end(() -> pages.fail(e));
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      StatusRuntimeException failure = status.asRuntimeException(trailers);
      if (status.isOk()) {
        end(pages::complete);
      } else if (pages.context().isCancelled()) {
        end(pages::onCancel);
      } else if (context.isCancelled()) {
        refuse(ScanManager.stopping());
      } else if (deadline.isExpired()) {
        refuse(forwarder.limits().tooOld());
      } else if (GrpcRefusals.isUnimplemented(failure)) {
        refuse(cause); // The node runs an earlier release, so the caller must go there itself.
      } else {
        onRefused(GrpcRefusals.ofRead(failure));
      }
    }
  }
}
