package dev.isochrone.cli.row;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;
import dev.isochrone.cli.command.ClientCommand;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.client.RowScan;
import dev.isochrone.client.ScanOptions;
import dev.isochrone.client.Session;
import dev.isochrone.client.Table;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.RangePlacement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code isochrone scan}. */
@Command(
    name = "scan",
    description = {
      "Prints the rows of a key range, one per line.",
      "Rows of one partition key are sorted by key and read strongly by default. Rows of"
          + " several partition keys are sorted by slot, or by key with --order, and read from nearby copies; to bound"
          + " their age, use --max-staleness or --session."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone scan cities FR --limit 10",
      "  isochrone scan cities --order desc --limit 10",
      "  isochrone scan cities FR --from 2996944 --to 3000000",
      "  isochrone scan cities --region ap-south -o json",
      "  isochrone scan cities --count",
      "  isochrone scan customers --index customers_email_key ada@example.org",
      "  isochrone scan cities --as-of -10m",
      "  isochrone scan cities --region ap-south --max-staleness 5s"
    })
public final class ScanCommand extends ClientCommand {
  @Mixin private RangeParameters rows = new RangeParameters();

  @Option(
      names = "--count",
      description = "Print only the number of rows, in total and by home region.")
  private boolean count;

  @Option(
      names = "--resume",
      paramLabel = "TOKEN",
      defaultValue = "",
      description = "Continue where an earlier scan of the same range stopped.")
  private String resume = "";

  @Option(
      names = "--index",
      arity = "2..17",
      paramLabel = "NAME VALUE",
      hideParamSyntax = true,
      description =
          "Print the rows that have these values in the leading columns of an index of SQL.")
  private List<String> index = new ArrayList<>();

  @Mixin private OrderOption order = new OrderOption();
  @Mixin private DomainOption domain = new DomainOption();
  @Mixin private LevelOption level = new LevelOption();
  @Mixin private SessionOption session = new SessionOption();

  @Override
  protected ExitCode run() throws Exception {
    long limit = rows.limit();
    Bytes resumeToken = TokenFormat.parse("--resume", resume);
    IsochroneClient client = connect();
    Optional<Session> openSession = session.open(client);
    Optional<ReadLevel> readLevel = level.readLevel(openSession);
    Table source = SessionOption.table(client, openSession, rows.table());
    TableSpec spec = client.directory().table(source.name()).orElseThrow();
    if (!index.isEmpty()) {
      lookUp(source, new HomeCounter(client.directory(), spec), readLevel);
      return ExitCode.DONE;
    }
    ScanRange range = rows.in(spec);
    RowPrinter.ReadDetails readDetails =
        new RowPrinter.ReadDetails(
            readLevel.isPresent() ? readLevel.get() : defaultReadLevel(client, spec, range),
            openSession);
    try (RowScan scan =
        source.scan(
            range,
            order.applyTo(domain.applyTo(new ScanOptions(readLevel, limit, 0, resumeToken))))) {
      print(scan, new HomeCounter(client.directory(), spec), readDetails);
    }
    return ExitCode.DONE;
  }

  private void lookUp(Table source, HomeCounter homes, Optional<ReadLevel> readLevel)
      throws InputException, RefusedException {
    boolean isStrong = readLevel.stream().allMatch(ReadLevel.of(Consistency.STRONG)::equals);
    if (rows.prefix().isPresent()
        || rows.hasBounds()
        || order.isPresent()
        || !resume.isEmpty()
        || !isStrong
        || index.size() > 1 + TableSpec.KEY_COLUMNS_MAX) {
      throw new InputException(
          "--index reads the present, and takes up to 16 values; leave out PREFIX, --from, --to, --order, --resume and the consistency");
    }
    Key values = Key.of(index.subList(1, index.size()).toArray());
    for (ScannedRow row : source.lookUp(index.get(0), values, Ints.saturatedCast(rows.limit()))) {
      homes.add(row);
      if (!count) {
        print(row);
      }
    }
    output.print(
        new CommandOutput()
            .line(homes.rows() == 1 ? "1 row" : homes.rows() + " rows")
            .json("rows", homes.rows()));
  }

