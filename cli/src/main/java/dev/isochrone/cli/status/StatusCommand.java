package dev.isochrone.cli.status;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.BackupProblems;
import dev.isochrone.diagnosis.Diagnosis;
import dev.isochrone.diagnosis.Problem;
import dev.isochrone.diagnosis.RegionLoss;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.diagnosis.StatusResponses.ReplicaReport;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeStatus;
import dev.isochrone.wire.cluster.ReplicaStatus;
import dev.isochrone.wire.cluster.ReplicaStatus.Leadership;
import dev.isochrone.wire.cluster.ReplicaStatus.Storage;
import dev.isochrone.wire.cluster.WorkStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code isochrone status}. */
@Command(
    name = "status",
    description = {
      "Shows the state of all nodes: leaders, log progress and replication lag.",
      "Below the table it says what the loss of each region would cost, and lists problems, when they started and what to do about them.",
      "It also shows the progress of long work, such as copies and index builds.",
      "Exit code 3: something does not work. Warnings don't change the exit code."
    },
    footer = {
      "  isochrone status --endpoints 127.0.0.1:7400,127.0.0.1:7410",
      "  isochrone status -o json"
    })
public final class StatusCommand extends ClientCommand {
  private static final TableColumns<ReplicaReport> REPLICAS =
      new TableColumns<ReplicaReport>()
          .text("NODE", report -> report.node().node())
          .text("REGION", report -> report.node().region())
          .add("PARTITION", "partition", report -> report.replica().partition())
          .add(
              "ROLE",
              "leads",
              leadership(Leadership::leads),
              leads -> leads ? "leader" : "follower")
          .add("TERM", "term", leadership(Leadership::term))
          .text("APPLIED", report -> applied(report.replica().progress()))
          .json("applied_index", report -> report.replica().progress().appliedIndex())
          .add("STORED", "stored_index", report -> report.replica().progress().storedIndex())
          .json("standing_still_millis", StatusCommand::stuck)
          .add("OUTBOX", "outbox_owed", StatusCommand::outboxSize)
          .add("LIVE ROWS", "live_rows", StatusCommand::liveRows)
          .add("LOG", "log_bytes", storage(Storage::logBytes), StatusCommand::mebibytes)
          .json("memory_bytes", storage(Storage::memoryBytes))
          .add(
              "DISK", "disk_used_permille", storage(Storage::diskUsedPermille), StatusCommand::disk)
          .add(
              "CHECKPOINT",
              "checkpoint_index",
              storage(Storage::checkpointIndex),
              index -> index == 0 ? "-" : index)
          .text("MEMORY", storage(Storage::memoryBytes).andThen(StatusCommand::mebibytes))
          .text("CACHE HITS", report -> cacheHits(report.replica().rowCache()))
          .json("row_cache_hits", report -> report.replica().rowCache().hits())
          .json("row_cache_misses", report -> report.replica().rowCache().misses())
          .json("row_cache_bytes", report -> report.replica().rowCache().bytes())
          .json("queued_commands", report -> report.replica().queue().commands())
          .json("queued_bytes", report -> report.replica().queue().bytes())
          .json("entries_in_flight", report -> report.replica().queue().entriesInFlight())
          .json("digest", report -> report.replica().digest().toHex())
          .json(
              "session_digest",
              report ->
                  report.replica().sessionDigest().stream().mapToObj(Long::toHexString).findAny())
          .add("LAG", "lag_millis", StatusCommand::lags, StatusCommand::highest);

  private static final TableColumns<Problem> PROBLEMS =
      new TableColumns<Problem>()
          .json("what", problem -> problem.kind().label())
          .json("where", Problem::where)
          .json("says", Problem::says)
          .json("since", Problem::since)
          .json("next", Problem::next);

  private static final TableColumns<RegionLoss> LOSSES =
      new TableColumns<RegionLoss>()
          .json("region", RegionLoss::region)
          .json("needs_operator", RegionLoss::needsOperator)
          .json("surviving_tables", RegionLoss::surviving)
          .json("lagging_tables", RegionLoss::lagging)
          .json("lag_millis", loss -> loss.lag().map(Duration::toMillis))
          .json("tables_without_heir", RegionLoss::withoutHeir)
          .json("says", RegionLoss::says);

