package dev.isochrone.cli.node;

import com.google.common.collect.Sets;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.diagnosis.Arrival;
import dev.isochrone.diagnosis.StatusResponses;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.cluster.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Command;

/** {@code isochrone node list}. */
@Command(
    name = "list",
    description = {
      "Shows the nodes of all regions and the partitions that they store, and how far moves are.",
      "Below are the steps that the controllers take by themselves, now and next."
    },
    footer = "  isochrone node list -o json")
public final class ListCommand extends ClientCommand {
  /** Nodes give a sign of life every 25 s. */
  private static final Duration SILENT_MIN = Duration.ofMinutes(1);

  /**
   * A node, with the moves of partitions to and from it.
   *
   * @param place has the partitions that the node stores now, and as its {@code target} those that
   *     it shall store once all moves have ended
   * @param arrival how far the node is with receiving its new partitions
   */
  private record Row(Region region, NodeReport.Place place, Arrival arrival) {
    Set<Integer> arriving() {
      return Sets.difference(place.target(), place.partitions());
    }

    Set<Integer> leaving() {
      return Sets.difference(place.partitions(), place.target());
    }

    String state() {
      List<String> state = new ArrayList<>();
      if (place.silent().compareTo(SILENT_MIN) >= 0) {
        state.add("silent for " + place.silent().toMinutes() + " min");
      }
      if (!arriving().isEmpty()) {
        state.add("receives partitions " + OutputValue.text(arriving()) + ": " + arrival.text());
      }
      if (!leaving().isEmpty()) {
        state.add("partitions " + OutputValue.text(leaving()) + " leave it");
      }
      if (place.partitions().isEmpty() && place.target().isEmpty()) {
        state.add("stores nothing");
      }
      return state.isEmpty() ? "-" : String.join("; ", state);
    }
  }

  private static final TableColumns<Row> COLUMNS =
      new TableColumns<Row>()
          .add("NODE", "node", row -> row.place().node())
          .add("REGION", "region", Row::region)
          .add("ZONE", "zone", row -> row.place().zone())
          .text("PARTITIONS", row -> row.place().partitions().size())
          .json("partitions", row -> row.place().partitions())
          .json("target", row -> row.place().target())
          .json("silent_millis", row -> row.place().silent().toMillis())
          .json("received_bytes", row -> row.arrival().receivedBytes())
          .json("expected_bytes", row -> row.arrival().expectedBytes())
          .json("left_millis", row -> row.arrival().left().toMillis())
          .text("STATE", Row::state);

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    StatusResponses responses = StatusResponses.request(client);
    List<Row> rows = new ArrayList<>();
    List<String> upkeep = new ArrayList<>();
    boolean isComplete = true;
    for (Region region : client.directory().regions().keySet()) {
      try {
        NodeReport report = client.moves().nodes(region);
        report.nodes().forEach(place -> rows.add(row(responses, region, place)));
        report.upkeep().forEach(note -> upkeep.add(region + ": " + note));
      } catch (RefusedException e) {
        isComplete = false;
        upkeep.add(region + ": its nodes are unknown: " + e.refusal().message());
      }
    }
    CommandOutput result = new CommandOutput().table("nodes", COLUMNS, rows).line("");
    upkeep.forEach(result::line);
    output.print(result.json("upkeep", upkeep));
    return isComplete ? ExitCode.DONE : ExitCode.LATER;
  }

  private static Row row(StatusResponses responses, Region region, NodeReport.Place place) {
    SortedSet<Integer> arriving =
        new TreeSet<>(Sets.difference(place.target(), place.partitions()));
    return new Row(region, place, Arrival.of(responses, region, place.node(), arriving));
  }
}
