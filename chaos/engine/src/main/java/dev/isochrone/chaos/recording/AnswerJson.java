package dev.isochrone.chaos.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.Answer;
import dev.isochrone.chaos.history.VersionedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Converts answers to and from members of a JSON line: {@code cells} for a read, {@code elements}
 * for a set, {@code matched} false for a failed condition; otherwise a write took effect.
 */
final class AnswerJson {
  private AnswerJson() {}

  static void write(ObjectNode json, Answer answer) {
    switch (answer) {
      case Answer.Written written ->
          written.version().ifPresent(version -> json.put("version", version.toString()));
      case Answer.ConditionFailed conditionFailed -> {
        json.put("matched", false);
        conditionFailed.foundVersion().ifPresent(version -> json.put("found", version.toString()));
      }
      case Answer.ReadResult readResult -> {
        ArrayNode cells = json.putArray("cells");
        readResult.values().forEach(versionedValue -> write(cells.addObject(), versionedValue));
        readResult.stalenessNanos().ifPresent(stale -> json.put("stale_ns", stale));
      }
      case Answer.Contents contents -> {
        ArrayNode elements = json.putArray("elements");
        contents.elements().forEach(elements::add);
      }
      default -> throw new AssertionError(answer);
    }
  }

  static Answer read(JsonNode json) {
    if (json.has("cells")) {
      List<VersionedValue> cells = new ArrayList<>();
      json.get("cells").forEach(cell -> cells.add(versionedValue(cell)));
      return new Answer.ReadResult(
          cells,
          json.has("stale_ns")
              ? OptionalLong.of(EventJson.number(json, "stale_ns"))
              : OptionalLong.empty());
    }
    if (json.has("elements")) {
      List<String> elements = new ArrayList<>();
      json.get("elements").forEach(element -> elements.add(element.asText()));
      return new Answer.Contents(elements);
    }
    return json.has("matched")
        ? new Answer.ConditionFailed(ActionJson.version(json, "found"))
        : new Answer.Written(ActionJson.version(json, "version"));
  }

  private static void write(ObjectNode json, VersionedValue versionedValue) {
    versionedValue.version().ifPresent(version -> json.put("version", version.toString()));
    versionedValue.value().ifPresent(value -> json.put("v", value));
  }

  private static VersionedValue versionedValue(JsonNode json) {
    return new VersionedValue(
        ActionJson.version(json, "version"),
        json.has("v") ? Optional.of(EventJson.text(json, "v")) : Optional.empty());
  }
}
