package dev.isochrone.server.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The merged values of a configuration file and environment variables. Each value is kept as text
 * with its source position, so that later errors can name it. Keys are checked here against the
 * record's components, because Jackson reports an unknown key only after a missing one, which was
 * often misspelled.
 */
final class ConfigTree {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private final Path file;

  /** Source positions by path, such as {@code /join/zone}; the root's path is empty. */
  private final Map<String, String> positions = new HashMap<>();

  /** The names of the environment variables that have set values, by the paths of the values. */
  private final Map<String, String> variables = new HashMap<>();

  private Optional<JsonNode> root = Optional.empty();

  ConfigTree(Path file) {
    this.file = file;
    positions.put("", ConfigException.position(file, 1));
  }

  /** Reads the file with a parser that has not read any token yet. */
  void read(JsonParser parser, JavaType type) throws IOException {
    if (parser.nextToken() != null) {
      root = Optional.of(new TokenReader(parser).value(type, "", "this file"));
    }
  }

  /** Adds values, replacing those of the file. */
  void put(SortedMap<ConfigKey, String> overrides) {
    overrides.forEach(this::put);
  }

  private void put(ConfigKey key, String value) {
    String position = EnvironmentOverrides.position(key.variable());
    JsonNode group = root.filter(JsonNode::isObject).orElseGet(NODES::objectNode);
    root = Optional.of(group);
    String path = "";
    for (String step : key.path().subList(0, key.path().size() - 1)) {
      path = path + "/" + step;
      JsonNode next = group.path(step);
      if (!next.isObject()) {
        next = NODES.objectNode();
        ((ObjectNode) group).set(step, next);
        positions.put(path, position);
      }
      group = next;
    }
    String last = key.path().get(key.path().size() - 1);
    path = path + "/" + last;
    String replaced = path + "/";
    positions.keySet().removeIf(old -> old.startsWith(replaced));
    ((ObjectNode) group).set(last, key.isList() ? list(value) : TextNode.valueOf(value.strip()));
    positions.put(path, position);
    variables.put(path, key.variable());
  }

  private static ArrayNode list(String commas) {
    ArrayNode list = NODES.arrayNode();
    for (String element : commas.split(",", -1)) {
      if (!element.isBlank()) {
        list.add(element.strip());
      }
    }
    return list;
  }

  /** The merged values; empty if there are none. */
  Optional<JsonNode> root() {
    return root;
  }

  /** Adds the source position to an error that occurred while creating the record. */
  ConfigException toException(JsonMappingException exception, String reason) {
    String path =
        exception.getPath().stream()
            .map(
                step -> "/" + (step.getFieldName() == null ? step.getIndex() : step.getFieldName()))
            .collect(Collectors.joining());
    while (!positions.containsKey(path)) {
      path = path.substring(0, path.lastIndexOf('/'));
    }
    return ConfigException.at(String.valueOf(positions.get(path)), reason + variablesBelow(path));
  }

  /** Names the variables below the path, which may have caused an error of several keys. */
  private String variablesBelow(String path) {
    TreeSet<String> within = new TreeSet<>();
    variables.forEach((key, variable) -> {
      if (key.startsWith(path + "/")) {
        within.add(variable);
      }
    });
    return within.isEmpty()
        ? ""
        : " (also set by environment variables: " + String.join(", ", within) + ")";
  }

  /** Reads the tokens of the file into a tree. */
  private final class TokenReader {
    private final JsonParser parser;

    TokenReader(JsonParser parser) {
      this.parser = parser;
    }

    /** Reads one value. The parser is at its first token, and afterwards at its last. */
    JsonNode value(JavaType type, String path, String name) throws IOException {
      JsonToken token = parser.currentToken();
      if (token == JsonToken.VALUE_NULL) {
        return NullNode.instance;
      } else if (isGroup(type)) {
        require(token == JsonToken.START_OBJECT, name + " must contain keys" + keysOf(type));
        return group(type, path);
      } else if (type.isCollectionLikeType()) {
        require(token == JsonToken.START_ARRAY, name + " must be a list, such as [ONE, OTHER]");
        return list(type, path, name);
      }
      require(token.isScalarValue(), name + " must be a single value");
      return TextNode.valueOf(parser.getText());
    }

    private ObjectNode group(JavaType type, String path) throws IOException {
      ObjectNode group = NODES.objectNode();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String key = parser.currentName();
        JavaType childType = typeOf(key, type);
        String childPath = path + "/" + key;
        positions.put(childPath, position());
        var _ = parser.nextToken();
        group.set(key, value(childType, childPath, "'" + key + "'"));
      }
      return group;
    }

    private JavaType typeOf(String key, JavaType group) throws ConfigException {
      if (group.isMapLikeType()) {
        return group.getContentType();
      }
      SortedMap<String, JavaType> keys = ConfigKey.within(group.getRawClass());
      JavaType type = keys.get(key);
      if (type == null) {
        throw ConfigException.at(
            position(),
            "unknown key '" + key + "'; known keys: " + String.join(", ", keys.keySet()));
      }
      return type;
    }

    private ArrayNode list(JavaType type, String path, String name) throws IOException {
      ArrayNode list = NODES.arrayNode();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        String childPath = path + "/" + list.size();
        positions.put(childPath, position());
        list.add(value(type.getContentType(), childPath, "each of " + name));
      }
      return list;
    }

    private void require(boolean fits, String message) throws ConfigException {
      if (!fits) {
        throw ConfigException.at(position(), message);
      }
    }

    private String position() {
      return ConfigException.position(file, parser.currentTokenLocation().getLineNr());
    }
  }

  private static boolean isGroup(JavaType type) {
    return type.isMapLikeType()
        || (type.getRawClass().isRecord() && !YamlFile.isScalar(type.getRawClass()));
  }

  private static String keysOf(JavaType type) {
    List<String> keys =
        type.isMapLikeType()
            ? List.of()
            : List.copyOf(ConfigKey.within(type.getRawClass()).keySet());
    return keys.isEmpty() ? "" : ": " + String.join(", ", keys);
  }
}
