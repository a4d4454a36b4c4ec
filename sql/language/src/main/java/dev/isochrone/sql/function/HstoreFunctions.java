package dev.isochrone.sql.function;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Hstore;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The functions and operators of the extension hstore. */
final class HstoreFunctions {
  private HstoreFunctions() {}

  static void define(Overloads o) {
    defineTests(o);
    defineParts(o);
    defineBuilders(o);
    for (String name : List.of("-", "hstore.delete")) {
      o.add(
          name + "(hstore, text) hstore",
          (Hstore map, String key) -> filter(map, each -> !each.equals(key)));
      o.add(
          name + "(hstore, text[]) hstore",
          (Hstore map, SqlArray keys) -> filter(map, Predicate.not(keys(keys)::contains)));
      o.add(
          name + "(hstore, hstore) hstore",
          (Hstore map, Hstore other) ->
              filter(map, key -> !Objects.equals(map.pairs().get(key), other.pairs().get(key))));
    }
    o.add(
        "hstore.slice(hstore, text[]) hstore",
        (Hstore map, SqlArray keys) -> filter(map, keys(keys)::contains));
    o.add(
        "||(hstore, hstore) hstore",
        (Hstore left, Hstore right) -> {
          Map<String, Optional<String>> pairs = new HashMap<>(left.pairs());
          pairs.putAll(right.pairs());
          return new Hstore(pairs);
        });
    o.add("hstore.hstore_to_json(hstore) json", Hstore::json);
    o.add("hstore.hstore_to_jsonb(hstore) jsonb", (Hstore map) -> Json.parse(map.json()));
    for (String name : List.of("json_loose", "jsonb_loose", "matrix")) {
      o.lacking("hstore.hstore_to_" + name + "(hstore)");
    }
    o.lacking("hstore.populate_record(anyelement, hstore)");
    o.lacking("#=(anyelement, hstore)");
  }

  private static void defineTests(Overloads o) {
    for (String name : List.of("?", "hstore.exist")) {
      o.add(name + "(hstore, text) bool", (Hstore map, String key) -> map.pairs().containsKey(key));
    }
    o.add("hstore.defined(hstore, text) bool", (Hstore map, String key) -> get(map, key) != null);
    o.add(
        "?&(hstore, text[]) bool",
        (Hstore map, SqlArray keys) -> map.pairs().keySet().containsAll(keys(keys)));
    o.add(
        "?|(hstore, text[]) bool",
        (Hstore map, SqlArray keys) -> Iterables.any(keys(keys), map.pairs()::containsKey));
    o.add("@>(hstore, hstore) bool", HstoreFunctions::contains);
    o.add("<@(hstore, hstore) bool", (Hstore part, Hstore whole) -> contains(whole, part));
  }

  private static void defineParts(Overloads o) {
    o.add("->(hstore, text) text", HstoreFunctions::get);
    o.add(
        "->(hstore, text[]) text[]",
        (Hstore map, SqlArray keys) -> {
          List<@Nullable Object> values = new ArrayList<>();
          keys.elements().forEach(key -> values.add(key == null ? null : get(map, (String) key)));
          return new SqlArray(values, keys.lowerBound());
        });
    o.add(
        "hstore.akeys(hstore) text[]",
        (Hstore map) -> SqlArray.of(List.copyOf(map.pairs().keySet())));
    o.add("hstore.avals(hstore) text[]", (Hstore map) -> SqlArray.of(values(map)));
    o.generator(
        "hstore.skeys(hstore) text", call -> call.<Hstore>get(0).pairs().keySet().iterator());
    o.generator("hstore.svals(hstore) text", call -> values(call.get(0)).iterator());
    o.generator("hstore.each(hstore) (key text, value text)", call -> rows(call.get(0)).iterator());
    for (String name : List.of("%%", "hstore.hstore_to_array")) {
      o.add(
          name + "(hstore) text[]",
          (Hstore map) -> SqlArray.of(rows(map).stream().flatMap(List::stream).toList()));
    }
  }

  private static void defineBuilders(Overloads o) {
    o.scalar(
        "hstore.hstore(text, text) hstore nonstrict",
        call ->
            call.orNull(0) == null
                ? null
                : Hstore.of(Arrays.asList(call.orNull(0), call.orNull(1))));
    o.add("hstore.hstore(text[]) hstore", (SqlArray texts) -> Hstore.of(texts.elements()));
    o.scalar(
        "hstore.hstore(text[], text[]) hstore nonstrict",
        call ->
            call.orNull(0) instanceof SqlArray keys ? zip(keys, (SqlArray) call.orNull(1)) : null);
    o.scalar("hstore.hstore(record) hstore nonstrict", HstoreFunctions::ofRow);
  }

  private static Hstore zip(SqlArray keys, @Nullable SqlArray values) {
    if (values != null
        && (keys.size() != values.size() || keys.lowerBound() != values.lowerBound())) {
      throw SqlState.ARRAY_SUBSCRIPT_ERROR.error("arrays must have same bounds");
    }
    List<@Nullable Object> texts = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      texts.add(keys.elements().get(i));
      texts.add(values == null ? null : values.elements().get(i));
    }
    return Hstore.of(texts);
  }

  /**
   * Maps the names of a row's fields to the texts of their values. For a row that is NULL, all
   * values are NULL.
   */
  private static Hstore ofRow(FunctionCall call) {
    Map<String, Optional<String>> pairs = new HashMap<>();
    List<Type.Field> fields = call.type(0).fields();
    for (int i = 0; i < fields.size(); i++) {
      Type type = fields.get(i).type();
      Object value = call.orNull(0) instanceof List<?> row ? row.get(i) : null;
      pairs.putIfAbsent(
          fields.get(i).name(),
          Optional.ofNullable(value).map(each -> type.format(each, call.environment())));
    }
    return new Hstore(pairs);
  }

  private static @Nullable String get(Hstore map, String key) {
    return map.pairs().getOrDefault(key, Optional.empty()).orElse(null);
  }

  private static boolean contains(Hstore whole, Hstore part) {
    return whole.pairs().entrySet().containsAll(part.pairs().entrySet());
  }

  private static Hstore filter(Hstore map, Predicate<String> isKept) {
    return new Hstore(Maps.filterKeys(map.pairs(), isKept::test));
  }

  private static Set<String> keys(SqlArray array) {
    return ImmutableSet.copyOf(Iterables.filter(array.elements(), String.class));
  }

  private static List<List<@Nullable Object>> rows(Hstore map) {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    map.pairs().forEach((key, value) -> rows.add(Arrays.asList(key, value.orElse(null))));
    return rows;
  }

  private static List<@Nullable Object> values(Hstore map) {
    List<@Nullable Object> values = new ArrayList<>();
    map.pairs().values().forEach(value -> values.add(value.orElse(null)));
    return values;
  }
}
