package dev.isochrone.sql.function;

import static java.util.Objects.requireNonNull;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Replaces an element of an array or of {@code jsonb}, as {@code SET a[1] = 2} does. */
public final class ElementAssignment {
  private ElementAssignment() {}

  /**
   * Returns the routine that computes the changed container. Its arguments have the given types,
   * and are the container, the subscripts and the new element. A NULL container counts as empty.
   */
  public static Routine of(List<Type> types) {
    boolean isJson = types.get(0).is(Types.JSONB);
    Routine.Scalar body =
        (arguments, environment) -> {
          List<@Nullable Object> path = Arrays.asList(arguments).subList(1, arguments.length - 1);
          Object value = arguments[arguments.length - 1];
          if (path.contains(null)) {
            throw SqlState.NULL_VALUE_NOT_ALLOWED.error("subscript in assignment must not be null");
          }
          if (!isJson) {
            return inArray(
                arguments[0] instanceof SqlArray array ? array : SqlArray.EMPTY,
                (Long) requireNonNull(path.get(0)),
                value);
          }
          Json root = arguments[0] instanceof Json json ? json : empty(path.get(0) instanceof Long);
          return JsonbFunctions.bounded(
              inJson(
                  root,
                  path.stream().map(String::valueOf).toList(),
                  value instanceof Json json ? json : new Json.Null()));
        };
    return new Routine(
        "[]=", types, types.get(0), /* isStrict= */ false, /* isVolatile= */ false, body);
  }

  /** Sets an element. The array grows to reach the subscript, and any gap is filled with nulls. */
  private static SqlArray inArray(SqlArray array, long subscript, @Nullable Object value) {
    long first = array.size() == 0 ? subscript : array.lowerBound();
    long lower = Math.min(first, subscript);
    long size = Math.max(first + array.size(), subscript + 1) - lower;
    Texts.checkCount(size);
    if (subscript == Integer.MAX_VALUE) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("array subscript is too large");
    }
    @Nullable Object[] elements = new Object[(int) size];
    System.arraycopy(array.elements().toArray(), 0, elements, (int) (first - lower), array.size());
    elements[(int) (subscript - lower)] = value;
    return new SqlArray(Arrays.asList(elements), (int) lower);
  }

  /**
   * Returns {@code old} with the value set at the path. Unlike {@code jsonb_set}, it creates the
   * missing containers of the path, and fills a gap in an array with nulls.
   *
   * @param old null if this part is missing. It then becomes an array if the next step is an
   *     integer, and otherwise an object
   */
  private static Json inJson(@Nullable Json old, List<String> path, Json value) {
    if (path.isEmpty()) {
      return value;
    }
    List<String> rest = path.subList(1, path.size());
    Integer given = JsonReaders.index(path.get(0));
    Json json = old != null ? old : empty(given != null);
    if (json instanceof Json.Struct struct) {
      Map<String, Json> members = new HashMap<>(struct.members());
      members.compute(path.get(0), (key, member) -> inJson(member, rest, value));
      return new Json.Struct(members);
    } else if (json.isScalar()) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("cannot change a part of a scalar");
    } else if (given == null) {
      throw SqlState.INVALID_TEXT_REPRESENTATION.error(
          "path element is not an integer: \"%s\"", path.get(0));
    }
    List<Json> elements = new ArrayList<>(((Json.Array) json).elements());
    int index = given < 0 ? elements.size() + given : given;
    if (index < 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("path element is out of range: %s", given);
    } else if (index < elements.size()) {
      elements.set(index, inJson(elements.get(index), rest, value));
    } else {
      // Each further step of the path can add a gap too, so the check multiplies by their number.
      Texts.checkCount((index + 1L) * path.size());
      elements.addAll(Collections.nCopies(index - elements.size(), new Json.Null()));
      elements.add(inJson(null, rest, value));
    }
    return new Json.Array(elements);
  }

  private static Json empty(boolean isArray) {
    return isArray ? new Json.Array(List.of()) : new Json.Struct(Map.of());
  }
}
