package dev.isochrone.cli.replication;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.cli.sql.TableChecks;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RegionComparisons;
import dev.isochrone.client.RegionComparisons.Result;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Threads;
import dev.isochrone.wire.comparison.RowDifference;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code isochrone verify}. */
@Command(
    name = "verify",
    description = {
      "Checks copies in other regions, indexes and foreign keys; all three, unless options choose.",
      "--regions compares the rows of each home region with their copies in other regions, while both"
          + " change. Multi-master rows are compared from every region.",
      "match: the copies agree with the changes that their region has received. diverged: some do not.",
      "starved: the region has not received the latest changes, so they can't be compared.",
      "unknown: not everything was compared; the column WHY has the cause."
    },
    footer = {
      "  isochrone verify --regions --from eu-west",
      "  isochrone verify --indexes --repair"
    })
public final class VerifyCommand extends ClientCommand {
  private static final String REPAIRED = "repaired";

  /** A row that differs, with the comparison that found it. */
  private record Found(Result result, RowDifference difference) {}

  /**
   * The unit of a repair. A row that differs in several copies is repaired once. An altered copy of
   * a multi-master row counts separately, because it can only be reported.
   */
  private record Repair(Region from, StoredKey key, boolean isAlteredMultiMasterRow) {
    static Repair of(Found found, Directory directory) {
      StoredKey key = found.difference().key();
      boolean isMultiMaster =
          directory
              .table(key.tableId())
              .filter(table -> !table.placement().locality().isHomed())
              .isPresent();
      return new Repair(
          found.result().home(),
          key,
          isMultiMaster && found.difference().kind() == RowDifference.Kind.ALTERED);
    }
  }

  @Option(names = "--regions", description = "Compare rows with their copies in other regions.")
  private boolean regions;

  @Option(
      names = "--indexes",
      description = "Compare indexes with their rows, and the replicas of global tables.")
  private boolean indexes;

