package dev.isochrone.chaos.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import dev.isochrone.chaos.history.Provenance;
import dev.isochrone.chaos.result.CheckResult;
import dev.isochrone.chaos.result.LagSample;
import dev.isochrone.chaos.result.Phase;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and writes {@code run.json}, the record of a drill's run: its figures, phases, replication
 * lags and the verdicts of its checks. Reading needs the history of the same run, because findings
 * refer to operations by number.
 */
public final class RunFile {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int FORMAT = 1;

  private RunFile() {}

  /** Creates or replaces the file. */
  public static void write(Path file, RunRecord run) throws IOException {
    ObjectNode json = JSON.createObjectNode();
    json.put("format", FORMAT);
    json.put("drill", run.provenance().drill());
    json.put("seed", run.provenance().seed());
    json.put("build", run.provenance().build());
    json.put("about", run.about());
    ArrayNode phases = json.putArray("phases");
    run.phases().forEach(phase -> write(phases.addObject(), phase));
    ArrayNode checkResults = json.putArray("judgements");
    run.checkResults().forEach(checkResult -> write(checkResults.addObject(), checkResult));
    VerdictJson.write(json, run.figures());
    ArrayNode lags = json.putArray("lags");
    run.lags().forEach(lag -> write(lags.addObject(), lag));
    FileReplacement.write(file, (json + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads a record.
   *
   * @param history the history of the same run
   * @throws IOException also if the file is invalid or belongs to another history
   */
  public static RunRecord read(Path file, History history) throws IOException {
    JsonNode json = JSON.readTree(Files.readString(file));
    try {
      return run(json, history);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private static RunRecord run(JsonNode json, History history) {
    int format = json.required("format").asInt();
    if (format != FORMAT) {
      throw new IllegalArgumentException(
          "unsupported format " + format + "; this version reads format " + FORMAT);
    }
    Map<Long, Operation> operations =
        history.operations().stream().collect(Collectors.toMap(Operation::id, Function.identity()));
    return new RunRecord(
        new Provenance(
            json.required("drill").asText(),
            json.required("seed").asLong(),
            json.required("build").asText()),
        json.required("about").asText(),
        readList(json, "phases", RunFile::phase),
        readList(json, "lags", RunFile::lag),
        readList(json, "judgements", checkResult -> checkResult(checkResult, operations)),
        VerdictJson.figures(json));
  }

  private static <T> List<T> readList(JsonNode json, String name, Function<JsonNode, T> read) {
    List<T> all = new ArrayList<>();
    json.required(name).forEach(element -> all.add(read.apply(element)));
    return all;
  }

  private static void write(ObjectNode json, Phase phase) {
    json.put("phase", phase.kind().name().toLowerCase(Locale.ROOT));
    json.put("from_ns", phase.fromNanos());
    json.put("to_ns", phase.toNanos());
  }

  private static Phase phase(JsonNode json) {
    return new Phase(
        Phase.Kind.valueOf(json.required("phase").asText().toUpperCase(Locale.ROOT)),
        json.required("from_ns").asLong(),
        json.required("to_ns").asLong());
  }

  private static void write(ObjectNode json, LagSample lag) {
    json.put("t_ns", lag.atNanos());
    json.put("from", lag.from());
    json.put("to", lag.to());
    json.put("lag_ms", lag.lagMillis());
    json.put("rows", lag.rows());
  }

  private static LagSample lag(JsonNode json) {
    return new LagSample(
        json.required("t_ns").asLong(),
        json.required("from").asText(),
        json.required("to").asText(),
        json.required("lag_ms").asLong(),
        json.required("rows").asLong());
  }

  private static void write(ObjectNode json, CheckResult checkResult) {
    json.put("load", checkResult.workload());
    json.put("question", checkResult.name());
    VerdictJson.write(json, checkResult.verdict());
  }

  private static CheckResult checkResult(JsonNode json, Map<Long, Operation> operations) {
    return new CheckResult(
        json.required("load").asText(),
        json.required("question").asText(),
        VerdictJson.read(json, operations));
  }
}
