package dev.isochrone.cli.subject;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.SubjectAdmin;
import dev.isochrone.client.SubjectAdmin.Status;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Directory;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;

/** {@code isochrone subject list}. */
@Command(
    name = "list",
    description = {
      "Lists the subjects, and the nodes that can't unwrap their keys or have not heard of their erasure.",
      "Exit code 3: there are such nodes, or some did not respond."
    },
    footer = "  isochrone subject list")
final class SubjectListCommand extends ClientCommand {
  private record Row(String name, String state, List<String> rows, String key) {}

  private static final TableColumns<Row> COLUMNS =
      new TableColumns<Row>()
          .add("SUBJECT", "subject", Row::name)
          .add("STATE", "state", Row::state)
          .add("ROWS", "rows", Row::rows)
          .add("WRAPPING KEY", "wrapping_key", Row::key);

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    SortedMap<NodeId, Outcome<List<Status>>> answers = new SubjectAdmin(client).list("");
    // If no node has answered, throw the first refusal.
    if (answers.values().stream().noneMatch(answer -> answer instanceof Outcome.Done<?>)) {
      var _ = answers.values().iterator().next().orThrow();
    }
    List<String> problems = new ArrayList<>();
    SortedMap<NodeId, Outcome<List<Status>>> answered = new TreeMap<>();
    SortedMap<String, Status> newest = new TreeMap<>();
    answers.forEach((node, answer) -> {
      if (answer instanceof Outcome.Done<List<Status>> done) {
        answered.put(node, answer);
        done.value()
            .forEach(status -> newest.merge(status.name(), status, (a, b) -> a.isErased() ? a : b));
      } else if (answer instanceof Outcome.Refused<List<Status>> refused) {
        problems.add(node + ": " + refused.refusal().message());
      }
    });
    for (Status status : newest.values()) {
      new NodeAnswers(status.name(), answered)
          .nodesWithout(status.isErased() ? Status::isErased : NodeAnswers::isReady)
          .forEach(node -> problems.add(status.name() + " on " + node));
    }
    CommandOutput result =
        new CommandOutput()
            .table(
                "subjects",
                COLUMNS,
                newest.values().stream().map(status -> row(status, client.directory())).toList());
    problems.forEach(problem -> result.text("problem", problem));
    output.print(result.json("problems", problems));
    return problems.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }

  private static Row row(Status status, Directory directory) {
    List<String> rows =
        status.scopes().stream()
            .map(scope ->
                directory
                        .tableByFirstId(scope.table())
                        .map(table -> table.name().toString())
                        .orElse("(dropped)")
                    + (scope.selector().isEmpty() ? "" : "/(one value)"))
            .toList();
    // Only `subject erase` looks for the wrapping key. So an erased subject is shown as
    // "forgotten", which claims only that the data key is gone.
    return new Row(
        status.name(), status.isErased() ? "forgotten" : "active", rows, status.wrappingKey());
  }
}
