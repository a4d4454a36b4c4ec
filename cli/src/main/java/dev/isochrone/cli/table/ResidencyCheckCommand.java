package dev.isochrone.cli.table;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.cli.output.Terminal;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.ResidencyCheck;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.cluster.ResidencyCount;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import me.tongfei.progressbar.ProgressBar;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code isochrone residency check}. */
@Command(
    name = "check",
    description = {
      "Lets every node of every region read what it stores of tables with residency domains, and reports where their rows are.",
      "Exit code 0: all are inside their domains; 1: some are outside; 3: a node did not answer, so nothing is proven."
    },
    footer = "  isochrone residency check -o json")
final class ResidencyCheckCommand extends ClientCommand {
  private static final TableColumns<Found> FOUND =
      new TableColumns<Found>()
          .add("TABLE", "table", Found::table)
          .add("DOMAIN", "domain", found -> found.count().domain())
          .add("REGION", "region", Found::region)
          .add("NODE", "node", Found::node)
          .add("ROWS", "rows", found -> found.count().rows())
          .add("DELETED", "deleted_rows", found -> found.count().deletedRows())
          .add("CONFLICTS", "conflict_records", found -> found.count().conflictRecords())
          .text("PLACE", found -> found.count().isOutside() ? "OUTSIDE" : "inside")
          .json("outside", found -> found.count().isOutside());

  private static final TableColumns<ResidencyDomain> DOMAINS =
      new TableColumns<ResidencyDomain>()
          .json("domain", ResidencyDomain::name)
          .json("regions", ResidencyDomain::regions);

  @Parameters(
      paramLabel = "TABLE",
      description = "The tables (default: all that have a residency domain, also dropped ones).")
  private List<String> names = List.of();

  private record Found(TableName table, Region region, NodeId node, ResidencyCount count) {}

  private final List<Found> found = new ArrayList<>();
  private final List<NodeId> checked = new ArrayList<>();
  private final SortedMap<NodeId, String> unchecked = new TreeMap<>();

  @Override
  protected ExitCode run() throws Exception {
    IsochroneClient client = connect();
    Directory directory = client.directory();
    List<TableSpec> tables = tables(client, directory);
    if (tables.isEmpty()) {
      throw new InputException(
          "no table that you can see has a residency domain, so there is nothing to prove");
    }
    Instant began = Instant.ofEpochMilli(PhysicalClock.system().millis());
    int nodes =
        directory.regions().values().stream().mapToInt(region -> region.nodes().size()).sum();
    try (ProgressBar bar = Terminal.progressBar("nodes", nodes).build()) {
      for (RegionEntry region : directory.regions().values()) {
        for (NodeEntry node : region.nodes().values()) {
          check(new ResidencyCheck(client), region.region(), node, tables);
          bar.step();
        }
      }
    }
    found.sort(
        Comparator.comparing(Found::table)
            .thenComparing(each -> each.count().domain().map(DomainName::name).orElse("")));
    long outside =
        found.stream()
            .map(Found::count)
            .filter(ResidencyCount::isOutside)
            .mapToLong(ResidencyCount::records)
            .sum();
    CommandOutput result =
        new CommandOutput()
            .table("found", FOUND, found)
            .json("cluster", directory.cluster().name())
            .json("began", began)
            .json("directory_version", directory.version())
            .json("domains", DOMAINS.toJson(directory.domains().values()))
            .json("tables", tables.stream().map(TableSpec::name).toList())
            .json("checked_nodes", checked)
            .json("unchecked_nodes", unchecked.keySet())
            .json("records_outside", outside)
            .json("proven", outside == 0 && unchecked.isEmpty());
    unchecked.forEach((node, why) -> result.text("not checked", node + ": " + why));
    output.print(result.text("result", verdict(outside)));
    return outside > 0 ? ExitCode.NEGATIVE : unchecked.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }

  private List<TableSpec> tables(IsochroneClient client, Directory directory)
      throws RefusedException, InputException {
    List<TableSpec> tables = new ArrayList<>();
    for (String name : names) {
      TableSpec table = directory.table(client.table(name).name()).orElseThrow();
      if (table.placement().domains().isEmpty()) {
        throw new InputException(
            table.label() + " has no residency domain, so its rows may be anywhere");
      }
      tables.add(table);
      directory.tables().values().stream()
          .filter(each ->
              each.attributes().links().isOwnedBy(table.name())
                  && !each.placement().domains().isEmpty())
          .forEach(tables::add);
    }
    return names.isEmpty()
        ? Stream.concat(
                directory.tables().values().stream(), client.schema().droppedTables().stream())
            .filter(table -> !table.placement().domains().isEmpty())
            .toList()
        : tables;
  }

  private void check(ResidencyCheck check, Region region, NodeEntry node, List<TableSpec> tables)
      throws RefusedException {
    try {
      for (TableSpec table : tables) {
        check
            .count(node, table)
            .forEach(count -> found.add(new Found(table.name(), region, node.id(), count)));
      }
      checked.add(node.id());
    } catch (RefusedException e) {
      if (e.refusal().code() == RefusalCode.NOT_PERMITTED) {
        throw e;
      }
      unchecked.put(node.id(), e.refusal().message());
    }
  }

  private String verdict(long outside) {
    if (outside > 0) {
      return outside
          + " records are OUTSIDE their domains, which is a defect; report it with 'isochrone debug collect'";
    }
    return unchecked.isEmpty()
        ? "all records are inside their domains, on all " + checked.size() + " nodes"
        : "nothing is proven, because "
            + unchecked.size()
            + " nodes were not checked; start them, and repeat the check";
  }
}
