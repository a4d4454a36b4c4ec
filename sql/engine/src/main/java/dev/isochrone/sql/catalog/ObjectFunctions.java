package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableList;
import com.google.common.math.LongMath;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.TypeName;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.math.RoundingMode;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions that find and describe objects by their names and OIDs. */
final class ObjectFunctions {
  /** Functions that always return null, because Isochrone has no such objects. */
  private static final ImmutableList<String> UNKNOWN =
      ImmutableList.of(
          "pg_get_function_sqlbody(oid) text",
          "pg_statistics_obj_is_visible(oid) bool",
          "pg_tablespace_location(oid) text",
          "pg_get_ruledef(oid) text",
          "pg_get_ruledef(oid, bool) text",
          "pg_get_statisticsobjdef_columns(oid) text",
          "shobj_description(oid, name) text");

  private static final ImmutableList<String> SIZE_UNITS =
      ImmutableList.of("bytes", "kB", "MB", "GB", "TB", "PB");

  /** The bits of {@code UPDATE}, {@code INSERT} and {@code DELETE}. */
  private static final long ALL_WRITES = 28;

  private ObjectFunctions() {}

  static void define(Overloads functions) {
    UNKNOWN.forEach(signature -> functions.scalar(signature, call -> null));

    functions.add("pg_relation_is_publishable(regclass) bool", (Long oid) -> false);
    functions.scalar(
        "pg_relation_is_updatable(regclass, bool) int4",
        call ->
            Visible.of(call)
                    .relation(call.integer(0), Table.class)
                    .filter(table -> table.materialization().isEmpty())
                    .isPresent()
                ? ALL_WRITES
                : 0L);
    for (String kind :
        List.of(
            "collation",
            "conversion",
            "opclass",
            "operator",
            "opfamily",
            "ts_config",
            "ts_dict",
            "ts_parser",
            "ts_template")) {
      functions.add("pg_" + kind + "_is_visible(oid) bool", (Long oid) -> true);
    }
    functions.generator(
        "pg_available_extensions() (name name, default_version text, comment text)",
        call ->
            Stream.of(Extension.values())
                .map(each -> List.of(each.sqlName(), each.version(), each.comment()))
                .iterator());
    functions.add("pg_size_pretty(int8) text", ObjectFunctions::prettySize);
    functions.scalar("format_type(oid, int4) text nonstrict", ObjectFunctions::formatType);
    functions.scalar("pg_get_serial_sequence(text, text) text", ObjectFunctions::serialSequence);
    functions.generator("_pg_expandarray(int2vector) (x int2, n int4)", ObjectFunctions::expand);
    functions.generator("_pg_expandarray(oidvector) (x oid, n int4)", ObjectFunctions::expand);
    for (String type : List.of("int2", "int4", "oid", "text")) {
      functions.generator(
          "_pg_expandarray(%s[]) (x %s, n int4)".formatted(type, type), ObjectFunctions::expand);
    }
    // For subscripts of the type name, which count from 0.
    functions.add(
        "isochrone_name_char(name, int4) char",
        (String name, Long at) ->
            (at >= 0 && at < name.length())
                ? name.substring(at.intValue(), at.intValue() + 1)
                : "");
    functions.generator(
        "pg_options_to_table(text[]) (option_name text, option_value text)",
        call ->
            call.<SqlArray>get(0).elements().stream()
                .map(
                    option -> Arrays.asList(Arrays.copyOf(String.valueOf(option).split("=", 2), 2)))
                .iterator());
    functions.scalar(
        "oidvectortypes(oidvector) text",
        call ->
            call.<SqlArray>get(0).elements().stream()
                .map(oid ->
                    names(call).nameOf(Types.REGTYPE.oid(), (Long) Objects.requireNonNull(oid)))
                .collect(Collectors.joining(", ")));
    defineLookups(functions);
    defineComments(functions);
  }

  private static void defineLookups(Overloads functions) {
    functions.scalar(
        "to_regclass(text) regclass",
        call -> names(call).relation(names(call).name(call.text(0))).orElse(null));
    functions.scalar(
        "to_regnamespace(text) regnamespace",
        call -> names(call).namespace(call.text(0)).orElse(null));
    functions.scalar("to_regtype(text) regtype", ObjectFunctions::findType);
    functions.scalar(
        "pg_table_is_visible(oid) bool",
        call ->
            Visible.of(call)
                .entry(call.integer(0))
                .map(entry -> names(call).isOnPath(entry.schema(), entry.name()))
                .orElse(null));
    functions.scalar(
        "pg_type_is_visible(oid) bool",
        call -> Visible.of(call).type(call.integer(0)).map(names(call)::isOnPath).orElse(null));
  }

  private static void defineComments(Overloads functions) {
    functions.scalar(
        "obj_description(oid) text",
        call -> Comments.find(Visible.of(call), Optional.empty(), call.integer(0), 0));
    functions.scalar(
        "obj_description(oid, name) text",
        call -> Comments.find(Visible.of(call), Optional.of(call.text(1)), call.integer(0), 0));
    functions.scalar(
        "col_description(oid, int4) text",
        call ->
            Comments.find(
                Visible.of(call), Optional.of("pg_class"), call.integer(0), call.integer(1)));
  }

  private static ObjectNames names(FunctionCall call) {
    return new ObjectNames(Visible.of(call));
  }

  /** Drivers probe for types with this function, so a type that we lack is just absent. */
  private static @Nullable Long findType(FunctionCall call) {
    TypeName name = ObjectNames.typeName(call.text(0));
    try {
      return names(call).type(name).map(type -> (long) type.catalogOid()).orElse(null);
    } catch (SqlException lacking) {
      return null;
    }
  }

  private static @Nullable String formatType(FunctionCall call) {
    if (call.orNull(0) == null) {
      return null;
    }
    Type type = Visible.of(call).type(call.integer(0)).orElse(null);
    if (type == null) {
      return call.integer(0) == 0 ? "-" : "???";
    }
    String printed =
        call.orNull(1) == null || type.isUserDefined()
            ? type.toString()
            : Types.withModifier(type, (int) call.integer(1)).displayName();
    return names(call).typeName(type, printed);
  }

  private static @Nullable String serialSequence(FunctionCall call) {
    Visible visible = Visible.of(call);
    long oid = names(call).oidOf(Types.REGCLASS.oid(), call.text(0));
    Table table = visible.relation(oid, Table.class).orElse(null);
    if (table == null) {
      return null;
    }
    SqlColumn column =
        table
            .column(call.text(1))
            .orElseThrow(() ->
                SqlState.UNDEFINED_COLUMN.error(
                    "column \"%s\" of relation \"%s\" does not exist", call.text(1), table.name()));
    return visible
        .sequence(table, column)
        .map(sequence -> ObjectNames.qualified(sequence.schema(), sequence.name()))
        .orElse(null);
  }

  private static Iterator<List<@Nullable Object>> expand(FunctionCall call) {
    List<@Nullable Object> elements = call.<SqlArray>get(0).elements();
    return IntStream.range(0, elements.size())
        .mapToObj(i -> Arrays.<@Nullable Object>asList(elements.get(i), i + 1L))
        .iterator();
  }

  /** Uses the smallest unit in which the rounded size is below 10,240. */
  private static String prettySize(Long bytes) {
    int unit = 0;
    long size = bytes;
    while (unit + 1 < SIZE_UNITS.size() && (size >= 10_240 || size <= -10_240)) {
      unit++;
      size = LongMath.divide(bytes, 1L << (10 * unit), RoundingMode.HALF_UP);
    }
    return size + " " + SIZE_UNITS.get(unit);
  }
}
