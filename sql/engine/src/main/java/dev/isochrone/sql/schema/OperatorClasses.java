package dev.isochrone.sql.schema;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operator classes of indexes. */
public final class OperatorClasses {
  private static final String SUFFIX = "_ops";

  /** The classes that are no default, each with the default of the types that it accepts. */
  private static final Map<String, String> ALTERNATIVES =
      Map.of(
          "varchar_ops",
          "text_ops",
          "text_pattern_ops",
          "text_ops",
          "varchar_pattern_ops",
          "text_ops",
          "bpchar_pattern_ops",
          "bpchar_ops");

  private OperatorClasses() {}

  /** Whether a class sorts by code points, whatever the collation. */
  public static boolean isForPatterns(Optional<String> name) {
    return name.orElse("").endsWith("_pattern_ops");
  }

  public static String defaultOf(Type type) {
    return switch (type.category()) {
      case 'A' -> "array_ops";
      case 'I' -> "inet_ops";
      case 'E' -> "enum_ops";
      default -> (type.is(Types.VARCHAR) ? "text" : type.name()) + SUFFIX;
    };
  }

  /** Refuses a class that does not exist, or is for another type. */
  public static void check(String name, Type type) {
    String standard = ALTERNATIVES.getOrDefault(name, name);
    if (!standard.equals(defaultOf(type))) {
      throw isDefault(standard)
          ? SqlState.DATATYPE_MISMATCH.error(
              "operator class \"%s\" does not accept data type %s", name, type)
          : SqlState.UNDEFINED_OBJECT.error(
              "operator class \"%s\" does not exist for access method \"btree\"", name);
    }
  }

  /** Refuses a key that an inverted index can't divide into tokens. */
  public static void checkInverted(IndexMethod method, Type type, Optional<String> name) {
    String standard = defaultOf(type);
    Set<String> known =
        method == IndexMethod.GIN
            ? Set.of("array_ops", "jsonb_ops", "tsvector_ops")
            : Set.of("tsvector_ops");
    String wanted =
        name.map(each -> each.equals("jsonb_path_ops") ? "jsonb_ops" : each).orElse(standard);
    if (!known.contains(wanted)) {
      throw name.isPresent()
          ? SqlState.UNDEFINED_OBJECT.error(
              "operator class \"%s\" does not exist for access method \"%s\"", name.get(), method)
          : SqlState.UNDEFINED_OBJECT.error(
              "data type %s has no default operator class for access method \"%s\"", type, method);
    } else if (!wanted.equals(standard)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "operator class \"%s\" does not accept data type %s", name.orElseThrow(), type);
    } else if (type.element().isPresent() && !KeyValues.isContainer(type)) {
      throw SqlException.notSupported("indexes on columns of type " + type);
    }
  }

  private static boolean isDefault(String name) {
    return name.equals("array_ops")
        || name.equals("enum_ops")
        || (name.endsWith(SUFFIX)
            && Types.isBuiltIn(name.substring(0, name.length() - SUFFIX.length())));
  }
}
