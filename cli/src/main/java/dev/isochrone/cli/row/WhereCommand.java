package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputValue;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.cluster.RegionCopy;
import dev.isochrone.wire.cluster.Whereabouts;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone where}. */
@Command(
    name = "where",
    description =
        "Shows where a row is stored: its home region and the rule that selects it, its"
            + " partition, the partition's leader, and the regions with copies.",
    footer = "  isochrone where cities FR/2996944")
public final class WhereCommand extends ClientCommand {
  @Mixin private RowParameters row = new RowParameters();

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    Table table = client.table(row.table());
    Whereabouts whereabouts = table.locate(row.key());
    Optional<Endpoint> leader = whereabouts.leader();
    print(
        whereabouts,
        leader.isPresent() ? leader : findLeaderFrom(whereabouts.home().region()),
        client.directory().table(table.name()));
    return ExitCode.DONE;
  }

  /**
   * Asks the home region for the leader. Nodes of other regions know it only if they have recently
   * sent it a request.
   */
  private Optional<Endpoint> findLeaderFrom(Region home) throws InputException {
    try (IsochroneClient client = connection.connectFrom(home)) {
      return client.table(row.table()).locate(row.key()).leader();
    } catch (RefusedException e) {
      return Optional.empty();
    }
  }

  private void print(
      Whereabouts whereabouts, Optional<Endpoint> endpoint, Optional<TableSpec> table) {
    Region home = whereabouts.home().region();
    int epoch = whereabouts.home().epoch();
    Optional<NodeId> leader = endpoint.map(Endpoint::node);
    CommandOutput result =
        new CommandOutput()
            .text(
                "home",
                epoch == 0
                    ? RowPrinter.describeNoHome(whereabouts.home())
                    : home + " (epoch " + epoch + ")")
            .json("home", home)
            .json("home_epoch", epoch);
    table.ifPresent(spec -> result.add("by", "home_by", rule(spec, epoch)));
    result
        .json("slot", whereabouts.slot().number())
        .text("partition", whereabouts.partition() + " (slot " + whereabouts.slot().number() + ")")
        .json("partition", whereabouts.partition())
        .text(
            "leader",
            leader.map(NodeId::name).orElse("unknown; an election takes one to two seconds"))
        .json("leader", leader);
    SortedMap<Region, List<NodeId>> copies = new TreeMap<>();
    for (RegionCopy copy : whereabouts.copies()) {
      List<NodeId> nodes = copy.replicas().stream().map(Endpoint::node).toList();
      result.text("copy", copy.region() + ": " + OutputValue.text(nodes));
      copies.put(copy.region(), nodes);
    }
    output.print(result.json("copies", copies));
  }

  /**
   * Describes the rule that selects the row's home region. The home epoch tells whether the table's
   * rule still decides: it is 1 for a row in its first home, 2 for a row whose key names a removed
   * region, and at least {@code HomeVersions.FIRST} after a move. A multi-master row has the epoch
   * 0.
   */
  static String rule(TableSpec table, int homeEpoch) {
    HomeRule rule = ColumnView.describe(table).placement().rule();
    if (homeEpoch >= HomeVersions.FIRST) {
      return "moved there at home version " + homeEpoch + "; see 'isochrone home list'";
    } else if (homeEpoch > 1) {
      return "heir of the removed region that the key names";
    } else if (rule instanceof HomeRule.ByRegionColumn byRegionColumn) {
      return "by-region-column: " + byRegionColumn.column() + " names it";
    } else if (rule instanceof HomeRule.ByValue byValue) {
      return "by-value: " + byValue.column() + " is mapped to it";
    } else if (rule instanceof HomeRule.Pinned) {
      return "pinned: home of all rows of the table";
    } else if (rule instanceof HomeRule.ByHash) {
      return "by-hash: by the hash of the partition key, weighted";
    } else if (rule instanceof HomeRule.ByLocation byLocation) {
      return "by-location: region nearest to the coordinates in "
          + byLocation.latitude()
          + " and "
          + byLocation.longitude();
    } else if (rule instanceof HomeRule.ByRange byRange) {
      return "by-range: " + byRange.column() + " is in the region's range";
    } else if (rule instanceof HomeRule.Everywhere) {
      return "multi-master: every region takes writes";
    }
    throw new AssertionError(rule);
  }
}
