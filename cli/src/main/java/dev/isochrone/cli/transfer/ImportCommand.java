package dev.isochrone.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.InterruptHandler;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.row.WriteConcernOption;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.Load;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.ImportPlanner;
import dev.isochrone.importer.ImportPlanner.Ending;
import dev.isochrone.importer.ImportPlanner.InFlightLimits;
import dev.isochrone.importer.ImportPlanner.OnError;
import dev.isochrone.importer.ImportRunner;
import dev.isochrone.importer.ImportSummary;
import dev.isochrone.importer.format.ByteLines;
import dev.isochrone.importer.format.ColumnMapping;
import dev.isochrone.importer.format.ConversionException;
import dev.isochrone.importer.format.Detections;
import dev.isochrone.importer.format.Format;
import dev.isochrone.importer.format.JsonRowReader;
import dev.isochrone.importer.format.ParsedLine;
import dev.isochrone.importer.format.RowReader;
import dev.isochrone.importer.format.RowValidator;
import dev.isochrone.importer.format.TabularRowReader;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.table.TableSpec;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code isochrone import}. Builds a reader for the file's format, lets an {@code ImportRunner}
 * write the rows, and prints a summary.
 *
 * <p>With {@code --replace}, the rows go into the hidden table of a load. The load is committed
 * only if the import ends without a failure.
 */
@Command(
    name = "import",
    description = {
      "Writes the rows of a TSV, CSV or JSON lines file to a table, many at a time.",
      "Existing rows with the same key are overwritten; if a key occurs twice, the last"
          + " row wins."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone import cities cities.tsv.gz",
      "  isochrone import cities cities.tsv.gz --replace",
      "  isochrone import cities more.csv --key cc,geoname_id --ignore note --on-error skip"
          + " --rejects bad.jsonl",
      "  zcat cities.tsv.gz | tail -n +2 | isochrone import cities - --format tsv \\",
      "      --columns id,name,country,population,latitude,longitude",
      "  isochrone import cities cities.tsv.gz --from-line 70001"
    })
public final class ImportCommand extends ClientCommand {
  private static final int IN_FLIGHT_MAX = 1_024; // The client's limit.
  private static final long BYTES_IN_FLIGHT_MAX = 32L << 20;
  private static final long INTERRUPT_SECONDS_MAX = 60;

  /** Long enough for the failover of a region and for a cluster that has just started. */
  private static final int TIMEOUT_SECONDS = 60;

