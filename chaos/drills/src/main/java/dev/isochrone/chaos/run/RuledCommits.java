package dev.isochrone.chaos.run;

import static dev.isochrone.chaos.result.CheckResult.CLUSTER;

import dev.isochrone.chaos.check.Findings;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.local.deployment.LocalDeployment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Counts the transactions in doubt whose outcome the controllers decide; such a decision is a
 * ruling. It reads the controllers' logs, from the time of its creation on.
 */
final class RuledCommits {
  private static final Pattern RULING = Pattern.compile("transaction (\\S+) was in doubt");

  private final List<LogFollower> logs = new ArrayList<>();

  RuledCommits(LocalDeployment deployment) {
    deployment.servers().stream()
        .filter(server -> !server.isNode())
        .forEach(controller -> logs.add(new LogFollower(deployment.log(controller.name()))));
    logs.forEach(LogFollower::skipToEnd);
  }

  /** Passes if there was a ruling, and is inconclusive otherwise. */
  CheckResult check() throws IOException {
    Set<String> ids = new HashSet<>();
    for (LogFollower log : logs) {
      for (List<String> lines = log.newLines(); !lines.isEmpty(); lines = log.newLines()) {
        lines.forEach(line -> RULING.matcher(line).results().forEach(id -> ids.add(id.group(1))));
      }
    }
    Findings findings = new Findings();
    findings.setFigure("rulings", ids.size());
    return new CheckResult(
        CLUSTER, "a commit in doubt was ended", findings.verdict(ids.size(), "commits in doubt"));
  }
}
