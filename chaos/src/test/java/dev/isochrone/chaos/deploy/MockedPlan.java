package dev.isochrone.chaos.deploy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/**
 * The result of {@code terraform test -json -verbose}.
 *
 * @param runs the state or plan of each run, by name
 * @param summary the last line of the test
 * @param diagnostics all error messages
 */
record MockedPlan(Map<String, JsonNode> runs, String summary, List<String> diagnostics) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * A planned resource.
   *
   * @param address its Terraform address, including its modules
   * @param dependencies addresses of the resources that it waits for, without instance keys
   */
  record Resource(String address, String type, JsonNode values, List<String> dependencies) {}

  static MockedPlan of(String text) throws JsonProcessingException {
    Map<String, JsonNode> runs = new TreeMap<>();
    List<String> diagnostics = new ArrayList<>();
    String summary = "";
    for (String line : text.lines().filter(line -> line.startsWith("{")).toList()) {
      JsonNode message = JSON.readTree(line);
      switch (message.path("type").asText()) {
        case "test_state" -> runs.put(run(message), message.path("test_state"));
        case "test_plan" -> runs.put(run(message), message.path("test_plan"));
        case "test_summary" -> summary = message.path("@message").asText();
        case "diagnostic" -> diagnostics.add(message.path("diagnostic").toString());
        default -> {}
      }
    }
    return new MockedPlan(runs, summary, diagnostics);
  }

  private static String run(JsonNode message) {
    return message.path("@testrun").asText();
  }

  /** Returns all resources of a run that applied. */
  List<Resource> resources(String run) {
    List<Resource> resources = new ArrayList<>();
    collect(of(runs, run).path("root_module"), resources);
    return resources;
  }

  /** Returns an output of a run that applied. */
  JsonNode output(String run, String name) {
    return of(runs, run).path("outputs").path(name).path("value");
  }

  private static void collect(JsonNode module, List<Resource> resources) {
    for (JsonNode resource : module.path("resources")) {
      resources.add(
          new Resource(
              resource.path("address").asText(),
              resource.path("type").asText(),
              resource.path("values"),
              texts(resource.path("depends_on"))));
    }
    module.path("child_modules").forEach(child -> collect(child, resources));
  }

  /** Returns the changes of a run that planned, such as {@code update module.…}. */
  List<String> changes(String run) {
    return StreamSupport.stream(of(runs, run).path("resource_changes").spliterator(), false)
        .map(change ->
            String.join("+", texts(change.at("/change/actions")))
                + " "
                + change.path("address").asText())
        .filter(change -> !change.startsWith("no-op ") && !change.startsWith("read "))
        .toList();
  }

  private static List<String> texts(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false).map(JsonNode::asText).toList();
  }

  private static JsonNode of(Map<String, JsonNode> runs, String run) {
    JsonNode state = runs.get(run);
    if (state == null) {
      throw new AssertionError("no run '" + run + "' among " + runs.keySet());
    }
    return state;
  }
}
