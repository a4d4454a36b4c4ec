package dev.isochrone.sql.function;

import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chooses among overloads, by the steps of sections 10.2 and 10.3 of PostgreSQL's manual. */
final class Resolution {
  private final List<Type> arguments;
  private List<Match> matches;

  private Resolution(List<Overload> overloads, List<Type> arguments) {
    this.arguments = arguments;
    this.matches =
        overloads.stream().flatMap(overload -> Match.of(overload, arguments).stream()).toList();
  }

  /** The best overloads. The call is valid if there is exactly one. */
  static List<Match> best(List<Overload> overloads, List<Type> arguments, boolean isOperator) {
    Resolution resolution = new Resolution(overloads, arguments);
    resolution.narrow(isOperator);
    return resolution.matches;
  }

  /** Reduces the matches step by step. No step removes all of them. */
  private void narrow(boolean isOperator) {
    List<Type> known =
        arguments.stream().filter(type -> !type.is(Types.UNKNOWN)).distinct().toList();
    if (isOperator && known.size() == 1) {
      // If one operand is an untyped literal, assume that it has the other operand's type.
      prefer(match -> positions().allMatch(i -> match.parameter(i).is(known.get(0))));
    }
    // Keep the overloads with the most exact types, and then those with the most preferred types.
    keepMost(Parameter::is);
    keepMost((parameter, type) ->
        parameter.is(type) || (parameter.isPreferred() && parameter.category() == type.category()));
    preferCategoriesForUnknowns();
    if (known.size() == 1) {
      // All typed arguments have the same type, so assume it for the untyped ones too.
      List<Type> assumed = Collections.nCopies(arguments.size(), known.get(0));
      prefer(match -> Match.of(match.overload(), assumed).isPresent());
    }
    prefer(match -> !match.overload().signature().isVariadic());
  }

  /** Keeps the overloads that pass a test for the most arguments. */
  private void keepMost(BiPredicate<Parameter, Type> test) {
    ToLongFunction<Match> score =
        match -> positions().filter(i -> test.test(match.parameter(i), arguments.get(i))).count();
    long best = matches.stream().mapToLong(score).max().orElse(0);
    prefer(match -> score.applyAsLong(match) == best);
  }

  /**
   * Chooses a type category for each argument of unknown type: string ({@code S}) if any overload
   * takes a string there, or else the one category that all overloads take. It keeps the overloads
   * with these categories, and with the category's preferred type if any has it. If an argument has
   * no such category, the step changes nothing.
   */
  private void preferCategoriesForUnknowns() {
    Predicate<Match> fits = match -> true;
    for (int i : positions().filter(at -> arguments.get(at).is(Types.UNKNOWN)).toArray()) {
      List<Parameter> taken = matches.stream().map(match -> match.parameter(i)).toList();
      Set<Character> categories =
          taken.stream().map(Parameter::category).collect(Collectors.toSet());
      if (!categories.contains('S') && categories.size() != 1) {
        return;
      }
      char category = categories.contains('S') ? 'S' : categories.iterator().next();
      boolean hasPreferred =
          taken.stream().anyMatch(type -> type.category() == category && type.isPreferred());
      fits =
          fits.and(match ->
              match.parameter(i).category() == category
                  && match.parameter(i).isPreferred() == hasPreferred);
    }
    prefer(fits);
  }

  /** Keeps the overloads that pass a test, unless none does. */
  private void prefer(Predicate<Match> test) {
    List<Match> kept = matches.stream().filter(test).toList();
    matches = kept.isEmpty() ? matches : kept;
  }

  private IntStream positions() {
    return IntStream.range(0, arguments.size());
  }
}
