package dev.isochrone.sql.function;

import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Tells which built-in routines depend on the collation of their arguments. */
public final class CollationUses {
  private static final Set<String> ORDER = Set.of("<", "<=", ">", ">=", "min", "max");
  private static final Set<String> LETTERS =
      Set.of("lower", "upper", "initcap", "~~*", "!~~*", "~", "!~", "~*", "!~*");
  private static final Pattern SEARCH =
      Pattern.compile(
          "!?~.*|regexp_.*|strpos|position|replace|split_part|starts_with|\\^@|string_to_.*");

  private CollationUses() {}

  /**
   * Resolves a routine again with the database's default collation on its arguments, if the result
   * depends on a collation and the arguments have none. Otherwise it returns the given routine.
   */
  public static Routine withDefault(Routine routine, Supplier<Collation> byDefault) {
    String name = routine.name();
    List<Type> given = routine.parameters();
    List<Type> types = given;
    if (ORDER.contains(name) && (given.get(0).isCollatable() || !given.get(0).fields().isEmpty())) {
      types = given.stream().map(type -> type.sortedBy(byDefault.get())).toList();
    } else if (readsLetters(routine)
        && given.get(0).collation().isEmpty()
        && !byDefault.get().isAscii()) {
      types = given.stream().map(type -> type.withCollation(Optional.of(byDefault.get()))).toList();
    }
    if (types.equals(given)) {
      return routine;
    }
    return Character.isLetter(name.charAt(0))
        ? Routines.BUILT_IN.function(name, types)
        : Routines.BUILT_IN.operator(name, types);
  }

  /**
   * Whether the routine depends on which characters are letters, and on their cases. Of the forms
   * of {@code substring}, only those with a text as the second argument do: that text is a pattern.
   */
  private static boolean readsLetters(Routine routine) {
    String name = routine.name();
    return (LETTERS.contains(name)
            || name.startsWith("regexp_")
            || (name.equals("substring") && routine.parameters().get(1).isCollatable()))
        && routine.parameters().get(0).isCollatable();
  }

  /**
   * Throws if the routine searches within a text. Call it only for a nondeterministic collation,
   * which can compare only whole texts.
   */
  static void checkNoSearch(String routine, Collation collation) {
    if (SEARCH.matcher(routine).matches()) {
      collation.checkDetermined();
      throw SqlState.FEATURE_NOT_SUPPORTED.error(
          "nondeterministic collations are not supported for patterns and substring searches");
    }
  }
}
