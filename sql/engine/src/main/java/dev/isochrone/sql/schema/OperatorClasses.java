package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableSetMultimap;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Map;
import java.util.Optional;

/**
 * The operator classes of indexes, such as {@code text_pattern_ops}, which in PostgreSQL say how an
 * index treats a type. This class checks them, with PostgreSQL's errors. The <b>inverted</b>
 * methods here are GIN, GiST and SP-GiST.
 */
public final class OperatorClasses {
  private static final String SUFFIX = "_ops";
  private static final String TRIGRAMS = "_trgm_ops";

  /** The classes of the inverted methods that need no extension. */
  private static final ImmutableSetMultimap<IndexMethod, String> BUILT_IN =
      ImmutableSetMultimap.<IndexMethod, String>builder()
          .putAll(IndexMethod.GIN, "array_ops", "jsonb_ops", "tsvector_ops")
          .putAll(IndexMethod.GIST, "tsvector_ops", "inet_ops")
          .putAll(IndexMethod.SPGIST, "text_ops", "inet_ops")
          .build();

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

  /**
   * Checks a key of a GIN, GiST or SP-GiST index, and refuses it as PostgreSQL does if the method
   * has no such class for its type. Without a class, a plain type gets that of {@code btree_gin} or
   * {@code btree_gist}.
   *
   * @param name the class that the statement names, if any
   * @return the extension that has its class, if any
   */
  public static Optional<Extension> checkInverted(
      IndexMethod method, Type type, Optional<String> name) {
    // A type that Isochrone can't search with this method is accepted if the statement names no
    // class, or the type's default one.
    if (withoutEffect(method, type).filter(own -> name.orElse(own).equals(own)).isPresent()) {
      return Optional.empty();
    }
    String standard = defaultOf(type);
    String wanted =
        name.map(each ->
                each.equals("jsonb_path_ops") && method == IndexMethod.GIN ? "jsonb_ops" : each)
            .orElse(standard);
    boolean isOfTrigrams = wanted.equals(method + TRIGRAMS) && method != IndexMethod.SPGIST;
    // GiST has inet_ops, but not as the default, so it counts only if the statement names it.
    boolean isBuiltIn =
        BUILT_IN.containsEntry(method, wanted)
            && (name.isPresent() || method != IndexMethod.GIST || !wanted.equals("inet_ops"));
    // The four cases, in order:
    // 1. No class is named, the method has none for the type, and the type has plain keys. GIN and
    // GiST then use their B-tree extensions; SP-GiST has none.
    // 2. The method has no such class.
    // 3. The class is for another type. Trigrams need text, varchar or citext, and any other class
    // must be the type's default.
    // 4. The type is an array whose elements have no keys.
    if (name.isEmpty()
        && !isBuiltIn
        && method != IndexMethod.SPGIST
        && KeyValues.canIndex(type)
        && !KeyValues.isContainer(type)) {
      return Optional.of(method == IndexMethod.GIN ? Extension.BTREE_GIN : Extension.BTREE_GIST);
    } else if (!isBuiltIn && !isOfTrigrams) {
      throw undefined(method, type, name);
    } else if (isOfTrigrams
        ? !standard.equals("text_ops") && !type.is(Types.CITEXT)
        : !wanted.equals(standard)) {
      throw SqlState.DATATYPE_MISMATCH.error(
          "operator class \"%s\" does not accept data type %s", name.orElseThrow(), type);
    } else if (type.element().isPresent() && !KeyValues.isContainer(type)) {
      throw SqlException.notSupported("indexes on columns of type " + type);
    }
    return isOfTrigrams ? Optional.of(Extension.PG_TRGM) : Optional.empty();
  }

  /**
   * The default class of a type that PostgreSQL can search with this method, and Isochrone can't.
   * Such a key is accepted, but has no effect on queries.
   */
  public static Optional<String> withoutEffect(IndexMethod method, Type type) {
    boolean hasClass =
        switch (method) {
          case GIN -> type.is(Types.HSTORE);
          case GIST -> type.is(Types.HSTORE) || type.element().orElse(type).is(Types.LTREE);
          default -> false;
        };
    return hasClass ? Optional.of(method + "_" + type.name() + SUFFIX) : Optional.empty();
  }

  public static SqlException undefined(IndexMethod method, Type type, Optional<String> name) {
    return name.isPresent()
        ? SqlState.UNDEFINED_OBJECT.error(
            "operator class \"%s\" does not exist for access method \"%s\"", name.get(), method)
        : SqlState.UNDEFINED_OBJECT.error(
            "data type %s has no default operator class for access method \"%s\"", type, method);
  }

  public static boolean isOfTrigrams(Optional<String> name) {
    return name.orElse("").endsWith(TRIGRAMS);
  }

  /**
   * Whether an inverted index divides such a key into {@link IndexTokens}. Other keys have no
   * effect.
   */
  public static boolean hasTokens(Type type, Optional<String> name) {
    return isOfTrigrams(name) || BUILT_IN.containsEntry(IndexMethod.GIN, defaultOf(type));
  }

  /** Whether its method or one of its classes is too new for release 0.4.0. */
  static boolean needsMoreExtensions(IndexShape shape) {
    return shape.method() == IndexMethod.SPGIST
        || shape.keys().stream().anyMatch(key -> isOfTrigrams(key.operatorClass()));
  }

  private static boolean isDefault(String name) {
    return name.equals("array_ops")
        || name.equals("enum_ops")
        || (name.endsWith(SUFFIX)
            && Types.isBuiltIn(name.substring(0, name.length() - SUFFIX.length())));
  }
}
