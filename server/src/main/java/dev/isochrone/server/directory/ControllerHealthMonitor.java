package dev.isochrone.server.directory;

import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.ReportLogsAnswer;
import dev.isochrone.api.internal.v1.ReportLogsRequest;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.cluster.DirectoryVotes;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.Stall;
import dev.isochrone.wire.cluster.StallWire;
import dev.isochrone.wire.cluster.VotesWire;
import dev.isochrone.wire.grpc.Address;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Asks the controllers about their health, for this node's status. It records when each controller
 * last answered, when its certificate expires, which controllers it sees as the voters of its Raft
 * groups, which of its work has stalled, and the format level. Thread-safe; never blocks.
 */
public final class ControllerHealthMonitor {
  private final ControllerClient controllers;
  private final Ticker ticker;
  private final Map<Address, CheckResult> status = new ConcurrentHashMap<>();

  /** When the certificates expire. A controller of an earlier release does not say so. */
  private final Map<Address, Instant> certificates = new ConcurrentHashMap<>();

  private final Map<Address, List<DirectoryVotes>> votes = new ConcurrentHashMap<>();
  private final Map<Address, List<Stall>> stalls = new ConcurrentHashMap<>();
  private final AtomicInteger formatLevel = new AtomicInteger();

  /**
   * The result of the last health check of a controller.
   *
   * @param atNanos time of the last answer, or of the monitor's creation if there was none
   */
  private record CheckResult(boolean answers, long atNanos) {}

  /** Creates a monitor that regards all controllers as healthy until the first check. */
  public ControllerHealthMonitor(ControllerClient controllers, Ticker ticker) {
    this.controllers = controllers;
    this.ticker = ticker;
    for (Address controller : controllers.addresses()) {
      status.put(controller, new CheckResult(/* answers= */ true, ticker.nanos()));
    }
  }

  /**
   * Starts a health check of each controller. A controller that has not joined its directories yet,
   * for example with a new disk, counts as silent.
   */
  public void checkAll() {
    controllers
        .<HealthCheckRequest, HealthCheckResponse>callAll(
            HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance())
        .forEach((controller, response) -> {
          var _ = response.thenAccept(answer -> record(controller, answer));
        });
    controllers
        .<ReportLogsRequest, ReportLogsAnswer>callAll(
            DirectoriesGrpc.getReportLogsMethod(), ReportLogsRequest.getDefaultInstance())
        .forEach((controller, response) -> {
          var _ =
              response.thenAccept(outcome -> {
                if (outcome instanceof Outcome.Done<ReportLogsAnswer> done) {
                  recordFacts(controller, done.value());
                } else {
                  votes.remove(controller);
                  stalls.remove(controller);
                }
              });
        });
  }

  private void recordFacts(Address controller, ReportLogsAnswer answer) {
    formatLevel.accumulateAndGet(answer.getFormatLevel(), Math::max);
    votes.put(
        controller,
        FieldPath.toOutcome(() -> VotesWire.read(answer.getVotesList(), FieldPath.of("votes")))
            .fold(read -> read, why -> List.of()));
    stalls.put(controller, StallWire.read(answer.getStalledList()));
    if (answer.hasCertificateExpires()) {
      certificates.put(controller, Instant.ofEpochSecond(answer.getCertificateExpires()));
    }
  }

  /** The highest format level that a controller has named; 0 if none has. */
  public int formatLevel() {
    return formatLevel.get();
  }

  private void record(Address controller, Outcome<HealthCheckResponse> answer) {
    boolean answers =
        answer.fold(health -> health.getStatus() == ServingStatus.SERVING, refusal -> false);
    status.computeIfPresent(
        controller,
        (at, before) -> new CheckResult(answers, answers ? ticker.nanos() : before.atNanos()));
  }

  /** The state of each controller, in the configured order. */
  public List<NodeStatus.Controller> status() {
    return controllers.addresses().stream()
        .map(controller -> {
          CheckResult last = status.getOrDefault(controller, new CheckResult(true, 0));
          // Zero means that the controller answers, so a silent one reports at least a millisecond.
          return new NodeStatus.Controller(
              controller,
              last.answers()
                  ? Duration.ZERO
                  : Duration.ofNanos(Math.max(1_000_000, ticker.nanos() - last.atNanos())),
              Optional.ofNullable(certificates.get(controller)),
              votes.getOrDefault(controller, List.of()),
              stalls.getOrDefault(controller, List.of()));
        })
        .toList();
  }
}
