package dev.isochrone.zone.data.grpc;

import dev.isochrone.api.v1.Operation;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.RequestId;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.health.stats.MessageStats;
import dev.isochrone.zone.health.stats.RequestOutcome;
import dev.isochrone.zone.health.stats.SlowRequest;
import dev.isochrone.zone.health.stats.SlowRequestLog;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Holds the operations of one response message until their durations are known, then logs the slow
 * ones. Computes log details only for slow operations. Not thread-safe; callers must serialize
 * access.
 */
final class SlowOperationBuffer {
  private final SlowRequestLog log;
  private final Gateway gateway;
  private final boolean isForwarded;
  private final List<Operation> operations = new ArrayList<>();
  private final List<Outcome<?>> outcomes = new ArrayList<>();

  /**
   * Creates a buffer for one stream.
   *
   * @param isForwarded whether the stream's operations were forwarded by another node
   */
  SlowOperationBuffer(SlowRequestLog log, Gateway gateway, boolean isForwarded) {
    this.log = log;
    this.gateway = gateway;
    this.isForwarded = isForwarded;
  }

  /** Adds a completed operation, in the order in which {@link MessageStats} counts them. */
  void add(Operation operation, Outcome<?> outcome) {
    if (log.isEnabled()) {
      operations.add(operation);
      outcomes.add(outcome);
    }
  }

  /**
   * Has {@code stats} count the operations as completed now, logs those that it reports as slow,
   * and empties this buffer. The reports name operations by their indexes, which is why both must
   * have them in the same order.
   */
  void count(MessageStats stats, Function<Operation, RequestId> ids) {
    stats.count(
        log.thresholdNanos(),
        (first, count, outcome, nanos) -> logSlow(first, count, outcome, nanos, ids));
    operations.clear();
    outcomes.clear();
  }

  private void logSlow(
      int first,
      int count,
      RequestOutcome outcome,
      long nanos,
      Function<Operation, RequestId> ids) {
    for (int i = first; i < first + count; i++) {
      Operation operation = operations.get(i);
      SlowRequest.Details details =
          new SlowRequest.Details(
              RequestClassifier.of(operation),
              operation.hasGet() ? RequestClassifier.consistency(operation.getGet()) : "",
              partition(operation),
              ids.apply(operation).text());
      log.log(
          new SlowRequest(
              nanos, details, outcome, SlowRequestLog.servedBy(outcomes.get(i), isForwarded)));
    }
  }

  private OptionalInt partition(Operation operation) {
    return switch (operation.getOperationCase()) {
      case PUT ->
          writePartition(RequestWire.fromProto(operation.getPut(), SlowOperationBuffer::anyId));
      case PATCH ->
          writePartition(RequestWire.fromProto(operation.getPatch(), SlowOperationBuffer::anyId));
      case DELETE ->
          writePartition(RequestWire.fromProto(operation.getDelete(), SlowOperationBuffer::anyId));
      case WRITE ->
          writePartition(RequestWire.fromProto(operation.getWrite(), SlowOperationBuffer::anyId));
      case GET ->
          RequestWire.fromProto(operation.getGet(), SlowOperationBuffer::anyId)
              .fold(
                  read -> gateway.findPartition(read.table(), read.key()),
                  refusal -> OptionalInt.empty());
      case OPERATION_NOT_SET -> OptionalInt.empty();
    };
  }

  private OptionalInt writePartition(Outcome<WriteRequest> request) {
    return request.fold(
        write -> gateway.findPartition(write.table(), write.rows().get(0).key()),
        refusal -> OptionalInt.empty());
  }

  /** A dummy request id: the request is parsed again only to find its partition. */
  private static String anyId() {
    return "slow";
  }
}
