package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Casts;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The functions that make rows of JSON objects. The binder turns {@code json_to_record} with column
 * definitions into {@code json_populate_record}.
 */
final class JsonRecords {
  private JsonRecords() {}

  static void define(Overloads o) {
    for (String type : List.of("json", "jsonb")) {
      String rest = "(anyelement, " + type + ") anyelement nonstrict";
      o.scalar(
          type + "_populate_record" + rest,
          call -> call.orNull(1) == null ? call.orNull(0) : populate(call, call.get(1)));
      o.generator(
          type + "_populate_recordset" + rest,
          call ->
              call.orNull(1) == null
                  ? Collections.emptyIterator()
                  : JsonReaders.elements(call.get(1)).stream()
                      .map(each -> populate(call, each))
                      .iterator());
      o.scalar(
          type + "_to_record(" + type + ") record",
          call -> {
            throw unknownColumns();
          });
      o.generator(
          type + "_to_recordset(" + type + ") record",
          call -> {
            throw unknownColumns();
          });
    }
  }

  private static SqlException unknownColumns() {
    return SqlState.FEATURE_NOT_SUPPORTED
        .error("could not determine the row type of the result")
        .withHint("Call the function in FROM, with a column definition list.");
  }

  private static Object populate(FunctionCall call, Object json) {
    if (!call.type(0).isRow()) {
      throw SqlState.DATATYPE_MISMATCH.error("the first argument must be a row type");
    } else if (call.type(0).equals(Types.RECORD)) {
      throw unknownColumns();
    }
    return row(call.type(0), call.orNull(0), json, call.environment());
  }

  /**
   * Builds a row from a JSON object. A field that the object lacks keeps its value from the row
   * {@code before}, or is NULL without that row.
   */
  private static Object row(
      Type type, @Nullable Object before, Object json, Environment environment) {
    environment.checkCancelled();
    Map<String, Object> members = new HashMap<>();
    JsonReaders.members(json).forEach(member -> members.put(member.getKey(), member.getValue()));
    List<@Nullable Object> values = new ArrayList<>();
    for (Type.Field field : type.fields()) {
      Object old = before instanceof List<?> fields ? fields.get(values.size()) : null;
      Object member = members.get(field.name());
      values.add(member == null ? old : value(field.type(), old, member, environment));
    }
    return values;
  }

  private static @Nullable Object value(
      Type type, @Nullable Object before, Object json, Environment environment) {
    String kind = JsonReaders.typeOf(json);
    if (kind.equals("null")) {
      return null;
    } else if (type.is(Types.JSON) || type.is(Types.JSONB)) {
      return JsonBuilders.as(type, json instanceof Json tree ? tree.format() : (String) json);
    } else if (kind.equals("string") || !JsonBuilders.isContainer(type)) {
      return Casts.fitting(type)
          .apply(
              type.parse(Objects.requireNonNull(JsonReaders.asText(json)), environment),
              environment);
    } else if (type.isRow()) {
      return row(type, before, json, environment);
    } else if (!kind.equals("array")) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error("expected JSON array");
    }
    List<?> elements = JsonReaders.elements(json);
    if (!elements.isEmpty() && JsonReaders.typeOf(elements.get(0)).equals("array")) {
      throw SqlException.notSupported("arrays of several dimensions");
    }
    return SqlArray.of(
        elements.stream()
            .map(each -> value(type.element().orElseThrow(), null, each, environment))
            .toList());
  }
}
