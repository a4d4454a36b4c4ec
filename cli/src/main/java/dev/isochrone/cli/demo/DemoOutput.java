package dev.isochrone.cli.demo;

import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Prints the demo's numbered chapters, statements and results. */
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

  /** Prints statements behind a prompt that names the region of their connection. */
  void statement(Region region, String sql) {
    List<String> lines = (sql.endsWith(";") ? sql : sql + ";").lines().toList();
    prompted(region + ">", lines.get(0));
    lines.stream().skip(1).forEach(text -> prompted("", text));
  }

  /** Names the command that does what the demo does next. */
  void command(String arguments) {
    prompted("$", "isochrone " + arguments);
  }

  void result(String text) {
    prompted("", "| " + text);
  }

  private void prompted(String prompt, String text) {
    line("%9s %s".formatted(prompt, text));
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

  void printSuggestions(int port) {
    chapter("Your turn: in a browser, and from a second terminal");
    line(
        HttpPages.url(new Address("127.0.0.1", port + HttpPages.PORT_OFFSET), /* hasTls= */ false)
            + "   the console");
    String endpoints = port == 7400 ? "" : " --endpoints 127.0.0.1:" + port;
    line("psql -h 127.0.0.1 -p " + (port + NodeFile.Sql.PORT_OFFSET) + " isochrone");
    line("./isochrone sql 'SELECT * FROM cities ORDER BY population DESC LIMIT 5'" + endpoints);
    line("./isochrone get cities FR/2996944 --region ap-south --consistency eventual" + endpoints);
    line("./isochrone home move cities FR --to us-east" + endpoints);
    line("./isochrone status" + endpoints);
    out.println();
    out.println("Ctrl-C ends the demo.");
    out.flush();
  }
}
