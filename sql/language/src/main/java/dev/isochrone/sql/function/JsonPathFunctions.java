package dev.isochrone.sql.function;

import com.google.common.collect.Iterables;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.JsonPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The functions and operators that apply a {@code jsonpath}. An instance is one call.
 *
 * @param root the root of the path's tree, not of the document
 * @param isSilent whether errors about the document's items, such as a missing key, are suppressed
 */
record JsonPathFunctions(JsonPathSearch search, JsonPath.Node root, boolean isSilent) {
  static void define(Overloads o) {
    o.scalar("@?(jsonb, jsonpath) bool", call -> ofOperator(call).exists());
    o.scalar("@@(jsonb, jsonpath) bool", call -> ofOperator(call).match());
    for (String more : List.of("", ", jsonb", ", jsonb, bool")) {
      String parameters = "(jsonb, jsonpath" + more + ") ";
      o.scalar("jsonb_path_exists" + parameters + "bool", call -> of(call).exists());
      o.scalar("jsonb_path_match" + parameters + "bool", call -> of(call).match());
      o.generator("jsonb_path_query" + parameters + "jsonb", call -> of(call).query().iterator());
      o.scalar(
          "jsonb_path_query_array" + parameters + "jsonb",
          call -> JsonbFunctions.bounded(new Json.Array(of(call).query())));
      o.scalar(
          "jsonb_path_query_first" + parameters + "jsonb",
          call -> Iterables.getFirst(of(call).query(), null));
    }
  }

  /** An operator is always silent, and all its variables are null. */
  private static JsonPathFunctions ofOperator(FunctionCall call) {
    return of(call, name -> new Json.Null(), /* isSilent= */ true);
  }

  private static JsonPathFunctions of(FunctionCall call) {
    Json given = call.size() > 2 ? call.get(2) : new Json.Struct(Map.of());
    if (!(given instanceof Json.Struct variables)) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("\"vars\" argument is not an object");
    }
    return of(call, name -> variable(variables, name), call.size() == 4 && call.<Boolean>get(3));
  }

  private static JsonPathFunctions of(
      FunctionCall call, Function<String, Json> variables, boolean isSilent) {
    JsonPath path = call.get(1);
    return new JsonPathFunctions(
        new JsonPathSearch(path, call.get(0), variables, call.environment()),
        path.root(),
        isSilent);
  }

  private static Json variable(Json.Struct variables, String name) {
    Json value = variables.members().get(name);
    if (value == null) {
      throw SqlState.UNDEFINED_OBJECT.error("could not find jsonpath variable \"%s\"", name);
    }
    return value;
  }

  private @Nullable Boolean exists() {
    try {
      return search.exists(root);
    } catch (SqlException e) {
      raise(e);
      return null;
    }
  }

  private List<Json> query() {
    List<Json> found = new ArrayList<>();
    try {
      search.collect(root, found);
    } catch (SqlException e) {
      raise(e);
    }
    return found;
  }

  private @Nullable Boolean match() {
    List<Json> found = query();
    if (found.size() == 1 && found.get(0) instanceof Json.Bool bool) {
      return bool.value();
    } else if (!isSilent && !found.equals(List.of(new Json.Null()))) {
      throw SqlState.SINGLETON_SQL_JSON_ITEM_REQUIRED.error("single boolean result is expected");
    }
    return null;
  }

  /** Throws the error again, unless the call is silent and the error is one that silence hides. */
  private void raise(SqlException e) {
    if (!isSilent || !JsonPathSearch.isSuppressible(e)) {
      throw e;
    }
  }
}
