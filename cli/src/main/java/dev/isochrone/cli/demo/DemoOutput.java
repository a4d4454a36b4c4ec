package dev.isochrone.cli.demo;

import dev.isochrone.cli.output.TextTable;
import dev.isochrone.cli.row.RowPrinter;
import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Prints the demo's numbered chapters and call results. */
final class DemoOutput {

  private final PrintWriter out;
  private int chapter;

  DemoOutput(PrintWriter out) {
    this.out = out;
  }

  void chapter(String title) {
    out.println();
    out.println(++chapter + "  " + title);
    out.flush();
  }

  void line(String text) {
    out.println("   " + text);
    out.flush();
  }

  void table(List<String> columns, List<List<String>> rows) {
    TextTable.of(columns, rows).forEach(this::line);
  }

  /** Says where a write was made, and under which version. */
  static String written(WriteAnswer answer) {
    AnswerHeader header = answer.header();
    return "written in "
        + RowPrinter.servedBy(header.served())
        + "; version "
        + header.version().map(Object::toString).orElse("none");
  }

  void printStart(SortedMap<Region, List<Zone>> regions, Path data) {
    String names = regions.keySet().stream().map(Region::name).collect(Collectors.joining(", "));
    int nodes = regions.values().stream().mapToInt(List::size).sum();
    out.println("Isochrone: rows that know their home, writes that know their time.");
    chapter(
        "Starting "
            + regions.size()
            + " regions ("
            + names
            + ") of 3 zones: "
            + nodes
            + " nodes in this process");
    line("data in " + data + "; no TLS, so everything listens on loopback only");
  }

  void printWarnings(Directory directory) {
    directory.warnings().forEach(warning -> line("warning: " + warning));
  }

  void awaitLeaders(BooleanSupplier hasLeaders) throws InterruptedException {
    Object unused =
        DemoWait.until(
            "no leaders", () -> Optional.of(hasLeaders).filter(BooleanSupplier::getAsBoolean));
    line("every region has elected a leader");
  }

  void printSuggestions(int port) {
    chapter("Your turn: in a browser, and from a second terminal");
    line(
        HttpPages.url(new Address("127.0.0.1", port + HttpPages.PORT_OFFSET), /* hasTls= */ false)
            + "   the console");
    String endpoints = port == 7400 ? "" : " --endpoints 127.0.0.1:" + port;
    line("./isochrone get cities FR/2996944" + endpoints);
    line("./isochrone get cities FR/2996944 --region ap-south --consistency eventual" + endpoints);
    line(
        "./isochrone put cities FR/2996944 '{\"name\": \"Lyon\", \"population\": 522251}'"
            + endpoints);
    line("./isochrone where cities FR/2996944" + endpoints);
    line("./isochrone home move cities FR --to us-east" + endpoints);
    line("./isochrone status" + endpoints);
    line("./isochrone sql 'SELECT count(*) FROM cities'" + endpoints);
    line("psql -h 127.0.0.1 -p " + (port + NodeFile.Sql.PORT_OFFSET) + " isochrone");
    out.println();
    out.println("Ctrl-C ends the demo.");
    out.flush();
  }
}
