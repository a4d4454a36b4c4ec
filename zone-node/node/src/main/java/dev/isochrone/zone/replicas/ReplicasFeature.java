package dev.isochrone.zone.replicas;

import com.google.common.collect.Sets;
import dev.isochrone.model.NodeId;
import dev.isochrone.server.Services;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.feature.NodeTasks;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.replicas.grpc.GroupMembers;
import dev.isochrone.zone.replicas.grpc.StatesService;
import dev.isochrone.zone.replicas.grpc.TermsService;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Connects this node's replicas to the running node. It schedules their periodic work, such as
 * closing timestamps, checking the disk, and giving up leadership. It serves the other members of
 * their Raft groups, which ask for terms and fetch states. And it reports to the controllers how
 * far the logs have come, and which nodes are known to run.
 */
public final class ReplicasFeature implements NodeFeature {
  private static final Duration DISK_CHECK_PAUSE = Duration.ofSeconds(1);

  /**
   * The time between two reports to the controllers. They record a report when the node's next one
   * arrives, so they know how far a log has reached after a minute at most.
   */
  private static final Duration REPORT_PAUSE = Duration.ofSeconds(25);

  private final NodeParts node;
  private final ReplicaManager replicas;
  private final GroupMembers members;
  private final TermsService terms;
  private final Supplier<Set<NodeId>> answering;

  /**
   * Creates the feature.
   *
   * @param answering supplies further nodes that have answered this one since the last report to
   *     the controllers
   */
  public ReplicasFeature(NodeParts node, ReplicaManager replicas, Supplier<Set<NodeId>> answering) {
    this.answering = answering;
    this.node = node;
    this.replicas = replicas;
    this.members = new GroupMembers(node.cluster(), node.self().id(), replicas);
    this.terms = new TermsService(members);
  }

  @Override
  public void bind(MeterRegistry registry) {
    FunctionCounter.builder("isochrone_confirmations", terms, TermsService::answers)
        .description("Questions for its term that this node has answered, to confirm a leader")
        .register(registry);
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(new StatesService(members));
    servers.add(terms);
  }

  @Override
  public void schedule(NodeTasks tasks) {
    LeadershipGuard guard =
        new LeadershipGuard(
            node.clockProber().clock()::isWrong,
            node.disks(),
            replicas::region,
            replicas,
            node.ticker());
    tasks.every(NodeTasks.TICK, guard::tick, replicas::tick);
    tasks.now(replicas::tick); // The only member of a new log leads it already.
    tasks.every(DISK_CHECK_PAUSE, replicas.disk()::check, replicas::checkSafeguards);
    tasks.every(node.config().intervals().close(), replicas::closeTimestamps);
    if (node.controllers().hasControllers()) {
      tasks.every(REPORT_PAUSE, this::report);
    }
    // Tick at once when the directory changes: a tick lets the logs freeze a new home version, and
    // writes to the rows that move pause until then.
    node.controllers().onChange(() -> tasks.now(replicas::tick));
  }

  private void report() {
    ControllerLink.Report own = replicas.report();
    node.controllers()
        .report(
            new ControllerLink.Report(
                own.logs(), Sets.union(own.answering(), answering.get()), own.logsMax()));
  }

  @Override
  public void closeStreams() {
    terms.close();
  }
}
