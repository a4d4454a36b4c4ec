package dev.isochrone.console;

import com.google.common.collect.Maps;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.console.HealthCalls.Finding;
import dev.isochrone.diagnosis.BackupProblems;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.backup.Coverage;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.TransactionStatus;
import dev.isochrone.wire.cluster.WorkStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The console's calls that list long-running work, open transactions, consumer groups and backups.
 */
final class ActivityCalls {
  private static final int TRANSACTIONS_MAX = 100;

  /**
   * The open transactions of all nodes.
   *
   * @param count how many are open, including those that are not listed
   * @param missing the nodes that do not answer
   */
  record Transactions(List<Open> oldest, int count, List<NodeId> missing) {}

  record Open(NodeId node, TransactionStatus status) {}

  record Work(NodeId node, WorkStatus status) {}

  record Group(TableName table, int members, Duration lag) {}

  record Backups(List<Backup> backups, List<Finding> problems) {}

  record Backup(
      String name, Optional<DomainName> domain, int tables, HlcTimestamp upTo, String problem) {}

  private ActivityCalls() {}

  static List<Work> work(Visit visit) throws RefusedException {
    return visit.status(List.of()).responding().stream()
        .flatMap(node -> node.around().work().stream().map(status -> new Work(node.node(), status)))
        .toList();
  }

  static Transactions transactions(Visit visit) throws RefusedException {
    List<Open> open = new ArrayList<>();
    List<NodeId> missing = new ArrayList<>();
    visit
        .monitor()
        .transactions(node -> true)
        .forEach((node, answer) ->
            answer
                .toOptional()
                .ifPresentOrElse(
                    all -> all.forEach(status -> open.add(new Open(node, status))),
                    () -> missing.add(node)));
    // The negated age puts the oldest transaction first.
    open.sort(Comparator.comparing(each -> each.status().age().negated()));
    return new Transactions(open.stream().limit(TRANSACTIONS_MAX).toList(), open.size(), missing);
  }

  static Map<String, Outcome<Group>> feeds(Visit visit) throws RefusedException {
    long now = visit.caller().clock().millis();
    return Maps.transformValues(
        visit.client().feedGroups().list(),
        status ->
            status.map(group ->
                new Group(
                    group.feed().table(),
                    group.members(),
                    Duration.ofMillis(Math.max(0, now - group.upTo().millis())))));
  }

  static Backups backups(Visit visit) throws RefusedException {
    IsochroneClient client = visit.client();
    return new Backups(
        client.backups().readState(Coverage.ALL, Coverage::of).stream()
            .map(each ->
                new Backup(
                    each.name(), each.domain(), each.tables().size(), each.upTo(), each.problem()))
            .toList(),
        BackupProblems.request(client, Instant.ofEpochMilli(visit.caller().clock().millis()))
            .stream()
            .map(Finding::of)
            .toList());
  }
}