  @Mixin private FormatOption format = new FormatOption();
  @Mixin private ColumnOptions columns = new ColumnOptions();
  @Mixin private WriteConcernOption concern = new WriteConcernOption();

  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "The input file; *.gz is decompressed, - is standard input.")
  private String file = "";

  @Option(
      names = "--on-error",
      paramLabel = "stop|skip",
      defaultValue = "stop",
      description = {
        "How to handle invalid lines (default: ${DEFAULT-VALUE}).",
        "stop: write all rows before the line and none after it.",
        "skip: continue with the next line; the exit code stays 0."
      })
  private OnError onError = OnError.STOP;

  @Option(
      names = {"--max-errors", "--errors-max"},
      paramLabel = "N",
      defaultValue = "20",
      description =
          "Maximum number of invalid lines to show (default: ${DEFAULT-VALUE}); all are"
              + " counted.")
  private long errorsMax;

  @Option(
      names = "--rejects",
      paramLabel = "FILE",
      description = "Write invalid lines and the reasons to this file, as JSON lines.")
  private @Nullable Path rejects;

  @Option(
      names = "--from-line",
      paramLabel = "N",
      defaultValue = "1",
      description = "Start at this line of the file, as suggested by an import that stopped.")
  private long fromLine;

  @Option(
      names = "--replace",
      description =
          "Replace all rows of the table at once, when the whole file is written. The table takes no other writes meanwhile, and keeps its rows if the import stops.")
  private boolean replaces;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "256",
      description = "Number of rows in flight, 1 to 1024 (default: ${DEFAULT-VALUE}).")
  private int inFlight;

  @Option(
      names = {"-q", "--quiet"},
      description = "Show no progress bar; it only appears on a terminal.")
  private boolean quiet;

  ImportCommand() {
    super(TIMEOUT_SECONDS);
  }

  @Override
  protected ExitCode run() throws Exception {
    if (inFlight < 1 || inFlight > IN_FLIGHT_MAX || fromLine < 1 || errorsMax < 0) {
      throw new InputException(
          "invalid number: --in-flight must be from 1 to "
              + IN_FLIGHT_MAX
              + ", --from-line at least 1, --max-errors at least 0");
    }
    if (replaces && fromLine > 1) {
      throw new InputException("--replace can't continue an import; leave out --from-line");
    }
    Optional<Format> form = format.find(file);
    IsochroneClient client = connect();
    try (InputFile input = InputFile.open(file)) {
      Table target = concern.applyTo(client.table(table));
      TableSpec declared = client.directory().table(target.name()).orElseThrow();
      RowValidator validator = new RowValidator(client.directory(), declared);
      ColumnMapping mapping = ColumnMapping.of(declared, columns.toOptions());
      ByteLines lines = new ByteLines(input.content(), columns.encoding());
      RowReader rows = rows(form, lines, mapping, validator);
      if (mapping.hasSerialKey()) {
        lines
            .detections()
            .add(
                "serial_key",
                "call setval before you insert rows: docs/developing/import-export.md#generated-ids");
      }
      try (Reporting reporting = reporting(input);
          Load load = replaces ? client.load(table) : null) {
        return importRows(
            load == null ? target : concern.applyTo(client.table(load.hiddenTable(table))),
            load == null
                && declared.attributes().isTransactional()
                && !declared.attributes().hasDefinition(),
            rows,
            lines.detections(),
            reporting,
            Optional.ofNullable(load));
      }
    }
  }

  private RowReader rows(
      Optional<Format> form, ByteLines lines, ColumnMapping mapping, RowValidator validator)
      throws ConversionException, InputException, IOException {
    RowReader rows =
        switch (form.isPresent() ? form.get() : Format.detect(lines)) {
          case TSV ->
              TabularRowReader.tsv(
                  lines, columns.hasEscapes(), columns.header(), mapping, validator);
          case CSV -> {
            TabularRowReader csv =
                TabularRowReader.csv(
                    lines, columns.delimiter(), columns.header(), mapping, validator);
            yield form.isPresent() ? csv : csv.orTsv();
          }
          case JSON_LINES -> new JsonRowReader(lines, mapping, validator);
        };
    rows.skipTo(fromLine); // The header line is already read.
    return rows;
  }

  private Reporting reporting(InputFile input) throws IOException, InputException {
    PrintWriter err = err();
    Optional<RejectFile> kept =
        rejects == null ? Optional.empty() : Optional.of(RejectFile.to(rejects));
    return new Reporting(ProgressLine.open(file, input.size(), quiet, err), errorsMax, kept, input);
  }

  /**
   * Writes the rows, ends the load if there is one, and prints the summary.
   *
   * @param blocksWait whether a block, which is several rows in one request, would wait for the row
   *     locks of transactions. The rows are then sent one by one
   */
  private ExitCode importRows(
      Table target,
      boolean blocksWait,
      RowReader rows,
      Detections detections,
      Reporting reporting,
      Optional<Load> load)
      throws InterruptedException, IOException, RefusedException {
    Ticker ticker = Ticker.system();
    ImportPlanner planner =
        new ImportPlanner(new InFlightLimits(inFlight, BYTES_IN_FLIGHT_MAX), onError, fromLine);
    ImportRunner.RowSender singles =
        (key, document) ->
            target
                .putAsync(new KeyForm.Typed(key), document, Condition.None.NONE)
                .thenApply(answer -> answer.header().home().region());
    // A block that waits for the lock of one row would keep transactions from its other rows.
    // In a table of SQL, the node refuses such a block instead.
    ImportRunner.RowSender sender = blocksWait ? singles : new BlockSender(target);
    ImportRunner runner = new ImportRunner(planner, rows, sender, reporting);
    long began = ticker.nanos();
    InterruptHandler interruptHandler =
        InterruptHandler.open(runner::interrupt, INTERRUPT_SECONDS_MAX);
    try {
      Optional<IOException> readError = runner.run();
      reporting.close();
      readError.ifPresent(why -> err().println(file + ": " + why.getMessage()));
      if (load.isPresent()) {
        try (Load ending = load.get()) { // Before the handler lets the process end.
          if (planner.summary().failure().isEmpty()) {
            ending.commit();
          }
        }
      }
      print(planner.summary(), detections.toJson(), (ticker.nanos() - began) / 1e9);
    } finally {
      interruptHandler.close();
    }
    return planner.summary().failure().map(ExitCode::of).orElse(ExitCode.DONE);
  }

  private void print(ImportSummary summary, ObjectNode detected, double seconds) {
    CommandOutput result =
        new CommandOutput()
            .json("table", table)
            .json("file", file)
            .text("lines", String.format(Locale.ROOT, "%,d read", summary.processed()))
            .json("rows_read", summary.processed())
            .text("written", number(summary.allWritten()))
            .json("rows_written", summary.allWritten())
            .json("rows_by_home", summary.written());
    summary.written().forEach((home, rows) -> result.text("  in " + home, number(rows)));
    if (summary.repeated() > 0) {
      result.text(
          "replaced", number(summary.repeated()) + " rows, by a later line with the same key");
    }
    result
        .json("rows_replaced", summary.repeated())
        .text("refused", number(summary.refused()))
        .json("rows_refused", summary.refused())
        .text("unknown", number(summary.unknown()))
        .json("rows_unknown", summary.unknown());
    Throughput.addTo(result, summary.allWritten(), summary.bytes(), seconds);
    result.json("ended", summary.ending().name().toLowerCase(Locale.ROOT).replace('_', '-'));
    if (replaces) {
      boolean isReplaced = summary.failure().isEmpty();
      result
          .text(
              "table",
              isReplaced
                  ? "has only these rows now"
                  : "is unchanged; the import ended " + ended(summary.ending()))
          .json("table_replaced", isReplaced);
    } else if (summary.resumeLine().isPresent()) {
      long line = summary.resumeLine().getAsLong();
      result
          .text("ended", ended(summary.ending()) + "; continue with --from-line " + line)
          .json("resume_line", line);
    }
    addDetected(result, detected);
    output.print(result);
  }

  private static void addDetected(CommandOutput result, ObjectNode detected) {
    result.json("detected", detected);
    for (Map.Entry<String, JsonNode> subject : detected.properties()) {
      String label = subject.getKey().replace('_', ' ');
      if (subject.getValue().isTextual()) {
        result.text("detected", label + ": " + subject.getValue().asText());
      }
      for (Map.Entry<String, JsonNode> item : subject.getValue().properties()) {
        result.text("detected", label + ", " + item.getKey() + ": " + item.getValue().asText());
      }
    }
  }

  private static String number(long rows) {
    return String.format(Locale.ROOT, "%,d", rows);
  }

  private static String ended(Ending ending) {
    return switch (ending) {
      case END_OF_FILE -> throw new AssertionError(ending);
      case BAD_LINE -> "at an invalid line";
      case UNREADABLE -> "where the file became unreadable";
      case REFUSED -> "because the cluster refused a row";
      case UNKNOWN -> "with rows whose outcome is unknown; it is safe to write them again";
      case INTERRUPTED -> "by Ctrl-C or a signal";
    };
  }

  /**
   * Reports progress and errors to the progress bar, standard error and the file of rejected lines.
   */
  private static final class Reporting implements ImportRunner.Listener, AutoCloseable {
    private final ProgressLine progress;
    private final long errorsMax;
    private final Optional<RejectFile> rejects;
    private final InputFile input;
    private long errors;
    private boolean closed;

    Reporting(
        ProgressLine progress, long errorsMax, Optional<RejectFile> rejects, InputFile input) {
      this.progress = progress;
      this.errorsMax = errorsMax;
      this.rejects = rejects;
      this.input = input;
    }

    @Override
    public void onInvalidLine(ParsedLine.BadLine line) {
      printError(line.message());
      reject(line, line.column(), line.reason());
    }

    @Override
    public void onRefused(ParsedLine.Row row, Refusal refusal) {
      String reason = refusal.code() + ": " + refusal.message();
      boolean unknown = refusal.kind() == RefusalKind.UNKNOWN;
      printError(
          "line "
              + row.line()
              + ", key "
              + KeyText.format(row.key())
              + ": "
              + (unknown ? "outcome unknown: " : "")
              + reason);
      reject(row, Optional.empty(), reason);
    }

    @Override
    public void onProgress(ImportSummary summary) {
      long rows = summary.allWritten();
      progress.update(input.size().isPresent() ? input.file().getCount() : rows, rows);
    }

    private void printError(String line) {
      if (++errors <= errorsMax) {
        progress.print(line);
      }
    }

    private void reject(ParsedLine line, Optional<String> column, String reason) {
      if (rejects.isEmpty()) {
        return;
      }
      try {
        rejects.get().add(line.line(), column, reason, line.content());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      if (closed) {
        return;
      }
      closed = true;
      progress.close();
      if (errors > errorsMax) {
        progress.print(
            errors
                - errorsMax
                + " more invalid lines; use --max-errors to see more, or --rejects to save all");
      }
      if (rejects.isPresent()) {
        rejects.get().close();
      }
    }
  }
}
