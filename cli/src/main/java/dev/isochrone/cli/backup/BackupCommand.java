package dev.isochrone.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import dev.isochrone.backup.archive.Archive;
import dev.isochrone.backup.archive.Backup;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.Manifest;
import dev.isochrone.backup.archive.SavedTable;
import dev.isochrone.backup.store.ObjectStore;
import dev.isochrone.cli.command.CommandGroup;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.cli.command.PrintingCommand;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.server.config.DurationText;
import dev.isochrone.server.encryption.WrappingKey;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone backup}. */
@Command(
    name = "backup",
    description = "Takes a continuous backup, and lists, verifies and prunes it.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RunCommand.class,
      BackupCommand.ListMoments.class,
      BackupCommand.Verify.class,
      BackupCommand.Prune.class,
      CommandLine.HelpCommand.class
    },
    footerHeading = "%nExample:%n",
    footer = "  isochrone backup run --to /mnt/backup --key file:backup.key")
public final class BackupCommand extends CommandGroup {
  static final String PLACE =
      "a directory, or s3://BUCKET/PREFIX?region=REGION; another store than AWS has ?endpoint=URL.";

  /** A command that needs a backup, but no cluster. */
  abstract static class Offline extends PrintingCommand {
    @Option(
        names = "--from",
        required = true,
        paramLabel = "PLACE",
        description = "The backup: " + PLACE)
    private String place = "";

    @Mixin private KeyOptions keys = new KeyOptions();

    abstract ExitCode run(Archive archive) throws Exception;

    @Override
    protected final ExitCode run() throws Exception {
      WrappingKey key = keys.key(0, 1);
      try (ObjectStore store = Inputs.parse("--from: ", () -> ObjectStore.at(place))) {
        return run(Archive.open(store, key));
      }
    }
  }

  @Command(
      name = "list",
      description = "Lists the tables of a backup, and the moments to which they can be restored.",
      footer = "  isochrone backup list --from /mnt/backup --key file:backup.key")
  static final class ListMoments extends Offline {
    @Override
    ExitCode run(Archive archive) throws Exception {
      Backup backup = Backup.read(archive);
      Manifest.Source source = backup.manifest().source();
      CommandOutput result =
          new CommandOutput()
              .table("tables", columns(backup), backup.manifest().tablesOfUsers())
              .line("")
              .text("backup of", source)
              .text("all tables", Backup.describe(backup.moments()))
              .json("cluster", source.cluster().hex())
              .json("domain", source.domain())
              .json("restorable", toJson(backup.moments()));
      List<Set<Region>> outages =
          backup.outages().stream()
              .filter(away -> !backup.momentsOnlyWithout(away).isEmpty())
              .toList();
      outages.forEach(away ->
          result.text(
              "with " + Backup.optionFor(away), Backup.describe(backup.momentsOnlyWithout(away))));
      output.print(
          result.json(
              "without_latest",
              new TableColumns<Set<Region>>()
                  .json("regions", List::copyOf)
                  .json("restorable", away -> toJson(backup.momentsOnlyWithout(away)))
                  .toJson(outages)));
      return ExitCode.DONE;
    }

    private static TableColumns<SavedTable> columns(Backup backup) {
      ToLongFunction<SavedTable> bytes =
          table -> table.chains().stream().mapToLong(chain -> chain.files().bytes()).sum();
      return new TableColumns<SavedTable>()
          .text("TABLE", table -> table.spec().label())
          .json("table", table -> table.spec().name())
          .add("ID", "id", table -> table.spec().id())
          .add("STATE", "state", ListMoments::state)
          .add("BASES", "bases", table -> table.chains().stream().filter(Chain::hasBase).count())
          .add(
              "SIZE",
              "bytes",
              bytes::applyAsLong,
              size -> String.format(Locale.ROOT, "%.1f MiB", size / (double) (1 << 20)))
          .text("RESTORABLE", table -> Backup.describe(backup.moments(table)))
          .json("restorable", table -> toJson(backup.moments(table)));
    }

    /**
     * How the backup keeps a table up to date. It is {@code copying} while its rows are copied
     * whole. After that it is {@code followed} through its feed, or only {@code scanned} from time
     * to time if it has no feed.
     */
    private static String state(SavedTable table) {
      if (table.isGone()) {
        return "gone";
      }
      return table.isCopying() ? "copying" : table.hasFeed() ? "followed" : "scanned";
    }

    private static List<ObjectNode> toJson(RangeSet<HlcTimestamp> moments) {
      return new TableColumns<Range<Instant>>()
          .json("from", Range::lowerEndpoint)
          .json("to", Range::upperEndpoint)
          .toJson(Backup.spans(moments));
    }
  }

  @Command(
      name = "verify",
      description = {
        "Reads and decrypts every file of a backup.",
        "Exit code 1: a file is missing, damaged or foreign."
      },
      footer = "  isochrone backup verify --from /mnt/backup --key file:backup.key")
  static final class Verify extends Offline {
    @Override
    ExitCode run(Archive archive) throws Exception {
      Manifest manifest = archive.manifest();
      List<String> problems;
      try (FileProgress progress = new FileProgress(err())) {
        problems =
            archive.verify(manifest, (done, files) -> progress.show("verifying", done, files, ""));
      }
      int files = manifest.fileNames().size();
      CommandOutput result = new CommandOutput();
      problems.forEach(problem -> result.text("problem", problem));
      output.print(
          result
              .add("files", "files", files)
              .text(
                  "result",
                  problems.isEmpty() ? "all are intact" : problems.size() + " can't be read")
              .json("problems", problems));
      return problems.isEmpty() ? ExitCode.DONE : ExitCode.NEGATIVE;
    }
  }

  @Command(
      name = "prune",
      description =
          "Gives up old moments, and deletes the files that only they need. The backup may be running.",
      footer = "  isochrone backup prune --from /mnt/backup --key file:backup.key --keep 14d")
  static final class Prune extends Offline {
    @Option(
        names = "--keep",
        required = true,
        paramLabel = "DURATION",
        description = "How far back from the newest restorable moment the backup must reach.")
    private String keep = "";

    @Override
    ExitCode run(Archive archive) throws Exception {
      int deleted =
          Backup.read(archive).prune(Inputs.parse("--keep: ", () -> DurationText.parse(keep)));
      archive.purge().ifPresent(problem -> err().println("warning: " + problem));
      err().flush();
      output.print(
          new CommandOutput()
              .add("deleted files", "deleted_files", deleted)
              .text("restorable", Backup.describe(Backup.read(archive).moments())));
      return ExitCode.DONE;
    }
  }
}
