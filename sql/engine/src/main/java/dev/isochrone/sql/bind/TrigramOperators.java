package dev.isochrone.sql.bind;

import com.google.common.collect.Lists;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Binds the operators of pg_trgm as functions and comparisons, so the session's threshold is an
 * ordinary operand.
 */
final class TrigramOperators {
  /**
   * The similarity function behind an operator, and whether it takes the operands in reverse. The
   * setting for the threshold is named after the function, as in {@code
   * pg_trgm.similarity_threshold}.
   */
  private record Meaning(String function, boolean isSwapped) {}

  private static final Meaning WHOLE = new Meaning("pg_trgm.similarity", /* isSwapped= */ false);
  private static final Meaning WORD =
      new Meaning("pg_trgm.word_similarity", /* isSwapped= */ false);
  private static final Meaning STRICT =
      new Meaning("pg_trgm.strict_word_similarity", /* isSwapped= */ false);

  /** The operators with a percent sign test a threshold, and the others give a distance. */
  private static final Map<String, Meaning> MEANINGS =
      Map.of(
          "%",
          WHOLE,
          "<->",
          WHOLE,
          "<%",
          WORD,
          "<<->",
          WORD,
          "%>",
          swapped(WORD),
          "<->>",
          swapped(WORD),
          "<<%",
          STRICT,
          "<<<->",
          STRICT,
          "%>>",
          swapped(STRICT),
          "<->>>",
          swapped(STRICT));

  private TrigramOperators() {}

  private static Meaning swapped(Meaning meaning) {
    return new Meaning(meaning.function(), /* isSwapped= */ true);
  }

  static Optional<Scalar.Call> bind(
      Resolver resolver, Coercions coercions, String symbol, List<Scalar> operands) {
    Meaning meaning = MEANINGS.get(symbol);
    if (meaning == null
        || operands.size() != 2
        || !operands.stream()
            .map(Scalar::type)
            .allMatch(type -> type.category() == 'S' || type.is(Types.UNKNOWN))
        || resolver.context().schema().extension(Extension.PG_TRGM).isEmpty()) {
      return Optional.empty();
    }
    BiFunction<String, List<Scalar>, Scalar> call =
        (name, arguments) ->
            coercions.call(
                resolver.library().routines().function(name, Coercions.types(arguments)),
                arguments);
    Scalar similarity =
        call.apply(meaning.function(), meaning.isSwapped() ? Lists.reverse(operands) : operands);
    if (!symbol.contains("%")) {
      return Optional.of(
          coercions.operator("-", List.of(new Scalar.Constant(Types.FLOAT4, 1f), similarity)));
    }
    Scalar threshold =
        call.apply(
            "current_setting",
            List.of(new Scalar.Constant(Types.TEXT, meaning.function() + "_threshold")));
    return Optional.of(
        coercions.operator(">=", List.of(similarity, coercions.explicit(threshold, Types.FLOAT8))));
  }
}
