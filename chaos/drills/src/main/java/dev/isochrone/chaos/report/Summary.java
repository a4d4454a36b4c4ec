package dev.isochrone.chaos.report;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.check.Verdict;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.LagSample;
import dev.isochrone.chaos.result.RunRecord;
import java.util.List;
import java.util.Locale;

/**
 * Formats a run as one line of JSON. Scripts read that line, so the names of its members must not
 * change.
 */
public final class Summary {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Summary() {}

  /** Returns the line without a line break. */
  public static String line(RunRecord run, History history) {
    ObjectNode json = JSON.createObjectNode();
    json.put("drill", run.provenance().drill());
    json.put("seed", run.provenance().seed());
    json.put("build", run.provenance().build());
    json.put("result", run.result().name().toLowerCase(Locale.ROOT));
    json.put("ok", run.result() == RunRecord.Result.PASSED);
    json.put(
        "inconclusive",
        run.checkResults().stream()
            .filter(checkResult -> checkResult.verdict() instanceof Verdict.Inconclusive)
            .count());
    writeFigures(json, run, history);
    ArrayNode checks = json.putArray("questions");
    run.checkResults().forEach(checkResult -> writeCheck(checks.addObject(), checkResult));
    return json.toString();
  }

  private static void writeFigures(ObjectNode json, RunRecord run, History history) {
    List<ClientAvailability> served = ClientAvailability.of(run, history);
    json.put("acked", served.stream().mapToLong(ClientAvailability::answered).sum());
    json.put("unknown", served.stream().mapToLong(ClientAvailability::unknown).sum());
    json.put("failed", served.stream().mapToLong(ClientAvailability::refused).sum());
    json.put(
        "unavail_ms",
        millis(served.stream().mapToLong(ClientAvailability::longestWaitNanos).max().orElse(0)));
    json.put(
        "pmax_ms",
        millis(served.stream().mapToLong(ClientAvailability::slowestNanos).max().orElse(0)));
    json.putNull("converge_ms");
    json.putNull("lag_max_ms");
    run.lags().stream()
        .mapToLong(LagSample::lagMillis)
        .max()
        .ifPresent(lag -> json.put("lag_max_ms", lag));
    // Figures measured by the drill replace those computed from the history.
    run.figures().values().forEach(json::put);
  }

  private static long millis(long nanos) {
    return Math.round(nanos / 1e6);
  }

  private static void writeCheck(ObjectNode json, CheckResult checkResult) {
    json.put("load", checkResult.workload());
    json.put("question", checkResult.name());
    json.put("result", VerdictJson.result(checkResult.verdict()));
    json.put("findings", checkResult.verdict().figures().values().getOrDefault("findings", 0L));
  }
}
