package dev.isochrone.server.diagnostics;

import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.wire.inside.Collected;
import dev.isochrone.wire.inside.Collected.TextFile;
import dev.isochrone.wire.inside.LogOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects a server's diagnostic files and changes its log levels. Thread-safe.
 *
 * @param name the server's id
 * @param address host:port at which other servers reach it
 * @param sources files that only this kind of server has
 */
public record ServerDiagnostics(
    String name, String address, ProcessDiagnostics process, List<DiagnosticSource> sources) {
  /** Maximum length of one file, so that all files fit into one message. */
  static final int CHARS_MAX = 384 << 10;

  /** Maximum length of a server name. */
  static final int NAME_MAX = 256;

  /**
   * Produces the text of one diagnostic file.
   *
   * @param text called for each collection
   */
  public record DiagnosticSource(String name, Supplier<String> text) {}

  public ServerDiagnostics {
    sources = List.copyOf(sources);
  }

  /** Whether the name or address in a request refers to this server; empty matches every server. */
  boolean matches(String server) {
    return server.isEmpty() || server.equals(name) || server.equals(address);
  }

  /** Sets the log level that an operator requested. */
  Outcome<LogOrder.Done> setLogLevel(LogOrder order) {
    return process
        .log()
        .map(log ->
            Outcome.done(
                new LogOrder.Done(
                    name,
                    order.logger(),
                    log.setLevel(order.logger(), order.level()),
                    order.level())))
        .orElseGet(() ->
            Outcome.refused(
                Refusal.of(
                    RefusalCode.NOT_SUPPORTED,
                    name
                        + " shares its process and log with other servers, so its log level"
                        + " can't be changed")));
  }

  /** Collects all files. A file that fails contains the error instead. */
  Collected collect() {
    List<DiagnosticSource> all = new ArrayList<>(sources);
    all.add(
        new DiagnosticSource("config.yaml", () -> SecretRedactor.redact(process.configuration())));
    all.add(new DiagnosticSource("jvm.txt", JvmText::describe));
    all.add(new DiagnosticSource("threads.txt", () -> ThreadDump.capture(CHARS_MAX)));
    all.add(
        new DiagnosticSource(
            "log.txt",
            () -> process.log().map(log -> String.join("\n", log.recentLines())).orElse("")));
    return new Collected(name, all.stream().map(ServerDiagnostics::read).toList());
  }

  private static TextFile read(DiagnosticSource source) {
    String text;
    try {
      text = source.text().get();
    } catch (RuntimeException e) {
      text = "could not be collected: " + e.getClass().getName();
    }
    return new TextFile(
        source.name(),
        text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "\n... cut off\n");
  }
}
