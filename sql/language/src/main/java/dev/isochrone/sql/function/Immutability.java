package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Tells which built-in routines and casts give the same result in every session and at any time.
 */
public final class Immutability {
  /** In PostgreSQL, these depend on settings or on the catalog. */
  private static final Pattern STABLE =
      Pattern.compile(
          "to_(char|date|number)|concat(_ws)?|format|array_to_string|.*to_jsonb?|jsonb?_build_.*|jsonb?_.*_record|convert_.*|make_timestamptz|enum_.*|pg_.*");

  /** The functions of a {@code timestamptz} that ignore the session's time zone. */
  private static final Set<String> FREE_OF_ZONE = Set.of("timezone", "isfinite", "date_bin");

  private Immutability() {}

  public static boolean isImmutable(Routine routine) {
    String name = routine.name();
    List<Type> types = routine.parameters();
    if (routine.isVolatile() || STABLE.matcher(name).matches()) {
      return false;
    } else if (types.isEmpty()) {
      // Of the functions without arguments, only pi and the constants of uuid-ossp are immutable.
      return name.equals("pi") || name.startsWith("uuid-ossp.");
    } else if (types.size() == 1 && name.equals(routine.result().name())) {
      // A function that is named like its result type, as in date(x), is a cast.
      return isImmutable(types.get(0), routine.result());
    } else if (name.startsWith("quote_")
        || (name.equals("||") && routine.result().is(Types.TEXT))) {
      // These routines cast their arguments to text.
      return types.stream().allMatch(type -> isImmutable(type, Types.TEXT));
    } else if (types.stream().anyMatch(Types.TIMESTAMPTZ::is)) {
      // Most routines of a timestamptz use the session's time zone. An operator does not if all its
      // operands are timestamptz.
      return Character.isLetter(name.charAt(0))
          ? FREE_OF_ZONE.contains(name)
          : types.stream().allMatch(Types.TIMESTAMPTZ::is);
    }
    // With one argument, age uses the current date. With two, to_timestamp uses the session's zone.
    return switch (name) {
      case "age" -> types.size() == 2;
      case "to_timestamp" -> types.size() == 1;
      default -> !name.startsWith("current_") && !name.startsWith("localtime");
    };
  }

  /** Whether the cast between two types is immutable. */
  public static boolean isImmutable(Type from, Type to) {
    if (from.is(to)) {
      return true;
    } else if (from.element().isPresent() && to.element().isPresent()) {
      return isImmutable(from.element().get(), to.element().get());
    } else if (from.category() == 'S' || to.category() == 'S') {
      // Category S is the strings: the cast prints or parses a value.
      return hasFixedText(from) && hasFixedText(to);
    }
    return !from.is(Types.TIMESTAMPTZ) && !to.is(Types.TIMESTAMPTZ);
  }

  /**
   * Whether the type's text form is the same in every session. False for arrays, dates and times,
   * enums, records and intervals, which the letters name by their {@code typcategory}.
   */
  private static boolean hasFixedText(Type type) {
    return "ACDEPT".indexOf(type.category()) < 0;
  }
}
