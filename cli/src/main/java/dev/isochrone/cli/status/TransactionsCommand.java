package dev.isochrone.cli.status;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Access;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.TransactionStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** {@code isochrone transactions}. */
@Command(
    name = "transactions",
    description = {
      "Lists the transactions that are open, committing or in doubt, the oldest first.",
      "A transaction appears at the node that coordinates it, and at each leader where it is"
          + " prepared. To run one, use 'begin' in 'isochrone shell'.",
      "Exit code 3: a node did not answer or a partition has no leader, so their transactions are missing."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  isochrone transactions", "  isochrone transactions -o json"})
public final class TransactionsCommand extends ClientCommand {
  private static final TableColumns<Row> COLUMNS =
      new TableColumns<Row>()
          .add("TRANSACTION", "id", row -> row.transaction().id())
          .add("NODE", "node", Row::node)
          .add("AGE", "age_millis", row -> row.transaction().age().toMillis(), age -> age + " ms")
          .add("STATE", "state", row -> row.transaction().state())
          .json("in_doubt", row -> row.transaction().isInDoubt())
          .add("REASON", "reason", row -> row.transaction().reason());

  private record Row(NodeId node, TransactionStatus transaction) {}

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    // The leaders are asked for first. A partition that gets its leader between the two questions
    // must count as leaderless.
    List<String> leaderless = leaderless(StatusResponses.request(client));
    SortedMap<NodeId, Outcome<List<TransactionStatus>>> answers = client.transactions(node -> true);
    Access.requirePermitted(answers.values());
    List<Row> rows = new ArrayList<>();
    Map<String, String> missing = new TreeMap<>();
    answers.forEach((node, answer) -> {
      try {
        answer.orThrow().forEach(transaction -> rows.add(new Row(node, transaction)));
      } catch (RefusedException e) {
        missing.put(node.name(), e.refusal().message());
      }
    });
    rows.sort(Comparator.comparing(row -> row.transaction().age().negated()));
    CommandOutput result =
        rows.isEmpty()
            ? new CommandOutput().line("no transactions").json("transactions", rows)
            : new CommandOutput().table("transactions", COLUMNS, rows);
    missing.forEach((node, why) -> result.text("missing", node + " does not answer: " + why));
    leaderless.forEach(
        partition -> result.text("missing", partition + " has no leader that answers"));
    output.print(result.json("missing", missing).json("leaderless", leaderless));
    return missing.isEmpty() && leaderless.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }

  private static List<String> leaderless(StatusResponses status) {
    List<String> partitions = new ArrayList<>();
    for (RegionEntry region : status.directory().regions().values()) {
      region.layout().partitions().stream()
          .filter(partition -> status.leader(region.region(), partition.id()).isEmpty())
          .forEach(partition -> partitions.add(region.region() + "/" + partition.id()));
    }
    return partitions;
  }
}
