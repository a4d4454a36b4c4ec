package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.internal.v1.ForwardedOperations;
import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.internal.v1.ForwardingGrpc;
import dev.isochrone.api.internal.v1.LeaderAnswer;
import dev.isochrone.api.internal.v1.LeaderRequest;
import dev.isochrone.api.v1.OperationAnswers;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.server.UnaryResponses;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ScanOrderWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.cluster.ForwardingGateway;
import dev.isochrone.wire.cluster.ForwardingGatewayWire;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.scan.ScanManager;
import dev.isochrone.zone.scan.grpc.ScanCall;
import dev.isochrone.zone.scan.grpc.ScanForwarder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * {@code isochrone.internal.v1.Forwarding}: serves the requests that other gateways forward. They
 * are never forwarded a second time.
 */
public final class ForwardingService extends ForwardingGrpc.ForwardingImplBase {
  private final Gateway gateway;
  private final OperationStreams streams;
  private final ScanManager scans;
  private final ScanForwarder forwarder;

  public ForwardingService(OperationStreams streams, ScanManager scans, ScanForwarder forwarder) {
    this.gateway = streams.context().gateway();
    this.scans = scans;
    this.forwarder = forwarder;
    this.streams = streams;
  }

  /** Serves the stream on which one other node sends its forwarded reads and writes. */
  @Override
  public StreamObserver<ForwardedOperations> converse(StreamObserver<OperationAnswers> observer) {
    return streams.ofGateway(observer);
  }

  @Override
  public void scan(ForwardedScan request, StreamObserver<ScanPage> observer) {
    String id = request.getScan().getHeader().getRequestId();
    var order = ScanOrderWire.order(request);
    var scan = request.getScan().toBuilder();
    // The scan must not be passed on. It still gets the forwarder, but only to fetch the parts that
    // an ordered scan merges.
    scan.getHeaderBuilder().setNoForward(true);
    try {
      ForwardingGateway from =
          ForwardingGatewayWire.fromProto(request.getHeader(), gateway.directory().cluster().id())
              .orThrow();
      // The forwarding gateway has checked residency too, but its directory may still have an
      // earlier table of that name.
      Checks.require(
          scans
              .redirects()
              .checkResidency(
                  ScanWire.fromProto(request.getScan(), () -> "scan").orThrow().withOrder(order),
                  from.region()));
      ScanCall.serve(
          scans,
          Optional.of(forwarder),
          /* views= */ Optional.empty(),
          streams.context().stats().gateways(),
          id,
          scan.build(),
          asked -> asked.withOrder(order).withFilter(ProtoBytes.fromProto(request.getFilter())),
          (ServerCallStreamObserver<ScanPage>) observer);
    } catch (RefusedException e) {
      UnaryResponses.refuse(observer, e.refusal(), id);
    }
  }

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderAnswer> observer) {
    Outcome<LeaderAnswer> answer =
        ForwardingGatewayWire.fromProto(request.getHeader(), gateway.directory().cluster().id())
            .map(from -> leaderOf(request.getPartition()));
    UnaryResponses.send(
        CompletableFuture.completedFuture(answer),
        observer,
        /* requestId= */ "",
        response -> response);
  }

  private LeaderAnswer leaderOf(int partition) {
    LeaderAnswer.Builder answer = LeaderAnswer.newBuilder();
    gateway
        .leader(partition)
        .ifPresent(leader -> answer.setLeader(EndpointWire.toProto(leader.internal())));
    return answer.build();
  }
}
