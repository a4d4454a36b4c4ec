package dev.isochrone.cli.debug;

import dev.isochrone.diagnosis.Problem;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.inside.Collected;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lays out the collected diagnostic files in an archive. Pure functions. */
final class DiagnosticsArchive {
  private DiagnosticsArchive() {}

  /**
   * Returns the files by path. Each server has a directory; that of a server that did not respond
   * contains only the reason. The file {@code findings.txt} lists the problems of the cluster.
   */
  static SortedMap<String, String> files(
      Map<String, Outcome<Collected>> collected, List<Problem> problems) {
    SortedMap<String, String> files = new TreeMap<>();
    StringBuilder servers = new StringBuilder();
    collected.forEach((server, outcome) -> {
      if (outcome instanceof Outcome.Done<Collected> done) {
        String directory = directory(done.value().server());
        done.value().files().forEach(f -> files.put(directory + "/" + f.name(), f.text()));
        servers.append(server).append(" is in ").append(directory).append("/\n");
      } else if (outcome instanceof Outcome.Refused<Collected> refused) {
        String reason = refused.refusal().code() + ": " + refused.refusal().message();
        files.put(directory(server) + "/not-reached.txt", reason + "\n");
        servers.append(server).append(" did not respond (").append(reason).append(")\n");
      }
    });
    files.put("servers.txt", servers.toString());
    files.put("findings.txt", text(problems));
    return files;
  }

  /** Returns a file name that is valid on every system and can't leave the archive's directory. */
  private static String directory(String server) {
    String safe = server.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9-]", "_");
    return safe.isEmpty() ? "_" : safe;
  }

  private static String text(List<Problem> problems) {
    if (problems.isEmpty()) {
      return "no problems found\n";
    }
    StringBuilder text = new StringBuilder();
    for (Problem problem : problems) {
      text.append(problem.kind().label()).append(": ").append(problem.line()).append('\n');
      text.append("  next: ").append(problem.next()).append('\n');
    }
    return text.toString();
  }
}