  /** Returns the default read level for this table and range. */
  private static ReadLevel defaultReadLevel(IsochroneClient client, TableSpec spec, ScanRange range)
      throws RefusedException {
    Region servingRegion = client.directory().servingRegion(spec, client.region());
    boolean isWithinPartitionKey =
        RangePlacement.place(client.directory(), spec, range, servingRegion)
            .orThrow()
            .partitionKey()
            .isPresent();
    return ReadLevel.ofScan(spec, isWithinPartitionKey);
  }

  private void print(RowScan scan, HomeCounter homes, RowPrinter.ReadDetails readDetails)
      throws RefusedException {
    for (Optional<ScannedRow> row = scan.next(); row.isPresent(); row = scan.next()) {
      homes.add(row.get());
      if (!count) {
        print(row.get());
      }
    }
    printEnd(scan, homes, readDetails);
  }

  private void print(ScannedRow row) {
    String formatted = KeyText.format(row.key());
    String key = KeyText.forTerminal(formatted);
    ObjectNode json = DocumentJson.object().put("key", formatted);
    json.put("version", row.version().toString());
    row.context().ifPresent(token -> json.put("context", TokenFormat.format(token.bytes())));
    if (row.document().isPresent()) {
      ObjectNode document = DocumentJson.toJson(row.document().get());
      json.set("row", document);
      output.printLine(key + "  " + DocumentJson.text(document), json);
      return;
    }
    json.putArray("siblings").addAll(RowPrinter.siblings().toJson(row.siblings()));
    output.printLine(
        key + "  " + row.siblings().size() + " siblings; use 'isochrone get' to see them", json);
  }

  /** Prints the last line: the number of rows, their staleness and where to resume. */
  private void printEnd(RowScan scan, HomeCounter homes, RowPrinter.ReadDetails readDetails) {
    ObjectNode json = DocumentJson.object().put("rows", homes.rows());
    StringBuilder line = new StringBuilder(homes.rows() == 1 ? "1 row" : homes.rows() + " rows");
    if (count && !homes.byRegion().isEmpty()) {
      ObjectNode each = json.putObject("homes");
      homes.byRegion().forEach((region, rows) -> each.put(region.name(), rows));
      line.append(" with homes in ").append(homes.byRegion());
    }
    if (scan.header().isPresent()) {
      ScanHeader header = scan.header().get();
      line.append(", served by ").append(RowPrinter.servedBy(header.served()));
      line.append(", staleness ").append(RowPrinter.staleness(header));
      json.put("region", header.served().region().name());
      json.put("node", header.served().node().name());
      json.put("hlc", header.at().toString());
      header.staleness().ifPresent(it -> json.put("staleness_millis", it.toMillis()));
    }
    line.append(", consistency ").append(readDetails.level());
    json.put("consistency", readDetails.level());
    if (readDetails.readLevel().isPast() && scan.header().isPresent()) {
      line.append(", as of ").append(MomentText.describe(scan.header().get().at()));
      json.put("as_of", scan.header().get().at().toString());
    }
    // The scan was continued within a partition, and so has read it at several log positions.
    if (scan.resumeCount() > 0) {
      line.append(", at ").append(scan.resumeCount() + 1).append(" positions");
    }
    json.put("resumptions", scan.resumeCount());
    if (!scan.resumeToken().isEmpty()) {
      String token = TokenFormat.format(scan.resumeToken());
      line.append("; to see more rows, add --resume ").append(token);
      json.put("resume", token);
    }
    CommandOutput end = new CommandOutput().line(line.toString()).json(json);
    readDetails.session().ifPresent(open -> end.add("session", "session", open.token()));
    output.print(end);
  }
}
