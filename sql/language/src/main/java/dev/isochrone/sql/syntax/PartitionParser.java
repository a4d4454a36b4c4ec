package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.PartitionClause.Bound;
import dev.isochrone.sql.syntax.PartitionClause.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the clauses and actions of partitioned tables. */
final class PartitionParser {
  private PartitionParser() {}

  /** {@code PARTITION BY}, if that is next. */
  static Optional<PartitionClause> by(Tokens in) {
    int at = in.at();
    if (!in.accept("partition", "by")) {
      return Optional.empty();
    }
    String word = in.name();
    Strategy strategy =
        switch (word) {
          case "range" -> Strategy.RANGE;
          case "list" -> Strategy.LIST;
          case "hash" -> Strategy.HASH;
          default ->
              throw SqlState.INVALID_PARAMETER_VALUE.error(
                  "unrecognized partitioning strategy \"%s\"", word);
        };
    in.expect("(");
    if (!in.peek(1).is(")")) {
      throw in.notSupported("partitioning by anything but one plain column")
          .withHint("Name one column. For months, partition by the range of the time itself.");
    }
    String column = in.name();
    in.expect(")");
    return Optional.of(new PartitionClause.By(at, strategy, column));
  }

  /**
   * Reads what follows {@code PARTITION OF}. The new table gets its columns as if by {@code LIKE
   * parent}.
   *
   * @param implied the options that stand for earlier words of the statement, such as {@code
   *     UNLOGGED}
   */
  static Definition createOf(
      Tokens in, QualifiedName name, boolean ifNotExists, List<Option> implied) {
    QualifiedName parent = in.qualifiedName();
    List<Constraint> constraints = in.optionalList(PartitionParser::constraint);
    Bound bound = bound(in);
    if (in.is("partition")) {
      throw nested().at(in.at());
    }
    in.accept("using", "heap");
    List<Option> options = new ArrayList<>(TableParser.options(in));
    options.addAll(implied);
    var like =
        new Definition.Like(
            0,
            parent,
            Set.of(
                Definition.Like.Aspect.CONSTRAINTS,
                Definition.Like.Aspect.DEFAULTS,
                Definition.Like.Aspect.GENERATED,
                Definition.Like.Aspect.INDEXES));
    return new Definition.CreateTable(
        name,
        ifNotExists,
        List.of(),
        List.of(like),
        constraints,
        options,
        Definition.OnCommit.PRESERVE_ROWS,
        Optional.of(new PartitionClause.Of(parent, bound)));
  }

  private static SqlException nested() {
    return SqlException.notSupported("a partition with partitions of its own")
        .withHint("Use one level of partitions.");
  }

  private static Constraint constraint(Tokens in) {
    if (!TableParser.isConstraint(in)) {
      throw in.notSupported("an option of a column in PARTITION OF")
          .withHint("Create the partition, and then use ALTER TABLE.");
    }
    return TableParser.constraint(in).constraint();
  }

  static boolean isAction(Tokens in) {
    return in.is("attach", "partition") || in.is("detach", "partition");
  }

  /** {@code CONCURRENTLY} changes nothing: a detachment waits for its locks, and reads no row. */
  static Alteration action(Tokens in, Definition.Kind kind) {
    if (in.accept("attach", "partition")) {
      QualifiedName name = in.qualifiedName();
      return kind == Definition.Kind.INDEX
          ? new Alteration.AttachIndex(name)
          : new Alteration.Attach(name, bound(in));
    }
    in.require(kind == Definition.Kind.TABLE);
    in.expect("detach", "partition");
    QualifiedName name = in.qualifiedName();
    in.refuse("FINALIZE", "finalize");
    in.accept("concurrently");
    return new Alteration.Detach(name);
  }

  private static Bound bound(Tokens in) {
    int at = in.at();
    if (in.accept("default")) {
      return new Bound(at, Optional.empty(), List.of());
    }
    in.expect("for", "values");
    if (in.accept("in")) {
      return new Bound(
          at, Optional.of(Strategy.LIST), in.listInParentheses(ExprParser::expression));
    } else if (in.accept("with")) {
      in.expect("(", "modulus");
      Expr modulus = ExprParser.expression(in);
      in.expect(",", "remainder");
      Expr remainder = ExprParser.expression(in);
      in.expect(")");
      return new Bound(at, Optional.of(Strategy.HASH), List.of(modulus, remainder));
    }
    return new Bound(at, Optional.of(Strategy.RANGE), List.of(end(in, "from"), end(in, "to")));
  }

  private static Expr end(Tokens in, String word) {
    in.expect(word);
    List<Expr> values = in.listInParentheses(ExprParser::expression);
    if (values.size() > 1) {
      throw SqlState.INVALID_TABLE_DEFINITION.error(
          "FROM and TO must specify exactly one value per partitioning column");
    }
    return values.get(0);
  }
}
