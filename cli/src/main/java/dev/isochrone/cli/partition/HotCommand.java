package dev.isochrone.cli.partition;

import dev.isochrone.cli.command.ClusterOptions;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.traffic.KeyTraffic;
import dev.isochrone.wire.traffic.PartitionTraffic;
import dev.isochrone.wire.traffic.Rate;
import dev.isochrone.wire.traffic.RegionTraffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone hot}. */
@Command(
    name = "hot",
    description = {
      "Shows the busiest rows, and the load of each partition, in the last 10 seconds.",
      "Busy nodes count a sample of their requests. ERROR says how far reads and writes together"
          + " may be off.",
      "Exit code 3: a node did not answer, so its requests are missing."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  isochrone hot", "  isochrone hot cities --region eu-west -o json"})
public final class HotCommand extends PrintingCommand {
  private static final TableColumns<Row> ROWS =
      withRate(
          new TableColumns<Row>()
              .add("TABLE", "table", row -> row.key().table())
              .add("KEY", "key", row -> row.key().key(), KeyText::forTerminal)
              .add("REGION", "region", Row::region)
              .add("PARTITION", "partition", row -> row.key().partition()),
          row -> row.key().rate());

  private static final TableColumns<KeyTraffic> DOMINANT_KEY =
      withRate(
          new TableColumns<KeyTraffic>()
              .json("table", KeyTraffic::table)
              .json("key", KeyTraffic::key),
          KeyTraffic::rate);

  private static final TableColumns<Partition> PARTITIONS =
      withRate(
              new TableColumns<Partition>()
                  .add("REGION", "region", partition -> partition.region().region())
                  .add("PARTITION", "partition", partition -> partition.traffic().partition()),
              partition -> partition.traffic().rate())
          .text("SHARE", partition -> percent(partition.traffic().rate().total(), partition.all()))
          .json("uneven", Partition::isUneven)
          .json("dominant_key", each -> each.traffic().dominantKey().map(DOMINANT_KEY::toJson));

  @Parameters(arity = "0..1", paramLabel = "TABLE", description = "The table (default: all).")
  private @Nullable String table;

  @Option(
      names = "--region",
      paramLabel = "REGION",
      description = "Only the requests that this region served (default: all regions).")
  private @Nullable String region;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Show at most this many rows (default: ${DEFAULT-VALUE}).")
  private int limit = 10;

  @Mixin private ClusterOptions cluster = new ClusterOptions();

  private record Row(Region region, KeyTraffic key) {}

  private record Partition(RegionTraffic region, PartitionTraffic traffic) {
    boolean isUneven() {
      return region.isUneven(traffic);
    }

    /** The requests per second of its region. */
    double all() {
      return region.partitions().stream().mapToDouble(each -> each.rate().total()).sum();
    }
  }

  @Override
  protected ExitCode run() throws Exception {
    Optional<Region> only =
        region == null ? Optional.empty() : Optional.of(Inputs.region("--region ", region));
    Inputs.requirePositive("--limit", limit);
    try (IsochroneClient client = cluster.connect()) {
      output.labelTablesOf(client);
      Optional<TableName> name =
          table == null ? Optional.empty() : Optional.of(client.table(table).name());
      List<RegionTraffic> regions = client.traffic().hot(name, only);
      output.print(format(regions, limit));
      boolean allAnswered = regions.stream().allMatch(each -> each.missing().isEmpty());
      return allAnswered ? ExitCode.DONE : ExitCode.LATER;
    }
  }

  static CommandOutput format(List<RegionTraffic> regions, int limit) {
    List<Row> rows = new ArrayList<>();
    List<Partition> partitions = new ArrayList<>();
    Map<String, String> missing = new TreeMap<>();
    for (RegionTraffic each : regions) {
      each.rows().forEach(key -> rows.add(new Row(each.region(), key)));
      each.partitions().stream()
          .filter(partition -> partition.rate().total() > 0)
          .forEach(partition -> partitions.add(new Partition(each, partition)));
      each.missing().forEach((node, why) -> missing.put(node.name(), why.message()));
    }
    rows.sort(Comparator.comparingDouble(row -> -row.key().rate().total()));
    List<Row> busiest = rows.subList(0, Math.min(limit, rows.size()));
    CommandOutput result = new CommandOutput();
    if (partitions.isEmpty()) {
      result.line("no requests in the last 10 seconds");
    } else if (busiest.isEmpty()) {
      result.line("no row stands out").line("").table("partitions", PARTITIONS, partitions);
    } else {
      result.table("rows", ROWS, busiest).line("").table("partitions", PARTITIONS, partitions);
    }
    partitions.stream()
        .filter(Partition::isUneven)
        .forEach(partition -> result.text("uneven", describe(partition)));
    missing.forEach((node, why) -> result.text("missing", node + " does not answer: " + why));
    return result
        .json("rows", ROWS.toJson(busiest))
        .json("partitions", PARTITIONS.toJson(partitions))
        .json("missing", missing);
  }

  private static String describe(Partition partition) {
    double load = partition.traffic().rate().total();
    return "partition %s, one of %s, serves %s of the requests of %s; %s"
        .formatted(
            partition.traffic().partition(),
            partition.region().partitions().size(),
            percent(load, partition.all()),
            partition.region().region(),
            partition
                .traffic()
                .dominantKey()
                .map(key ->
                    "the partition key %s of %s causes %s of them, so a split would not help"
                        .formatted(
                            KeyText.forTerminal(key.key()),
                            key.table(),
                            percent(key.rate().total(), load)))
                .orElse("no single key causes that"));
  }

  private static <T> TableColumns<T> withRate(TableColumns<T> columns, Function<T, Rate> rate) {
    return columns
        .add("READS/S", "reads_per_second", rate.andThen(each -> rounded(each.reads())))
        .add("WRITES/S", "writes_per_second", rate.andThen(each -> rounded(each.writes())))
        .add("ERROR", "error", rate.andThen(each -> rounded(each.error())));
  }

  private static double rounded(double perSecond) {
    return Math.round(perSecond * 10) / 10.0;
  }

  private static String percent(double part, double whole) {
    return String.format(Locale.ROOT, "%.0f %%", 100 * part / whole);
  }
}
