package dev.isochrone.chaos.operator;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;

/** Runs the command {@code isochrone} with output in JSON. Thread-safe. */
public interface Commands {
  /**
   * Runs a command, and blocks until it has ended.
   *
   * @param endpoints addresses of nodes
   */
  Result run(List<String> words, List<String> endpoints);

  /** The exit code of a command, and what it printed. */
  record Result(int exitCode, String output, String errors) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LATER = 3;
    private static final int UNKNOWN = 5;
    private static final int DEFECT = 70;

    boolean isDone() {
      return exitCode == 0;
    }

    /**
     * Whether the command may succeed later. That includes a drain, which is refused as invalid
     * until the node that can take over has joined.
     */
    boolean isWorthRepeating() {
      return exitCode == LATER || exitCode == UNKNOWN || reason().endsWith("Start one there first");
    }

    /** Returns whether the command has a bug, or does not know its arguments. */
    boolean isDefect() {
      return exitCode == DEFECT
          || errors.contains("Usage: ")
          || errors.contains("Possible solutions");
    }

    /** Returns the output; a missing node if it is not JSON. */
    JsonNode json() {
      try {
        return JSON.readTree(output);
      } catch (JsonProcessingException e) {
        return MissingNode.getInstance();
      }
    }

    /** Returns why the command did not succeed, in one line. */
    String reason() {
      return errors
          .lines()
          .filter(line -> line.startsWith("isochrone: "))
          .map(line -> line.substring("isochrone: ".length()))
          .findFirst()
          .orElse(
              "exit code " + exitCode + ", " + (errors + output).lines().findFirst().orElse(""));
    }
  }
}