  @Option(names = "--foreign-keys", description = "Look for rows without their parents.")
  private boolean foreignKeys;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description = "Only the indexes and foreign keys of this table.")
  private String table = "";

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "Only the indexes and foreign keys in this database.")
  private String database = "";

  @Option(
      names = "--sql-port",
      paramLabel = "PORT",
      description = "The nodes' port for SQL (default: 4 above that for clients).")
  private Optional<Integer> sqlPort = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "REGION",
      description = "Only rows with their home in this region.")
  private String from = "";

  @Option(names = "--to", paramLabel = "REGION", description = "Only copies in this region.")
  private String to = "";

  @Option(
      names = "--repair",
      description =
          "If a copy is missing, older or altered, write the row again in its home region, so that"
              + " all regions replace their copies. Missing or older multi-master rows are sent"
              + " again; altered ones are only reported. Indexes get their missing entries, and lose surplus ones.")
  private boolean repair;

  VerifyCommand() {
    super(/* timeoutSeconds= */ 30);
  }

  @Override
  protected ExitCode run() throws Exception {
    boolean namesRegions = !(from + to).isEmpty();
    boolean namesTables = !(table + database).isEmpty();
    boolean isChosen = regions || indexes || foreignKeys;
    if (isChosen && ((namesRegions && !regions) || (namesTables && !indexes && !foreignKeys))) {
      throw new InputException(
          "--from and --to need --regions; --table and --database need --indexes or --foreign-keys");
    }
    CommandOutput text = new CommandOutput();
    List<ExitCode> codes = new ArrayList<>();
    // Without an option that chooses checks, all run, unless the filters concern only regions or
    // only tables.
    if (isChosen ? regions : (namesRegions || !namesTables)) {
      codes.add(compareRegions(text));
    }
    if (isChosen ? (indexes || foreignKeys) : (namesTables || !namesRegions)) {
      codes.addAll(checkTables(codes.isEmpty() ? text : text.line("")));
    }
    output.print(text);
    // The least exit code wins, so a problem that was found outranks a check that could not finish.
    return codes.stream()
        .filter(code -> code != ExitCode.DONE)
        .sorted()
        .findFirst()
        .orElse(ExitCode.DONE);
  }

  /**
   * Checks indexes and foreign keys. Indexes come first, because a parent without its index entry
   * would make its children look like orphans.
   */
  private List<ExitCode> checkTables(CommandOutput text) throws InputException, RefusedException {
    TableChecks checks =
        new TableChecks(connect().directory(), connection.clientConfig(), sqlPort, err());
    var tables = checks.select(database, table);
    if (indexes || !foreignKeys) {
      checks.checkIndexes(tables, repair);
    }
    if (foreignKeys || !indexes) {
      checks.checkForeignKeys(tables);
    }
    return checks.report(text);
  }

  private ExitCode compareRegions(CommandOutput text)
      throws InputException, RefusedException, InterruptedException {
    IsochroneClient client = connect();
    Directory directory = client.directory();
    checkRegion("--from", from, directory.regions().keySet());
    checkRegion("--to", to, directory.regions().keySet());
    RegionComparisons comparisons = new RegionComparisons(client);
    List<Result> results = compare(directory, comparisons);
    Map<Repair, String> repairs = repair ? repair(results, comparisons, directory) : Map.of();
    report(text, results, repairs, directory);
    return exitCode(results, repairs, directory);
  }

  /** Repairs the rows that differ, and returns what became of each. */
  private static Map<Repair, String> repair(
      List<Result> results, RegionComparisons comparisons, Directory directory) {
    Map<Repair, String> repairs = new HashMap<>();
    for (Result result : results) {
      for (Found found : found(result)) {
        Repair row = Repair.of(found, directory);
        if (!REPAIRED.equals(repairs.get(row))) {
          repairs.put(row, repair(found, comparisons));
        }
      }
    }
    return repairs;
  }

  private static String repair(Found found, RegionComparisons comparisons) {
    try {
      comparisons.repair(found.result(), found.difference());
      return REPAIRED;
    } catch (RefusedException e) {
      return "not repaired: " + e.refusal().message();
    }
  }

  private static void checkRegion(String option, String name, Set<Region> known)
      throws InputException {
    if (!name.isEmpty() && known.stream().noneMatch(region -> region.name().equals(name))) {
      throw new InputException(option + " " + name + ": the cluster's regions are " + known);
    }
  }

  /**
   * Compares the rows of all home regions at once, because a comparison mostly waits for the other
   * region.
   */
  private List<Result> compare(Directory directory, RegionComparisons comparisons)
      throws RefusedException, InterruptedException {
    List<Future<List<Result>>> homes = new ArrayList<>();
    for (RegionEntry home : directory.regions().values()) {
      if (from.isEmpty() || home.region().name().equals(from)) {
        FutureTask<List<Result>> task =
            new FutureTask<>(() -> compare(home, directory, comparisons));
        Threads.daemon("verify-" + home.region(), task).start();
        homes.add(task);
      }
    }
    List<Result> results = new ArrayList<>();
    for (Future<List<Result>> home : homes) {
      try {
        results.addAll(home.get());
      } catch (ExecutionException e) {
        Throwables.throwIfInstanceOf(Objects.requireNonNull(e.getCause()), RefusedException.class);
        throw new IllegalStateException(e.getCause());
      }
    }
    return results;
  }

  private List<Result> compare(RegionEntry home, Directory directory, RegionComparisons comparisons)
      throws RefusedException {
    List<Result> results = new ArrayList<>();
    for (PartitionEntry partition : home.layout().partitions()) {
      for (Region copy : directory.regions().keySet()) {
        if (!copy.equals(home.region()) && (to.isEmpty() || copy.name().equals(to))) {
          results.add(comparisons.compare(home, partition.id(), copy));
        }
      }
    }
    return results;
  }

  private static void report(
      CommandOutput text, List<Result> results, Map<Repair, String> repairs, Directory directory) {
    TableColumns<Found> rows =
        new TableColumns<Found>()
            .text("HOME", found -> found.result().home())
            .text("COPY", found -> found.result().copy())
            .add("TABLE", "table", found -> table(found.difference(), directory))
            .add("KEY", "key", found -> key(found.difference()), KeyText::forTerminal)
            .add("KEY HASH", "key_hash", found -> found.difference().keyHash())
            .add("THE COPY IS", "copy_is", found -> lowerCase(found.difference().kind()));
    if (!repairs.isEmpty()) {
      rows.add("REPAIR", "repair", found -> repairs.getOrDefault(Repair.of(found, directory), ""));
    }
    TableColumns<Result> columns =
        new TableColumns<Result>()
            .add("HOME", "home", Result::home)
            .add("PARTITION", "partition", Result::partition)
            .add("COPY", "copy", Result::copy)
            .add("RESULT", "result", result -> lowerCase(result.state()))
            .add("ROWS", "rows", Result::rows)
            .text("DIFFERENT", result -> result.differences().size())
            .add("WHY", "why", Result::why)
            .json("different", result -> differences(result, rows));
    text.table("comparisons", columns, results);
    List<Found> found = results.stream().flatMap(result -> found(result).stream()).toList();
    if (!found.isEmpty()) {
      text.line("").table(rows.headers(), found.stream().map(rows::cells).toList());
    }
  }

  private static List<Found> found(Result result) {
    return result.differences().stream().map(difference -> new Found(result, difference)).toList();
  }

  private static List<ObjectNode> differences(Result result, TableColumns<Found> rows) {
    return rows.toJson(found(result));
  }

  private static String table(RowDifference difference, Directory directory) {
    int id = difference.key().tableId();
    return directory.table(id).map(table -> table.name().toString()).orElse("table " + id);
  }

  private static String key(RowDifference difference) {
    try {
      return KeyText.format(KeyTuple.decode(difference.key().tuple()));
    } catch (FormatException e) {
      return "?";
    }
  }

  private static String lowerCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static ExitCode exitCode(
      List<Result> results, Map<Repair, String> repairs, Directory directory) {
    boolean isWrong =
        results.stream()
            .flatMap(result -> found(result).stream())
            .anyMatch(found -> !REPAIRED.equals(repairs.get(Repair.of(found, directory))));
    if (isWrong) {
      return ExitCode.NEGATIVE;
    }
    return results.stream().allMatch(result -> result.why().isEmpty())
        ? ExitCode.DONE
        : ExitCode.LATER;
  }
}
