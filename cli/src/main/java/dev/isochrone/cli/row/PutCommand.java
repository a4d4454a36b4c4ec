package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.JsonRowReader;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone put}. */
@Command(
    name = "put",
    description = {
      "Writes a row in its home region and returns when a majority of that region has"
          + " stored it on disk; with --write-concern, when other regions have it, too.",
      "A row of a multi-master table is written in the caller's region.",
      "If the key's first component names the home region, an empty component stands for"
          + " the caller's region, as in /42. JSON numbers and strings are converted to the"
          + " types of the table's declared columns."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone put cities FR/2996944 '{\"name\": \"Lyon\", \"population\": 522250}'",
      "  isochrone put cities FR/2996944 '{\"population\": 522300}' --merge",
      "  isochrone put cities FR/2996944 --file lyon.json"
    })
public final class PutCommand extends ClientCommand {
  @Mixin private RowParameters row = new RowParameters();

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "DOCUMENT",
      description = "The new content of the row, a JSON object; - reads it from standard input.")
  private @Nullable String document;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the document from this file.")
  private @Nullable Path file;

  @Option(
      names = "--merge",
      description =
          "Change only the fields in DOCUMENT and keep the row's others. By default a put replaces"
              + " the whole row.")
  private boolean merge;

  @Mixin private ContextOptions contextOptions = new ContextOptions();
  @Mixin private SessionOption session = new SessionOption();
  @Mixin private WriteConcernOption concern = new WriteConcernOption();

  @Override
  protected ExitCode run() throws Exception {
    String json = DocumentArgument.read(document, file);
    JsonRowReader.requireValid(json); // Before connecting.
    // This delete is never sent. It only checks the options before connecting.
    RowWrite options = contextOptions.applyTo(RowWrite.delete(row.key()));
    if (merge && (options.condition() != Condition.None.NONE || options.context().isPresent())) {
      throw new InputException("--merge can't be combined with a condition or a context");
    }
    IsochroneClient client = connect();
    Optional<Session> openSession = session.open(client);
    Table table = concern.applyTo(SessionOption.table(client, openSession, row.table()));
    List<Column> columns =
        client
            .directory()
            .table(table.name())
            .map(ColumnView::of)
            .map(ColumnView::writable)
            .orElse(List.of());
    Document content = JsonRowReader.document(columns, json);
    WriteAnswer answer =
        merge
            ? table.merge(row.key(), content)
            : table.write(List.of(contextOptions.applyTo(RowWrite.put(row.key(), content))));
    RowPrinter.write(output, answer, openSession);
    return ExitCode.DONE;
  }
}
