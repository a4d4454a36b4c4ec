package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.VersionPage;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.VersionWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone history}. */
@Command(
    name = "history",
    description = "Lists the versions of a row within its table's window, the newest first.",
    subcommands = PurgeHistoryCommand.class,
    customSynopsis = {
      "isochrone history [OPTIONS] TABLE KEY",
      "       isochrone history purge TABLE --yes"
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone history cities FR/2996944",
      "  isochrone history cities FR/2996944 --limit 0 -o json"
    })
public final class HistoryCommand extends ClientCommand {
  // Both are optional for picocli, which would otherwise demand them before 'purge'.
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private @Nullable String table;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      description = "The key's components joined by /, such as FR/2996944.")
  private @Nullable String key;

  @Option(
      names = "--limit",
      paramLabel = "VERSIONS",
      defaultValue = "20",
      description = "Maximum number of versions (default: 20; 0: all).")
  private int limit;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      defaultValue = "",
      description = "Continue where an earlier list of the same row stopped.")
  private String resume = "";

  @Override
  protected ExitCode run() throws Exception {
    if (table == null || key == null) {
      throw new InputException("give the table and the key, as in: isochrone history cities FR/1");
    } else if (limit < 0) {
      throw new InputException("--limit " + limit + ": must be 0 (all versions) or more");
    }
    Optional<Version> before = parseResume();
    IsochroneClient client = connect();
    Table rows = client.table(table);
    List<VersionPage.Entry> versions = new ArrayList<>();
    VersionPage page;
    do {
      page = rows.history(new KeyForm.Text(key), before, limit == 0 ? 0 : limit - versions.size());
      versions.addAll(page.versions());
      before = page.next();
    } while (before.isPresent() && (limit == 0 || versions.size() < limit));
    print(versions, page, client.directory());
    return versions.isEmpty() ? ExitCode.NEGATIVE : ExitCode.DONE;
  }

  private Optional<Version> parseResume() throws InputException, RefusedException {
    Bytes token = TokenFormat.parse("--resume", resume);
    return token.isEmpty()
        ? Optional.empty()
        : Optional.of(VersionWire.read(ProtoBytes.toProto(token), FieldPath.of("--resume")));
  }

  private void print(List<VersionPage.Entry> versions, VersionPage last, Directory directory) {
    TableColumns<VersionPage.Entry> columns =
        new TableColumns<VersionPage.Entry>()
            .add("TIME", "time", entry -> MomentText.time(entry.time()))
            .json("as_of", entry -> entry.time().toString())
            .add("WRITTEN IN", "region", entry -> RowPrinter.region(entry.version(), directory))
            .add("VERSION", "version", VersionPage.Entry::version)
            .text("ROW", entry -> entry.document().map(DocumentJson::text).orElse("deleted"))
            .json("deleted", entry -> entry.document().isEmpty())
            .json("row", entry -> entry.document().map(DocumentJson::toJson));
    Optional<String> token =
        last.next()
            .map(next -> TokenFormat.format(ProtoBytes.fromProto(VersionWire.toProto(next))));
    String since = MomentText.time(last.completeFrom());
    output.print(
        new CommandOutput()
            .table("versions", columns, versions)
            .line(
                token
                    .map(it -> "to see older versions, add --resume " + it)
                    .orElse("the history is complete since " + since))
            .json("complete_from", since)
            .json("resume", token));
  }
}
