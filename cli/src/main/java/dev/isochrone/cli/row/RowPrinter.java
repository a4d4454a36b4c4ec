package dev.isochrone.cli.row;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.command.TokenFormat;
import dev.isochrone.cli.output.CommandOutput;
import dev.isochrone.cli.output.OutputOptions;
import dev.isochrone.cli.output.TableColumns;
import dev.isochrone.client.Session;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.Region;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.scan.ScanHeader;
import dev.isochrone.placement.Directory;
import java.time.Duration;
import java.util.Optional;

/** Prints read and write answers as text or JSON. */
public final class RowPrinter {
  private RowPrinter() {}

  static void write(OutputOptions options, WriteAnswer answer, Optional<Session> session) {
    AnswerHeader header = answer.header();
    CommandOutput output = new CommandOutput().json(json(header));
    answer
        .key()
        .map(KeyText::format)
        .ifPresent(key -> output.text("key", KeyText.forTerminal(key)).json("key", key));
    output.text("written at", servedBy(header.served())).text("version", version(header));
    SessionOption.addTo(output, session);
    options.print(output);
  }

  /**
   * The consistency and session a row was read with.
   *
   * @param readLevel the requested read level, or the table's default
   * @param session the session of the read, if there is one
   */
  record ReadDetails(ReadLevel readLevel, Optional<Session> session) {
    /** Returns the name of the read level in options and output. */
    String level() {
      return readLevel.label();
    }
  }

  /**
   * Prints the result of a read.
   *
   * @param directory used to find the regions in which siblings were written
   */
  static void read(
      OutputOptions options, ReadAnswer answer, ReadDetails details, Directory directory) {
    AnswerHeader header = answer.header();
    Optional<String> context = answer.context().map(token -> TokenFormat.format(token.bytes()));
    TableColumns<Sibling> siblings = siblings(directory);
    CommandOutput output = new CommandOutput();
    if (!answer.siblings().isEmpty()) {
      output.table(siblings.headers(), answer.siblings().stream().map(siblings::cells).toList());
    }
    output
        .json(json(header))
        .text("row", row(answer))
        .text("version", version(header))
        .text(
            "home",
            header.home().epoch() == 0 ? describeNoHome(header.home()) : header.home().region())
        .text("served by", servedBy(header.served()))
        .text("staleness", staleness(header))
        .add("level", "consistency", details.level());
    answer
        .moment()
        .ifPresent(
            at -> output.text("as of", MomentText.describe(at)).json("as_of", at.toString()));
    SessionOption.addTo(output, details.session());
    output
        .json("found", answer.isFound())
        .json("row", answer.document().map(DocumentJson::toJson))
        .json("context", context);
    if (!answer.siblings().isEmpty()) {
      output.json("siblings", siblings.toJson(answer.siblings()));
      context.ifPresent(token -> output.text("to settle", "put or delete with --context " + token));
    }
    options.print(output);
  }

  private static String row(ReadAnswer answer) {
    return answer.siblings().isEmpty()
        ? answer.document().map(DocumentJson::text).orElse("none")
        : answer.siblings().size() + " siblings, above";
  }

  /**
   * Describes the home of a multi-master row, which has none.
   *
   * @param home the region that accepts the caller's writes
   */
  static String describeNoHome(AnswerHeader.HomeOf home) {
    return "none: every region takes writes, here " + home.region();
  }

  private static TableColumns<Sibling> siblings(Directory directory) {
    return siblings()
        .text("WRITTEN IN", sibling -> region(sibling.version(), directory))
        .text("VERSION", Sibling::version)
        .text("ROW", sibling -> sibling.document().map(DocumentJson::text).orElse("deleted"))
        .json("region", sibling -> region(sibling.version(), directory));
  }

  /** Returns the JSON members of siblings that don't need the directory. */
  public static TableColumns<Sibling> siblings() {
    return new TableColumns<Sibling>()
        .json("version", Sibling::version)
        .json("deleted", sibling -> sibling.document().isEmpty())
        .json("row", sibling -> sibling.document().map(DocumentJson::toJson));
  }

  /** The region that wrote a version. */
  static String region(Version version, Directory directory) {
    return directory.regionName(version.stamp().origin()).map(Region::name).orElse("unknown");
  }

  /** Describes the row that a failed condition was checked against. */
  public static String describe(Refusal.CurrentRow row) {
    return row.version().isEmpty()
        ? "the row was never written"
        : row.document()
                .map(DocumentJson::text)
                .map(text -> "the row is " + text)
                .orElse("the row was deleted")
            + ", version "
            + row.version().get();
  }

  /** Formats the region and node that served a request. */
  public static String servedBy(AnswerHeader.Served served) {
    return served.region() + " (node " + served.node() + ")";
  }

  /** Formats the staleness of a scan. */
  public static String staleness(ScanHeader header) {
    return header.staleness().map(age -> age.toMillis() + " ms").orElse("unknown");
  }

  private static String staleness(AnswerHeader header) {
    return header
        .staleness()
        .map(age -> age.toMillis() + " ms")
        .orElse("unknown: no data has arrived from the home region yet");
  }

  private static String version(AnswerHeader header) {
    return header.version().map(Object::toString).orElse("never written");
  }

  private static ObjectNode json(AnswerHeader header) {
    return new CommandOutput()
        .json("version", header.version())
        .json("home", header.home().region())
        .json("home_epoch", header.home().epoch())
        .json("region", header.served().region())
        .json("node", header.served().node())
        .json("staleness_millis", header.staleness().map(Duration::toMillis))
        .json("hlc", header.hlc())
        .json("request_id", header.requestId())
        .toJson();
  }
}
