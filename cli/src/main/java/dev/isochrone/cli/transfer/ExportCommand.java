package dev.isochrone.cli.transfer;

import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.Terminal;
import dev.isochrone.cli.row.DomainOption;
import dev.isochrone.cli.row.LevelOption;
import dev.isochrone.cli.row.RowPrinter;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Table;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.importer.format.ConversionException;
import dev.isochrone.importer.format.Format;
import dev.isochrone.importer.format.JsonRowWriter;
import dev.isochrone.importer.format.RowWriter;
import dev.isochrone.importer.format.TabularRowWriter;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code isochrone export}. */
@Command(
    name = "export",
    description = {
      "Writes the rows of a table to a file that 'isochrone import' can read, the key"
          + " columns first.",
      "JSON lines preserve all values; TSV and CSV preserve the types that the table" + " declares."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone export cities cities.jsonl.gz",
      "  isochrone export cities fr.csv --prefix FR --consistency strong --force",
      "  isochrone export cities --format tsv --home eu-west | wc -l"
    })
public final class ExportCommand extends ClientCommand {
  @Mixin private FormatOption format = new FormatOption();

  @Parameters(
      index = "0",
      paramLabel = "TABLE",
      description = "The table, such as cities or shop.orders.")
  private String table = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      defaultValue = FormatOption.STANDARD,
      description =
          "The output file, which appears when it is complete; *.gz is compressed. - is"
              + " standard output (default); the summary is then printed to standard error.")
  private String file = FormatOption.STANDARD;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Only rows whose key starts with these components, such as FR.")
  private @Nullable String prefix;

  @Mixin private DomainOption domain = new DomainOption();
  @Mixin private LevelOption level = new LevelOption();

  @Option(
      names = "--limit",
      paramLabel = "ROWS",
      defaultValue = "0",
      description = "Maximum number of rows (default: all).")
  private long limit;

  @Option(
      names = "--home",
      paramLabel = "REGION",
      description = "Only rows with this home region; all rows are scanned.")
  private @Nullable String home;

  @Option(
      names = "--columns",
      paramLabel = "COL",
      split = ",",
      description =
          "TSV, CSV: the columns after the key columns, in this order (default: the columns"
              + " that the table declares).")
  private List<String> columns = List.of();

  @Option(
      names = "--ignore-unlisted-columns",
      description =
          "TSV, CSV: skip fields that are not in the list of columns; by default the export"
              + " fails. Also: --drop-others.")
  private boolean ignoreUnlistedColumns;

  /** The older name of {@code --ignore-unlisted-columns}. */
  @Option(names = "--drop-others", hidden = true)
  private boolean dropOthers;

  @Option(
      names = "--skip-siblings",
      description = "Skip rows that have siblings; by default the export fails.")
  private boolean skipSiblings;

  @Option(
      names = "--spreadsheet",
      description =
          "TSV, CSV: put an apostrophe before text that begins with =, +, - or @, so that a"
              + " spreadsheet does not run it as a formula. 'isochrone import' removes it again.")
  private boolean spreadsheet;

  @Option(names = "--force", description = "Overwrite an existing file.")
  private boolean force;

  @Option(
      names = {"-q", "--quiet"},
      description = "Show no progress bar; it only appears on a terminal.")
  private boolean quiet;

  @Override
  protected ExitCode run() throws Exception {
    if (limit < 0) {
      throw new InputException("--limit " + limit + ": must be 0 (all rows) or more");
    }
    Format fileFormat = format.resolve(file);
    IsochroneClient client = connect();
    Table source = client.table(table);
    TableSpec declared = client.directory().table(source.name()).orElseThrow();
    RowWriter text = writer(fileFormat, declared);
    Predicate<Key> isWanted = homes(client.directory(), declared);
    // The limit counts rows that pass the filter, so a filtered scan has no limit.
    long scanned = home == null && !skipSiblings ? limit : 0;
    ScanOptions options =
        new ScanOptions(level.readLevel(/* session= */ Optional.empty()), scanned, 0, Bytes.EMPTY);
    try (RowScan scan = source.scan(range(declared), domain.applyTo(options));
        AtomicOutputFile target = AtomicOutputFile.open(file, force)) {
      export(scan, text, isWanted, target);
    }
    return ExitCode.DONE;
  }

  private void export(
      RowScan scan, RowWriter text, Predicate<Key> isWanted, AtomicOutputFile target)
      throws RefusedException, IOException, InputException, ConversionException {
    Ticker ticker = Ticker.system();
    long began = ticker.nanos();
    boolean isOnTerminal =
        Terminal.isTerminal(Path.of(file.equals(FormatOption.STANDARD) ? "/dev/stdout" : file));
    RowExporter exporter =
        new RowExporter(text, isWanted, skipSiblings, limit, target, isOnTerminal);
    try (ProgressLine progress = ProgressLine.open(table, OptionalLong.empty(), quiet, err())) {
      exporter.run(scan, progress);
    }
    target.finish();
    print(exporter, scan, text, target.bytes(), (ticker.nanos() - began) / 1e9);
  }

  private RowWriter writer(Format fileFormat, TableSpec declared)
      throws InputException, ConversionException {
    boolean ignoreUnlisted = ignoreUnlistedColumns || dropOthers;
    if (fileFormat == Format.JSON_LINES && (!columns.isEmpty() || ignoreUnlisted)) {
      throw new InputException(
          "--columns and --ignore-unlisted-columns require TSV or CSV; JSON lines always"
              + " contain all fields");
    }
    if (fileFormat == Format.JSON_LINES && spreadsheet) {
      throw new InputException("--spreadsheet requires TSV or CSV; use --format csv");
    }
    return switch (fileFormat) {
      case TSV -> guard(TabularRowWriter.tsv(declared, columns, ignoreUnlisted));
      case CSV -> guard(TabularRowWriter.csv(declared, columns, ignoreUnlisted));
      case JSON_LINES -> new JsonRowWriter(declared);
    };
  }

  private RowWriter guard(TabularRowWriter writer) {
    return spreadsheet ? writer.forSpreadsheet() : writer;
  }

  private Predicate<Key> homes(Directory directory, TableSpec declared) throws InputException {
    if (home == null) {
      return key -> true;
    } else if (!declared.placement().locality().isHomed()) {
      throw new InputException(
          "--home: " + table + " is a multi-master table, whose rows have no home region");
    } else if (!Region.isName(home) || directory.region(new Region(home)).isEmpty()) {
      throw new InputException(
          "--home " + home + ": must be one of " + directory.regions().keySet());
    }
    Region region = new Region(home);
    return key ->
        Placement.place(directory, declared, key)
            .fold(place -> place.home().region().equals(region), nowhere -> false);
  }

  private ScanRange range(TableSpec declared) throws RefusedException {
    return prefix == null
        ? ScanRange.ALL
        : ScanRange.of(KeyText.parsePrefix(declared, prefix).orThrow());
  }

  private void print(
      RowExporter exporter, RowScan scan, RowWriter text, long bytes, double seconds) {
    CommandOutput result =
        new CommandOutput()
            .json("table", table)
            .json("file", file)
            .text("rows", String.format(Locale.ROOT, "%,d", exporter.rows()))
            .json("rows", exporter.rows());
    if (skipSiblings) {
      result
          .text("skipped", exporter.skipped() + " with siblings")
          .json("rows_with_siblings", exporter.skipped());
    }
    Throughput.addTo(result, exporter.rows(), bytes, seconds);
    scan.header().ifPresent(header -> addSource(result, header, scan));
    SortedMap<String, Set<ValueType>> undeclared = text.undeclaredTypes();
    if (!undeclared.isEmpty()) {
      String types = types(undeclared);
      result
          .text("import with", "--types " + types + describeMixedTypes(undeclared))
          .json("types", types);
    }
    if (text.formulaCells() > 0) {
      result.text(
          "formula cells",
          String.format(Locale.ROOT, "%,d", text.formulaCells())
              + "; a spreadsheet would run text that begins with =, +, - or @. To keep it text, export with --spreadsheet");
    }
    result.json("formula_cells", text.formulaCells());
    if (file.equals(FormatOption.STANDARD)) {
      output.printToStandardError(result);
    } else {
      output.print(result);
    }
  }

  private static void addSource(CommandOutput result, ScanHeader header, RowScan scan) {
    String positions =
        scan.resumeCount() == 0 ? "" : ", at " + (scan.resumeCount() + 1) + " positions";
    result
        .text(
            "served by",
            RowPrinter.servedBy(header.served())
                + ", staleness "
                + RowPrinter.staleness(header)
                + positions)
        .json("region", header.served().region())
        .json("node", header.served().node())
        .json("staleness_millis", header.staleness().map(Duration::toMillis))
        .json("resumptions", scan.resumeCount());
  }

  private static String types(SortedMap<String, Set<ValueType>> undeclared) {
    List<String> types = new ArrayList<>();
    undeclared.forEach((column, valueTypes) ->
        types.add(
            column
                + ":"
                + ColumnOptions.name(
                    valueTypes.size() == 1 ? valueTypes.iterator().next() : ValueType.STRING)));
    return String.join(",", types);
  }

  /** Names the columns whose values have several types, so that no single type fits. */
  private static String describeMixedTypes(SortedMap<String, Set<ValueType>> undeclared) {
    List<String> mixed =
        undeclared.entrySet().stream()
            .filter(one -> one.getValue().size() > 1)
            .map(Map.Entry::getKey)
            .toList();
    return mixed.isEmpty()
        ? ""
        : "; these columns have several types and become text: "
            + String.join(",", mixed)
            + " (JSON lines preserve the types)";
  }
}
