package dev.isochrone.sql.syntax;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the clauses that only tune PostgreSQL's files or its planner, such as {@code SET STORAGE}.
 * Each method returns empty if something else comes next.
 */
final class TuningParser {
  private static final Set<String> OF_COLUMN = Set.of("n_distinct", "n_distinct_inherited");

  /** Maps each keyword to PostgreSQL's one-letter code. An empty value resets the option. */
  private static final Map<String, String> STORAGES =
      Map.of("plain", "p", "external", "e", "extended", "x", "main", "m", "default", "");

  private static final Map<String, String> COMPRESSIONS =
      Map.of("pglz", "p", "lz4", "l", "default", "");

  private TuningParser() {}

  static Optional<Alteration> ofTable(Tokens in) {
    if (in.accept("cluster", "on")) {
      return Optional.of(new Alteration.Cluster(Optional.of(in.name())));
    } else if (in.accept("set", "without", "cluster")) {
      return Optional.of(new Alteration.Cluster(Optional.empty()));
    }
    return ofRelation(in);
  }

  static Optional<Alteration> ofIndex(Tokens in) {
    if (!in.accept("alter")) {
      return ofRelation(in);
    }
    in.accept("column");
    String name = Alteration.Tune.STATISTICS + in.integer();
    in.expect("set", "statistics");
    return Optional.of(new Alteration.Tune(Optional.empty(), List.of(target(in, name))));
  }

  static Optional<Alteration> ofColumn(Tokens in, String column) {
    Optional<List<Option>> options;
    if (in.accept("set", "statistics")) {
      options = Optional.of(List.of(target(in, Alteration.Tune.STATISTICS)));
    } else if (in.accept("set", "storage")) {
      options = Optional.of(List.of(choice(in, Alteration.Tune.STORAGE, STORAGES)));
    } else if (in.accept("set", "compression")) {
      options = Optional.of(List.of(choice(in, Alteration.Tune.COMPRESSION, COMPRESSIONS)));
    } else {
      options = options(in);
      for (Option option : options.orElse(List.of())) {
        if (!OF_COLUMN.contains(option.name())) {
          throw SqlState.INVALID_PARAMETER_VALUE
              .error("unrecognized parameter \"%s\"", option.name())
              .at(option.at());
        }
      }
    }
    return options.map(each -> new Alteration.Tune(Optional.of(column), each));
  }

  /** Statements about extended statistics, which are not even stored. */
  static Optional<Statement> ofStatistics(Tokens in) {
    boolean isComment = in.is("comment") && in.peek(2).is("statistics");
    if (!isComment
        && !(Set.of("create", "alter", "drop").contains(in.peek().key())
            && in.peek(1).is("statistics"))) {
      return Optional.empty();
    }
    String tag = isComment ? "COMMENT" : Ascii.toUpperCase(in.peek().key()) + " STATISTICS";
    while (!in.isAtEndOfStatement()) {
      in.next();
    }
    return Optional.of(
        new Control.Ignored(tag, "extended statistics have no effect, and are not stored"));
  }

  private static Optional<Alteration> ofRelation(Tokens in) {
    Optional<List<Option>> options =
        in.accept("set", "tablespace", "pg_default") ? Optional.of(List.of()) : options(in);
    for (Option option : options.orElse(List.of())) {
      if (!option.isForSpeed()) {
        throw SqlException.notSupported("this change of the option " + option.name())
            .at(option.at());
      }
    }
    return options.map(each -> new Alteration.Tune(Optional.empty(), each));
  }

  private static Optional<List<Option>> options(Tokens in) {
    boolean isReset = in.is("reset");
    if (!in.peek(1).is("(") || !(in.accept("reset") || in.accept("set"))) {
      return Optional.empty();
    }
    return Optional.of(
        in.listInParentheses(TableParser::option).stream()
            .map(option -> isReset ? new Option(option.at(), option.name(), "") : option)
            .toList());
  }

  /**
   * Reads the target of {@code SET STATISTICS}. {@code DEFAULT} and -1 reset it, and larger targets
   * than 10,000 are lowered to that.
   */
  private static Option target(Tokens in, String name) {
    int at = in.at();
    long target = in.accept("default") ? -1 : in.integer();
    if (target < -1) {
      throw SqlState.INVALID_PARAMETER_VALUE.error("the statistics target is too low");
    }
    return new Option(at, name, target < 0 ? "" : Long.toString(Math.min(target, 10_000)));
  }

  private static Option choice(Tokens in, String name, Map<String, String> codes) {
    in.require(codes.containsKey(in.peek().key()));
    return new Option(in.at(), name, requireNonNull(codes.get(in.next().key())));
  }
}
