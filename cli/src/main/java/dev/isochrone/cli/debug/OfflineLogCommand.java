package dev.isochrone.cli.debug;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.node.DiskKeysOption;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.zone.disk.DataDirectory;
import dev.isochrone.zone.offline.LoggedEntry;
import dev.isochrone.zone.offline.OfflineReplica;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone debug partition-log}. */
@Command(
    name = "partition-log",
    aliases = "log",
    description = {
      "Prints a partition's log from the data directory of a node that is not running:"
          + " when each entry was written and which kinds of commands it contains, without keys"
          + " and values.",
      "The directory is not changed.",
      "Missing indexes are entries of the consensus protocol itself. The last entries may"
          + " not have been committed."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone debug partition-log /tmp/world/eu-west-a/data",
      "  isochrone debug partition-log /tmp/world/eu-west-a/data --partition 1 --from 2000 --limit 50"
    })
final class OfflineLogCommand extends PrintingCommand {
  private static final TableColumns<LoggedEntry> COLUMNS =
      new TableColumns<LoggedEntry>()
          .add("INDEX", "index", LoggedEntry::index)
          .add("TERM", "term", LoggedEntry::term)
          .add("AT", "at", logged -> logged.entry().at())
          .add("CLOSED", "closed", logged -> logged.entry().closed())
          .add(
              "COMMANDS",
              "commands",
              logged -> CommandNames.count(logged.entry().commands()),
              CommandNames::format)
          .add("BYTES", "bytes", LoggedEntry::length);

  @Parameters(index = "0", paramLabel = "DIR", description = "The node's data directory.")
  private Path dir = Path.of("");

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "The partition; required if the node has several.")
  private @Nullable Integer partition;

  @Option(
      names = "--from",
      paramLabel = "INDEX",
      defaultValue = "0",
      description = "Start at this log index.")
  private long from;

  @Option(
      names = "--limit",
      paramLabel = "ENTRIES",
      defaultValue = "100",
      description = "Maximum number of entries (default: ${DEFAULT-VALUE}).")
  private int limit;

  @Mixin private final DiskKeysOption keys = new DiskKeysOption();

  @Override
  protected ExitCode run() throws Exception {
    Inputs.requirePositive("--limit", limit);
    OfflineReplica replica =
        selectReplica(OfflineReplica.of(DataDirectory.openOffline(dir), keys.encryption()));
    try {
      print(replica, replica.log(from).limit(limit + 1L).toList());
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return ExitCode.DONE;
  }

  private OfflineReplica selectReplica(List<OfflineReplica> replicas)
      throws InputException, IOException {
    List<Integer> partitions =
        replicas.stream().map(replica -> replica.self().partition()).toList();
    if (partitions.isEmpty()) {
      throw new IOException(dir + " contains no partition log");
    }
    int selected = partition == null ? partitions.get(0) : partition;
    if (!partitions.contains(selected) || (partition == null && partitions.size() > 1)) {
      throw new InputException("--partition is required and must be one of " + partitions);
    }
    return replicas.get(partitions.indexOf(selected));
  }

  /** Prints the entries up to the limit. If there is one more, also prints where to continue. */
  private void print(OfflineReplica replica, List<LoggedEntry> loggedEntries) {
    CommandOutput result =
        new CommandOutput()
            .json("partition", replica.self().partition())
            .json("origin", replica.self().origin().number())
            .table(
                "entries",
                COLUMNS,
                loggedEntries.subList(0, Math.min(limit, loggedEntries.size())));
    if (loggedEntries.size() > limit) {
      long next = loggedEntries.get(limit).index();
      result.text("more", "--from " + next).json("next", next);
    }
    output.print(result);
  }
}
