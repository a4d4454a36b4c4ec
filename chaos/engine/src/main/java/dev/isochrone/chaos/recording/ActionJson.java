package dev.isochrone.chaos.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.chaos.history.Action;
import dev.isochrone.chaos.history.Level;
import dev.isochrone.chaos.history.ObservedVersion;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Converts actions to and from members of a JSON line: {@code f} is the kind, {@code v} the value.
 */
final class ActionJson {
  private ActionJson() {}

  static void write(ObjectNode json, Action action) {
    switch (action) {
      case Action.Read read -> {
        json.put("f", "read");
        json.put("level", read.level().name().toLowerCase(Locale.ROOT));
        read.boundNanos().ifPresent(bound -> json.put("bound_ns", bound));
      }
      case Action.Write write -> {
        json.put("f", "write");
        json.put("v", write.value());
        replacedVersions(json, write.replacedVersions());
      }
      case Action.WriteIf write -> {
        json.put("f", "write_if");
        json.put("v", write.value());
        write.expected().ifPresent(version -> json.put("expected", version.toString()));
      }
      case Action.Delete delete -> {
        json.put("f", "delete");
        replacedVersions(json, delete.replacedVersions());
      }
      case Action.Add add -> {
        json.put("f", "add");
        json.put("v", add.element());
      }
      case Action.Members _ -> json.put("f", "members");
      default -> throw new AssertionError(action);
    }
  }

  static Action read(JsonNode json) {
    String kind = EventJson.text(json, "f");
    return switch (kind) {
      case "read" ->
          new Action.Read(
              Level.valueOf(EventJson.text(json, "level").toUpperCase(Locale.ROOT)),
              json.has("bound_ns")
                  ? OptionalLong.of(EventJson.number(json, "bound_ns"))
                  : OptionalLong.empty());
      case "write" -> new Action.Write(EventJson.text(json, "v"), replacedVersions(json));
      case "write_if" -> new Action.WriteIf(version(json, "expected"), EventJson.text(json, "v"));
      case "delete" -> new Action.Delete(replacedVersions(json));
      case "add" -> new Action.Add(EventJson.text(json, "v"));
      case "members" -> new Action.Members();
      default -> throw new IllegalArgumentException("unknown f '" + kind + "'");
    };
  }

  static Optional<ObservedVersion> version(JsonNode json, String name) {
    return json.has(name)
        ? Optional.of(ObservedVersion.parse(EventJson.text(json, name)))
        : Optional.empty();
  }

  private static void replacedVersions(ObjectNode json, SortedSet<ObservedVersion> saw) {
    if (!saw.isEmpty()) {
      ArrayNode versions = json.putArray("saw");
      saw.forEach(version -> versions.add(version.toString()));
    }
  }

  private static SortedSet<ObservedVersion> replacedVersions(JsonNode json) {
    SortedSet<ObservedVersion> saw = new TreeSet<>();
    json.path("saw").forEach(version -> saw.add(ObservedVersion.parse(version.asText())));
    return saw;
  }
}
