package dev.isochrone.cli.row;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone batch}. */
@Command(
    name = "batch",
    description = {
      "Writes and deletes rows of one partition key, all or none, under one version.",
      "Each write is a JSON object: {\"put\": KEY, \"row\": DOCUMENT} or {\"delete\": KEY}. It"
          + " can have the members if_absent, if_version and context, which work like the options"
          + " of put. Errors count the writes from row[0]."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone batch cities '{\"put\":\"FR/1\",\"row\":{}}' '{\"delete\":\"FR/2\"}'",
      "  isochrone batch cities --file writes.jsonl"
    })
public final class BatchCommand extends ClientCommand {
  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Parameters(
      index = "1..*",
      paramLabel = "WRITE",
      description = "The writes; - reads them from standard input, one on each line.")
  private List<String> writes = new ArrayList<>();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the writes from this file, one on each line.")
  private @Nullable Path file;

  @Mixin private SessionOption session = new SessionOption();
  @Mixin private WriteConcernOption concern = new WriteConcernOption();

  @Override
  protected ExitCode run() throws Exception {
    List<String> lines = lines();
    IsochroneClient client = connect();
    Optional<Session> openSession = session.open(client);
    Table target = concern.applyTo(SessionOption.table(client, openSession, table));
    List<Column> columns =
        client
            .directory()
            .table(target.name())
            .map(ColumnView::of)
            .map(ColumnView::writable)
            .orElse(List.of());
    RowPrinter.write(output, target.write(BatchJson.parse(columns, lines)), openSession);
    return ExitCode.DONE;
  }

  private List<String> lines() throws InputException, IOException {
    if (writes.isEmpty() == (file == null)) {
      throw new InputException("give the writes as WRITE, as - for standard input, or --file");
    }
    if (file == null && !writes.equals(List.of("-"))) {
      return writes;
    }
    String text = DocumentArgument.read(file == null ? "-" : null, file);
    return text.lines().filter(line -> !line.isBlank()).toList();
  }
}
