package dev.isochrone.chaos.recording;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.FaultEvent;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.history.Operation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes histories, the recorded operations and faults of drills, as JSON lines. The
 * first line names the drill, its seed and the build. One line for each event follows in time
 * order: the start of an operation, its outcome, or a fault. A file may contain several histories.
 */
public final class HistoryFile {
  private static final ObjectMapper JSON = new ObjectMapper();

  private HistoryFile() {}

  /** Creates or replaces the file. */
  public static void write(Path file, List<History> histories) throws IOException {
    try (Writer writer = Files.newBufferedWriter(file, StandardCharsets.UTF_8)) {
      for (History history : histories) {
        write(writer, history);
      }
    }
  }

  /** Appends one history. */
  public static void write(Writer writer, History history) throws IOException {
    ObjectNode first = JSON.createObjectNode();
    EventJson.header(first, history.provenance());
    List<Line> lines = new ArrayList<>();
    history.operations().forEach(operation -> lines(operation).forEach(lines::add));
    history.faults().forEach(fault -> lines.add(line(fault)));
    lines.sort(Comparator.comparingLong(Line::nanos).thenComparingInt(Line::rank));
    writer.write(first + "\n");
    for (Line line : lines) {
      writer.write(line.json() + "\n");
    }
  }

  /** Reads all histories of a file, in their order. */
  public static List<History> read(Path file) throws IOException {
    List<HistoryParser> parsers = new ArrayList<>();
    try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
      int number = 0;
      for (@Nullable String line = lines.readLine(); line != null; line = lines.readLine()) {
        number++;
        read(line, number, parsers);
      }
    }
    return parsers.stream().map(HistoryParser::history).toList();
  }

  private static void read(String line, int number, List<HistoryParser> parsers)
      throws HistoryFormatException {
    try {
      JsonNode json = JSON.readTree(line);
      if (EventJson.text(json, "type").equals(EventJson.HEADER)) {
        parsers.add(new HistoryParser(EventJson.provenance(json)));
      } else if (parsers.isEmpty()) {
        throw new IllegalArgumentException("the first line must be of type 'history'");
      } else {
        parsers.get(parsers.size() - 1).parse(json);
      }
    } catch (JsonProcessingException | IllegalArgumentException e) {
      throw new HistoryFormatException(number, String.valueOf(e.getMessage()), e);
    }
  }

  /** A line with its sort key. At the same instant, invocations come before outcomes. */
  private record Line(long nanos, int rank, ObjectNode json) {}

  private static Stream<Line> lines(Operation operation) {
    ObjectNode invocationJson = JSON.createObjectNode();
    EventJson.invocation(invocationJson, operation);
    Line invocation = new Line(operation.invokedNanos(), 0, invocationJson);
    if (operation.endedNanos().isEmpty()) {
      return Stream.of(invocation);
    }
    ObjectNode outcomeJson = JSON.createObjectNode();
    EventJson.outcome(outcomeJson, operation);
    return Stream.of(invocation, new Line(operation.endedNanos().getAsLong(), 1, outcomeJson));
  }

  private static Line line(FaultEvent fault) {
    ObjectNode json = JSON.createObjectNode();
    EventJson.fault(json, fault);
    return new Line(fault.nanos(), 0, json);
  }
}