  private record NodeWork(NodeId node, WorkStatus work) {}

  private static final TableColumns<NodeWork> WORK =
      new TableColumns<NodeWork>()
          .json("node", NodeWork::node)
          .json("what", each -> each.work.what())
          .json("done", each -> each.work.done())
          .json("total", each -> Optional.of(each.work.total()).filter(total -> total > 0))
          .json("unit", each -> each.work.unit())
          .json("lasted_millis", each -> each.work.lasted().toMillis())
          .json("rested_millis", each -> each.work.rested().toMillis())
          .json("pid", each -> Optional.of(each.work.pid()).filter(pid -> pid > 0));

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    StatusResponses responses = StatusResponses.request(client);
    List<Problem> problems = Diagnosis.request(client, responses);
    CommandOutput result =
        new CommandOutput()
            .table(REPLICAS.headers(), rows(responses))
            .json("nodes", nodes(responses).toJson(responses.byNode().keySet()));
    addLosses(result, RegionLoss.ofAll(responses));
    addProblems(result, problems);
    addSuspicions(result, responses);
    addBackups(result, client);
    addUpkeep(result, client, responses);
    addWork(result, responses);
    output.print(result);
    boolean anyFailure = problems.stream().anyMatch(problem -> problem.kind().isFailure());
    return anyFailure ? ExitCode.LATER : ExitCode.DONE;
  }

  private static List<List<String>> rows(StatusResponses responses) {
    List<List<String>> rows = new ArrayList<>();
    for (NodeId node : responses.byNode().keySet()) {
      Optional<NodeStatus> status = responses.find(node);
      if (status.isPresent()) {
        ReplicaReport.of(status.get()).forEach(report -> rows.add(REPLICAS.cells(report)));
      } else {
        List<String> cells = new ArrayList<>(List.of(node.name(), "does not answer"));
        cells.addAll(Collections.nCopies(REPLICAS.headers().size() - cells.size(), ""));
        rows.add(cells);
      }
    }
    return rows;
  }

  private static TableColumns<NodeId> nodes(StatusResponses responses) {
    return new TableColumns<NodeId>()
        .json("node", node -> node)
        .json("answered", node -> responses.find(node).isPresent())
        .json("region", node -> responses.find(node).map(NodeStatus::region))
        .json(
            "partitions",
            node -> responses.find(node).map(status -> REPLICAS.toJson(ReplicaReport.of(status))));
  }

  /**
   * Adds the warnings about backups. They have their own member in JSON, because programs take an
   * empty {@code findings} for a healthy cluster.
   */
  private static void addBackups(CommandOutput result, IsochroneClient client) {
    List<Problem> warnings =
        BackupProblems.request(client, Instant.ofEpochMilli(PhysicalClock.system().millis()));
    warnings.forEach(
        warning -> result.text("backup", warning.line()).text("  next", warning.next()));
    result.json("backup_findings", PROBLEMS.toJson(warnings));
  }

  /**
   * Adds the nodes that other nodes suspect to be down. That tells a node that is down from one
   * that only this client, or only the other nodes, can't reach.
   */
  private static void addSuspicions(CommandOutput result, StatusResponses responses) {
    SortedMap<NodeId, Long> suspicions = responses.suspicions();
    suspicions.forEach((node, count) ->
        result.text(
            "suspected",
            "%s, by %s of %s nodes".formatted(node, count, responses.responding().size())));
    result.json("suspected", suspicions);
  }

  /** Adds what the controllers do by themselves, of regions in which they answer. */
  private static void addUpkeep(
      CommandOutput result, IsochroneClient client, StatusResponses responses) {
    List<String> upkeep = new ArrayList<>();
    for (Region region : client.directory().regions().keySet()) {
      if (responses.hasController(region)) {
        try {
          client.moves().nodes(region).upkeep().forEach(note -> upkeep.add(region + ": " + note));
        } catch (RefusedException e) {
          upkeep.add(region + ": unknown: " + e.refusal().message());
        }
      }
    }
    upkeep.forEach(note -> result.text("upkeep", note));
    result.json("upkeep", upkeep);
  }

  private static void addWork(CommandOutput result, StatusResponses responses) {
    List<NodeWork> all = new ArrayList<>();
    for (NodeStatus node : responses.responding()) {
      for (WorkStatus work : node.around().work()) {
        all.add(new NodeWork(node.node(), work));
        result.text(
            "work",
            "%s on %s: %s in %s s"
                .formatted(work.what(), node.node(), work.progress(), work.lasted().toSeconds()));
        if (work.pid() > 0) {
          result.text("  cancel", "SELECT pg_cancel_backend(%s)".formatted(work.pid()));
        }
      }
    }
    result.json("work", WORK.toJson(all));
  }

  private static void addLosses(CommandOutput result, List<RegionLoss> losses) {
    result.line("");
    losses.forEach(loss -> result.line(loss.says()));
    result.json("region_losses", LOSSES.toJson(losses));
  }

  static void addProblems(CommandOutput result, List<Problem> problems) {
    result.line("");
    if (problems.isEmpty()) {
      result.line("no problems found");
    }
    for (Problem problem : problems) {
      result.text(problem.kind().isFailure() ? "problem" : "warning", problem.line());
      result.text("  next", problem.next());
    }
    result.json("findings", PROBLEMS.toJson(problems));
  }

  private static <V> Function<ReplicaReport, V> leadership(Function<Leadership, V> field) {
    return report -> field.apply(report.replica().leadership());
  }

  private static <V> Function<ReplicaReport, V> storage(Function<Storage, V> field) {
    return report -> field.apply(report.replica().storage());
  }

  private static long liveRows(ReplicaReport report) {
    return report.replica().rows().stream().mapToLong(ReplicaStatus.RowCount::live).sum();
  }

  /** Returns the number of changes that not all regions have acknowledged. */
  private static long outboxSize(ReplicaReport report) {
    return report.replica().outbox().last() - report.replica().outbox().trimmed();
  }

  /** Returns the milliseconds for which members have been stuck. */
  private static Map<NodeId, Long> stuck(ReplicaReport report) {
    Map<NodeId, Long> stuck = new LinkedHashMap<>();
    report
        .replica()
        .progress()
        .standingStill()
        .forEach(member -> stuck.put(member.node(), member.lasted().toMillis()));
    return stuck;
  }

  /** Returns the lag of changes from other regions in milliseconds. */
  private static Map<Region, Long> lags(ReplicaReport report) {
    Map<Region, Long> lags = new LinkedHashMap<>();
    report.replica().arrived().forEach(from -> lags.put(from.region(), from.lag().toMillis()));
    return lags;
  }

  private static String highest(Map<Region, Long> lags) {
    return lags.values().stream()
        .max(Comparator.naturalOrder())
        .map(millis -> millis + " ms")
        .orElse("-");
  }

  /**
   * Returns the applied index, followed by members that have stopped applying log entries: {@code
   * 4711 (eu-west-c stuck for 42 s)}.
   */
  static String applied(ReplicaStatus.Progress progress) {
    String stuck =
        progress.standingStill().stream()
            .map(member -> member.node() + " stuck for " + member.lasted().toSeconds() + " s")
            .collect(Collectors.joining(", "));
    return progress.appliedIndex() + (stuck.isEmpty() ? "" : " (" + stuck + ")");
  }

  private static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
  }

  private static String disk(int permille) {
    return permille == 0 ? "-" : percent(permille);
  }

  private static String cacheHits(ReplicaStatus.RowCache cache) {
    OptionalInt permille = cache.hitPermille();
    return permille.isEmpty() ? "-" : percent(permille.getAsInt());
  }

  private static String percent(int permille) {
    return String.format(Locale.ROOT, "%.1f %%", permille / 10.0);
  }
}
