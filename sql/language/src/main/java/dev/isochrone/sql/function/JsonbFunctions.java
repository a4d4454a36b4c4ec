package dev.isochrone.sql.function;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operators and functions that search and change {@code jsonb}. */
final class JsonbFunctions {
  /**
   * What happens at the end of a path. {@code REPLACE} changes only an existing value, and {@code
   * SET} also adds a missing one.
   */
  private enum Change {
    REPLACE,
    SET,
    INSERT_BEFORE,
    INSERT_AFTER,
    DELETE
  }

  private JsonbFunctions() {}

  static void define(Overloads o) {
    o.scalar(
        "@>(jsonb, jsonb) bool",
        call -> containsOutermost(call.get(0), call.get(1), call.environment()));
    o.scalar(
        "<@(jsonb, jsonb) bool",
        call -> containsOutermost(call.get(1), call.get(0), call.environment()));
    for (String name : List.of("?", "jsonb_exists")) {
      o.add(name + "(jsonb, text) bool", (Json json, String key) -> keys(json).contains(key));
    }
    for (String name : List.of("?|", "jsonb_exists_any")) {
      o.add(
          name + "(jsonb, text[]) bool",
          (Json json, SqlArray keys) -> texts(keys).stream().anyMatch(keys(json)::contains));
    }
    for (String name : List.of("?&", "jsonb_exists_all")) {
      o.add(
          name + "(jsonb, text[]) bool",
          (Json json, SqlArray keys) -> keys(json).containsAll(texts(keys)));
    }
    o.add("||(jsonb, jsonb) jsonb", JsonbFunctions::concatenate);
    o.add("-(jsonb, text) jsonb", (Json json, String key) -> without(json, Set.of(key)));
    o.add("-(jsonb, text[]) jsonb", (Json json, SqlArray keys) -> without(json, texts(keys)));
    o.add("-(jsonb, int4) jsonb", JsonbFunctions::withoutElement);
    o.add(
        "#-(jsonb, text[]) jsonb",
        (Json json, SqlArray path) -> edit(json, path, new Json.Null(), Change.DELETE));
    for (String parameters : List.of("(jsonb, text[], jsonb)", "(jsonb, text[], jsonb, bool)")) {
      o.scalar(
          "jsonb_set" + parameters + " jsonb",
          call ->
              edit(
                  call.get(0),
                  call.get(1),
                  call.get(2),
                  call.size() == 3 || call.<Boolean>get(3) ? Change.SET : Change.REPLACE));
      o.scalar(
          "jsonb_insert" + parameters + " jsonb",
          call ->
              edit(
                  call.get(0),
                  call.get(1),
                  call.get(2),
                  call.size() == 4 && call.<Boolean>get(3)
                      ? Change.INSERT_AFTER
                      : Change.INSERT_BEFORE));
    }
  }

  /**
   * Tests {@code @>}. Beyond the rules of {@code contains}, an outermost array contains a bare
   * scalar: {@code [1, 2]} contains {@code 1}, but {@code {"a": [1, 2]}} does not contain {@code
   * {"a": 1}}.
   */
  private static boolean containsOutermost(Json whole, Json part, Environment environment) {
    return part.isScalar() ? elements(whole).contains(part) : contains(whole, part, environment);
  }

  private static boolean contains(@Nullable Json whole, Json part, Environment environment) {
    environment.checkCancelled();
    if (whole instanceof Json.Struct a && part instanceof Json.Struct b) {
      return b.members().entrySet().stream()
          .allMatch(m -> contains(a.members().get(m.getKey()), m.getValue(), environment));
    } else if (whole instanceof Json.Array a && part instanceof Json.Array b) {
      for (Json wanted : b.elements()) {
        if (!Iterables.any(a.elements(), element -> contains(element, wanted, environment))) {
          return false;
        }
      }
      return true;
    }
    return part.equals(whole);
  }

  /** Returns the elements of an array. Any other value counts as an array of one element. */
  static List<Json> elements(Json json) {
    return json instanceof Json.Array array ? array.elements() : List.of(json);
  }

  /** The strings that {@code ?} finds: an object's keys, an array's strings, or a string itself. */
  private static Set<String> keys(Json json) {
    return json instanceof Json.Struct struct
        ? struct.members().keySet()
        : Streams.stream(Iterables.filter(elements(json), Json.Text.class))
            .map(Json.Text::value)
            .collect(Collectors.toSet());
  }

