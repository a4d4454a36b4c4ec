package dev.isochrone.cli.node;

import dev.isochrone.cli.command.ClusterOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputOptions;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.Arrival;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.ReplicaMove;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options and the flow of {@code node drain} and {@code node replace}: moves all replicas away
 * from a node, and waits for the end.
 */
final class MoveRunner {
  private static final long PAUSE_MILLIS = 200;
  private static final int PAUSES_PER_PROGRESS = 25;

  /**
   * The command gives up after so many progress reports in a row in which a moving partition has no
   * leader. That is about a minute, which is longer than any election.
   */
  private static final int REPORTS_WITHOUT_LEADER_MAX = 12;

  @Mixin private ClusterOptions cluster = new ClusterOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Option(names = "--dry-run", description = "Only show what would move.")
  private boolean isDryRun;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  /** Runs after the moves, and returns what their end means for the user. */
  interface Ending {
    String await(IsochroneClient client) throws RefusedException, InterruptedException;
  }

  static NodeId node(String name) throws InputException {
    return Inputs.parse(() -> new NodeId(name));
  }

  /**
   * Runs the command.
   *
   * @param by the node that takes over, if the user chose one
   */
  int run(NodeId leaving, Optional<NodeId> by, Ending ending) throws Exception {
    try (IsochroneClient client = cluster.connect()) {
      List<ReplicaMove> all = client.moves().replace(leaving, by, isDryRun);
      if (!isDryRun) {
        await(client, leaving, by, all);
      }
      output.print(
          new CommandOutput()
              .json("node", leaving)
              .table("moves", columns(), all)
              .line("")
              .line(isDryRun ? "Nothing was moved (--dry-run)." : ending.await(client))
              .json("done", !isDryRun));
      return ExitCode.DONE.number();
    }
  }

  /** Lets a node stay that was leaving. */
  int keep(NodeId node) throws Exception {
    try (IsochroneClient client = cluster.connect()) {
      client.moves().keep(node);
      output.print(new CommandOutput().add("stays", "stays", node));
      return ExitCode.DONE.number();
    }
  }

  private void await(
      IsochroneClient client, NodeId leaving, Optional<NodeId> by, List<ReplicaMove> all)
      throws RefusedException, InterruptedException {
    PrintWriter progress = command.commandLine().getErr();
    Region region = client.moves().regionOf(leaving).region();
    List<ReplicaMove> left = all;
    int shown = -1;
    int reportsWithoutLeader = 0;
    for (int pause = 1; !left.isEmpty(); pause++) {
      if (left.size() != shown) {
        progress.println(
            "moving partitions "
                + left.stream()
                    .flatMap(move -> move.partitions().stream())
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "))
                + " away from "
                + leaving
                + "; 'isochrone node list' shows the progress");
        progress.flush();
        shown = left.size();
      }
      if (pause % PAUSES_PER_PROGRESS == 0) {
        StatusResponses responses = StatusResponses.requestIfPermitted(client);
        showArrivals(responses, region, left, progress);
        Optional<Refusal> stuck = Arrival.checkLeaders(responses, region, left);
        reportsWithoutLeader = stuck.isPresent() ? reportsWithoutLeader + 1 : 0;
        if (reportsWithoutLeader == REPORTS_WITHOUT_LEADER_MAX) {
          throw stuck.orElseThrow().asException();
        }
      }
      var _ = new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      try {
        // The call is idempotent, and returns the moves that have not ended.
        left = client.moves().replace(leaving, by, /* isDryRun= */ false);
      } catch (RefusedException e) {
        if (e.refusal().kind() == RefusalKind.NEVER) {
          if (hasNode(client, region, leaving)) {
            throw e;
          }
          return; // The controllers have removed it, because it was lost and stores nothing.
        }
        progress.println("still waiting: " + e.refusal().message());
        progress.flush();
      }
    }
  }

  private static boolean hasNode(IsochroneClient client, Region region, NodeId node)
      throws RefusedException {
    return client.moves().nodes(region).nodes().stream()
        .anyMatch(place -> place.node().equals(node));
  }

  private static void showArrivals(
      StatusResponses responses, Region region, List<ReplicaMove> moves, PrintWriter progress) {
    for (ReplicaMove move : moves) {
      SortedSet<NodeId> joining = new TreeSet<>(move.to());
      joining.removeAll(move.from());
      for (NodeId node : joining) {
        progress.println(
            node + ": " + Arrival.of(responses, region, node, move.partitions()).text());
      }
    }
    progress.flush();
  }

  private static TableColumns<ReplicaMove> columns() {
    return new TableColumns<ReplicaMove>()
        .add("PARTITIONS", "partitions", ReplicaMove::partitions)
        .add("FROM", "from", ReplicaMove::from)
        .add("TO", "to", ReplicaMove::to);
  }
}
