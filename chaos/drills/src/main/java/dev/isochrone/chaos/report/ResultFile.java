package dev.isochrone.chaos.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.History;
import dev.isochrone.chaos.result.RunRecord;
import dev.isochrone.chaos.result.RunRecord.Result;
import dev.isochrone.chaos.scenario.Drill;
import dev.isochrone.chaos.scenario.DrillFile;
import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/**
 * The file {@code result.json}, which says how a drill ended, and with what build. It lets an
 * interrupted series of drills skip those that have passed.
 *
 * <p>The result has two parts. The drill's own checks are recorded when it ends. The check of the
 * cluster's disks is added later, because other drills may run on the same cluster in between. A
 * drill has passed only when both parts have.
 *
 * @param dir the directory of the run
 */
public record ResultFile(Path dir) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * What a result depends on, besides the drill and its seed.
   *
   * @param checksum of the program and its options
   * @param machine for people, such as "Java 25 on 2 cores"
   */
  public record Setup(String checksum, String machine) {}

  /** Forgets the result, before the drill runs again. */
  public void delete() throws IOException {
    Files.deleteIfExists(path());
  }

  /** Records a run whose disks are not checked yet. */
  public void write(Drill drill, Setup setup, RunRecord run, History history) throws IOException {
    ObjectNode json = JSON.createObjectNode();
    json.put("definition", DrillFile.of(drill).text());
    json.set("setup", JSON.valueToTree(setup));
    json.set("summary", JSON.readTree(Summary.line(run, history)));
    save(json.put("disks", "unchecked"));
  }

  /** Adds the result of the check of the disks. */
  public void addDisks(Result result) throws IOException {
    ObjectNode json = read().orElseThrow(() -> new NoSuchFileException(path().toString()));
    save(json.put("disks", result.name().toLowerCase(Locale.ROOT)));
  }

  /**
   * Returns the stored summary line, with {@code "earlier": true} added, if this same drill has
   * already passed with this setup.
   */
  public Optional<String> findPass(Drill drill, Setup setup) throws IOException {
    JsonNode wanted = JSON.valueToTree(setup);
    return read()
        .filter(json -> result(json).equals("passed") && json.path("setup").equals(wanted))
        .filter(json -> json.path("definition").asText().equals(DrillFile.of(drill).text()))
        .map(json -> json.withObjectProperty("summary").put("earlier", true).toString());
  }

  /**
   * Returns the result of the drill. If the drill has passed but its disks have not, returns a text
   * such as {@code disks unchecked}.
   */
  static String result(JsonNode json) {
    String drill = json.at("/summary/result").asText();
    String disks = json.path("disks").asText();
    return drill.equals("passed") && !disks.equals("passed") ? "disks " + disks : drill;
  }

  /** Returns empty if the file is missing or damaged. */
  Optional<ObjectNode> read() throws IOException {
    try {
      return JSON.readTree(Files.readAllBytes(path())) instanceof ObjectNode json
              && json.has("summary")
          ? Optional.of(json)
          : Optional.empty();
    } catch (NoSuchFileException | JsonProcessingException e) {
      return Optional.empty();
    }
  }

  private void save(ObjectNode json) throws IOException {
    FileReplacement.write(path(), (json + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private Path path() {
    return dir.resolve("result.json");
  }
}
