package dev.isochrone.cli.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.isochrone.cli.command.InputException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The rates of an earlier benchmark, read from its JSON output.
 *
 * @param rates requests per second by workload and concurrency
 */
record Baseline(Map<String, Double> rates) {
  private static final int FILE_BYTES_MAX = 1 << 20;

  Baseline {
    rates = Map.copyOf(rates);
  }

  /** The baseline that is part of this release. It was measured on a machine with two cores. */
  static Baseline stored() throws IOException, InputException {
    try (InputStream in =
        Objects.requireNonNull(Baseline.class.getResourceAsStream("baseline.json"))) {
      return read(in, "the stored baseline");
    }
  }

  static Baseline read(Path file) throws IOException, InputException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, "--baseline " + file);
    }
  }

  private static Baseline read(InputStream in, String name) throws IOException, InputException {
    byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
    if (content.length > FILE_BYTES_MAX) {
      throw invalid(name, "it has more than 1 MiB");
    }
    Map<String, Double> rates = new HashMap<>();
    try {
      for (JsonNode figure : new ObjectMapper().readTree(content).path("figures")) {
        double rate = figure.path("rate").asDouble();
        if (rate > 0) {
          rates.put(
              key(figure.path("operation").asText(), figure.path("outstanding").asInt()), rate);
        }
      }
    } catch (JsonProcessingException e) {
      throw invalid(name, "it is not JSON");
    }
    if (rates.isEmpty()) {
      throw invalid(name, "it has no figures with rates");
    }
    return new Baseline(rates);
  }

  private static InputException invalid(String name, String reason) {
    return new InputException(
        name + ": " + reason + "; create a baseline with: isochrone bench --quick -o json >FILE");
  }

  /** The earlier rate of this workload at this concurrency, if it was measured. */
  Optional<Double> rateOf(WorkloadResult result) {
    return Optional.ofNullable(rates.get(key(result.workload().toString(), result.outstanding())));
  }

  /** The result's rate as a multiple of the earlier one. */
  Optional<Double> ratioOf(WorkloadResult result) {
    return rateOf(result).map(earlier -> result.median().rate() / earlier);
  }

  private static String key(String workload, int outstanding) {
    return workload + " w=" + outstanding;
  }
}
