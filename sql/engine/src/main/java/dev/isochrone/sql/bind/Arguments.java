package dev.isochrone.sql.bind;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.schema.FunctionDefinition;
import dev.isochrone.sql.syntax.Expr;
import dev.isochrone.sql.syntax.ParameterMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Matches the arguments of a call with parameters, by position and by name. */
record Arguments(List<Expr> written) {
  /** The built-in functions whose parameters have names. */
  private static final Map<String, List<String>> BUILT_IN_NAMES =
      Map.of(
          "make_interval", List.of("years", "months", "weeks", "days", "hours", "mins", "secs"),
          "make_date", List.of("year", "month", "day"),
          "make_time", List.of("hour", "min", "sec"),
          "make_timestamp", List.of("year", "month", "mday", "hour", "min", "sec"),
          "make_timestamptz", List.of("year", "month", "mday", "hour", "min", "sec", "timezone"),
          "jsonb_set", List.of("jsonb_in", "path", "replacement", "create_if_missing"),
          "jsonb_insert", List.of("jsonb_in", "path", "replacement", "insert_after"));

  private static final List<String> PATH_NAMES = List.of("target", "path", "vars", "silent");

  Arguments {
    Set<String> names = new HashSet<>();
    for (Expr argument : written) {
      Optional<String> name = nameOf(argument);
      if (name.isEmpty() && !names.isEmpty()) {
        throw SqlState.SYNTAX_ERROR.error("positional argument cannot follow named argument");
      } else if (name.isPresent() && !names.add(name.get())) {
        throw SqlState.SYNTAX_ERROR.error("argument name \"%s\" used more than once", name.get());
      }
    }
  }

  private static Optional<String> nameOf(Expr argument) {
    return argument instanceof Expr.Argument marked ? marked.name() : Optional.empty();
  }

  List<Expr> values() {
    return Lists.transform(
        written, each -> each instanceof Expr.Argument marked ? marked.value() : each);
  }

  /** Whether no argument has a name ({@code name => value}) or the keyword {@code VARIADIC}. */
  boolean isPlain() {
    return !Iterables.any(written, Expr.Argument.class::isInstance);
  }

  /** Whether the call passes an array with the keyword {@code VARIADIC}. */
  private boolean hasArray() {
    return Iterables.any(
        written, each -> each instanceof Expr.Argument marked && marked.isVariadic());
  }

  /** Whether this is a variadic parameter whose elements are given as separate arguments. */
  boolean spreads(FunctionDefinition.Parameter parameter) {
    return parameter.mode() == ParameterMode.VARIADIC && !hasArray();
  }

  /**
   * For each argument, the position of its parameter. Empty if the function can't take the
   * arguments: one of them fits no parameter, or a parameter without a default gets none.
   *
   * <p>A variadic parameter that takes separate arguments can't be given by name. So the empty name
   * stands for it, which no argument has.
   */
  Optional<List<Integer>> positionsIn(FunctionDefinition function) {
    List<FunctionDefinition.Parameter> parameters = function.arguments();
    return positions(
            parameters.stream().map(each -> spreads(each) ? "" : each.name()).toList(),
            Iterables.any(parameters, this::spreads))
        .filter(given ->
            IntStream.range(0, parameters.size())
                .allMatch(i -> given.contains(i) || parameters.get(i).defaultText().isPresent()));
  }

  /**
   * For each argument, its position among parameters with these names. Empty if an argument fits no
   * parameter, or names one that already has an argument.
   *
   * @param spreadsLast whether the last parameter is variadic, and takes all remaining positional
   *     arguments
   */
  private Optional<List<Integer>> positions(List<String> names, boolean spreadsLast) {
    List<Integer> positions = new ArrayList<>();
    for (Expr argument : written) {
      Optional<String> name = nameOf(argument);
      int position =
          name.map(names::indexOf)
              .orElse(
                  spreadsLast ? Math.min(positions.size(), names.size() - 1) : positions.size());
      if (position < 0
          || position >= names.size()
          || (name.isPresent() && positions.contains(position))) {
        return Optional.empty();
      }
      positions.add(position);
    }
    return Optional.of(positions);
  }

  /**
   * Puts the arguments of a built-in function into the order of its parameters. A gap gets the
   * default: 0 in {@code make_interval}, and {@code '{}'} for the {@code vars} of a JSON path.
   */
  List<Expr> forBuiltIn(String function) {
    if (isPlain() || hasArray()) {
      return written;
    }
    boolean isOfPath = function.startsWith("jsonb_path_");
    Supplier<SqlException> missing =
        () ->
            SqlState.UNDEFINED_FUNCTION.error(
                "function %s with these named arguments does not exist", function);
    List<Integer> positions =
        positions(
                isOfPath ? PATH_NAMES : BUILT_IN_NAMES.getOrDefault(function, List.of()),
                /* spreadsLast= */ false)
            .orElseThrow(missing);
    int count = Collections.max(positions) + 1;
    // If `count` exceeds the number of arguments, the call has skipped a parameter. `make_interval`
    // may skip any. A JSON path function needs `target` and `path` (0 and 1), so it can only skip
    // `vars`.
    boolean hasDefaults =
        function.equals("make_interval") || (isOfPath && positions.containsAll(List.of(0, 1)));
    if (count > positions.size() && !hasDefaults) {
      throw missing.get();
    }
    Expr omitted =
        isOfPath
            ? new Expr.Literal(0, Expr.Literal.Kind.STRING, "{}")
            : new Expr.Literal(0, Expr.Literal.Kind.INTEGER, "0");
    return IntStream.range(0, count)
        .map(positions::indexOf)
        .mapToObj(i -> i < 0 ? omitted : values().get(i))
        .toList();
  }
}