  private static Set<String> texts(SqlArray array) {
    return ImmutableSet.copyOf(Iterables.filter(array.elements(), String.class));
  }

  private static Json concatenate(Json left, Json right) {
    if (left instanceof Json.Struct a && right instanceof Json.Struct b) {
      Map<String, Json> members = new HashMap<>(a.members());
      members.putAll(b.members());
      return bounded(new Json.Struct(members));
    }
    return bounded(
        new Json.Array(Stream.concat(elements(left).stream(), elements(right).stream()).toList()));
  }

  /**
   * Returns the value if it is within the limits of JSON's length, depth and number of values, and
   * throws otherwise. Values share their parts, so repeated changes could build a value that is too
   * large to visit.
   */
  static Json bounded(Json json) {
    Json.validate(json.format());
    return json;
  }

  private static void checkContainer(Json json) {
    if (json.isScalar()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot change a part of a scalar");
    }
  }

  private static Json without(Json json, Set<String> keys) {
    checkContainer(json);
    return json instanceof Json.Struct struct
        ? new Json.Struct(Maps.filterKeys(struct.members(), key -> !keys.contains(key)))
        : new Json.Array(
            elements(json).stream()
                .filter(e -> !(e instanceof Json.Text text && keys.contains(text.value())))
                .toList());
  }

  private static Json withoutElement(Json json, Long index) {
    if (json instanceof Json.Struct) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot delete from object using integer index");
    }
    return edit(json, SqlArray.of(List.of(index.toString())), new Json.Null(), Change.DELETE);
  }

  private static Json edit(Json json, SqlArray path, Json value, Change change) {
    checkContainer(json);
    Edit edit = new Edit(path.elements(), value, change);
    boolean isEmpty =
        json instanceof Json.Struct struct ? struct.members().isEmpty() : elements(json).isEmpty();
    return path.size() == 0 || (isEmpty && !edit.canAdd()) ? json : bounded(edit.apply(json, 0));
  }

  /** A change at the end of a path. If an earlier step is missing, nothing changes. */
  private record Edit(List<@Nullable Object> path, Json value, Change change) {
    boolean canAdd() {
      return change != Change.REPLACE && change != Change.DELETE;
    }

    Json apply(Json json, int level) {
      if (!(path.get(level) instanceof String step)) {
        throw SqlState.NULL_VALUE_NOT_ALLOWED.error(
            "path element at position %s is null", level + 1);
      }
      if (json instanceof Json.Struct struct) {
        return inObject(new HashMap<>(struct.members()), step, level);
      }
      return json instanceof Json.Array array
          ? inArray(new ArrayList<>(array.elements()), step, level)
          : json;
    }

    private Json inObject(Map<String, Json> members, String key, int level) {
      if (level < path.size() - 1) {
        members.computeIfPresent(key, (_, member) -> apply(member, level + 1));
      } else if (change == Change.DELETE) {
        members.remove(key);
      } else if (change == Change.REPLACE) {
        members.replace(key, value);
      } else if (members.put(key, value) != null && change != Change.SET) {
        throw SqlState.INVALID_PARAMETER_VALUE
            .error("cannot replace existing key")
            .withHint("Try using the function jsonb_set to replace key value.");
      }
      return new Json.Struct(members);
    }

    private Json inArray(List<Json> elements, String step, int level) {
      Integer given = JsonReaders.index(step);
      if (given == null) {
        throw SqlState.INVALID_TEXT_REPRESENTATION.error(
            "path element at position %s is not an integer: \"%s\"", level + 1, step);
      }
      int index = given < 0 ? elements.size() + given : given;
      boolean isLast = level == path.size() - 1;
      if (index < 0 || index >= elements.size()) {
        if (isLast && canAdd()) {
          elements.add(index < 0 ? 0 : elements.size(), value);
        }
      } else if (!isLast) {
        elements.set(index, apply(elements.get(index), level + 1));
      } else {
        switch (change) {
          case REPLACE, SET -> elements.set(index, value);
          case INSERT_BEFORE -> elements.add(index, value);
          case INSERT_AFTER -> elements.add(index + 1, value);
          case DELETE -> elements.remove(index);
        }
      }
      return new Json.Array(elements);
    }
  }
}
