package dev.isochrone.sql.syntax;

import com.google.common.base.Ascii;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Parses PostgreSQL 15's SQL by recursive descent. What is valid there but has no tree here fails
 * with {@code 0A000}, not as a syntax error.
 */
public final class Parser {
  /** Leaves room for the largest {@code bytea} in hex. */
  public static final int CHARACTERS_MAX = 40 << 20;

  public static final int PARAMETERS_MAX = 65_535;

  /** Bounds the memory of a tree. */
  static final int TOKENS_MAX = 1_000_000;

  /** Bounds the stack of every pass over a tree. */
  static final int DEPTH_MAX = 200;

  private Parser() {}

  /** The statements of a text, without empty ones. */
  public static List<Statement> parse(String text) {
    return split(new Tokens(text)).stream().map(Parsed::statement).toList();
  }

  /**
   * Like {@code parse}, but with each statement's text, shape and {@code AS OF} time. It refuses
   * names of other databases.
   */
  public static List<Parsed> split(String text, String database) {
    return split(new Tokens(text, database::equals));
  }

  static List<Parsed> split(Tokens in) {
    List<Parsed> statements = new ArrayList<>(1);
    while (!in.is(Kind.END)) {
      if (!in.accept(";")) {
        int first = in.position();
        int at = in.at();
        Statement statement = statement(in);
        in.require(in.isAtEndOfStatement());
        statements.add(
            new Parsed(statement, in.textFrom(at), in.shapeFrom(first), asOf(statement, in)));
      }
    }
    return statements;
  }

  private static Optional<String> asOf(Statement statement, Tokens in) {
    Optional<Token> time = in.takeAsOf();
    Statement inner =
        statement instanceof Statement.Explain explain ? explain.statement() : statement;
    if (time.isPresent() && !(inner instanceof Query || inner instanceof Control.CopyOut)) {
      throw SqlException.notSupported("AS OF SYSTEM TIME in a statement that is no query")
          .at(time.get().at());
    }
    return time.map(Token::text);
  }

  public static Expr expression(String text) {
    return whole(new Tokens(text), ExprParser::expression);
  }

  public static TypeName typeName(String text) {
    return whole(new Tokens(text), TypeParser::type);
  }

  /** Reads a name as {@code regclass} does: keywords need no quotes. */
  public static QualifiedName name(String text) {
    return name(text, any -> true);
  }

  /** Reads a name as {@code regclass} does, but refuses a database that fails the test. */
  public static QualifiedName name(String text, Predicate<String> isDatabase) {
    return whole(
        new Tokens(text, isDatabase), in -> in.qualifiedName(in.at(), in.dotted(in.label())));
  }

  private static <T> T whole(Tokens in, Function<Tokens, T> part) {
    T result = part.apply(in);
    in.require(in.is(Kind.END));
    return result;
  }

  private static Statement statement(Tokens in) {
    Optional<? extends Statement> special =
        TuningParser.ofStatistics(in).or(() -> AccessParser.statement(in));
    if (special.isPresent()) {
      return special.get();
    }
    return switch (in.peek().key()) {
      case "select", "insert", "update", "delete", "with", "values", "table", "merge", "(" ->
          queryOrWrite(in);
      case "explain" -> explain(in);
      case "create", "alter", "drop", "truncate", "comment", "refresh" ->
          DefinitionParser.definition(in);

      case "lock" -> ControlParser.lock(in);
      case "listen", "unlisten", "notify" -> ControlParser.ofChannel(in);
      case "reindex" -> DefinitionParser.reindex(in);
      case "call" -> FunctionParser.call(in);
      case "do" -> FunctionParser.block(in);
      case "checkpoint", "cluster", "import", "load", "security" ->
          throw in.notSupported(Ascii.toUpperCase(in.peek().text()));
      default -> ControlParser.control(in);
    };
  }

  /** {@code SELECT INTO} becomes {@code CREATE TABLE AS}. */
  private static Statement queryOrWrite(Tokens in) {
    List<QualifiedName> into = new ArrayList<>();
    Statement statement = in.allowingInto(WriteParser::queryOrWrite, into::add);
    return into.isEmpty()
        ? statement
        : new Definition.CreateTableAs(
            into.get(0),
            /* ifNotExists= */ false,
            List.of(),
            List.of(),
            Definition.OnCommit.PRESERVE_ROWS,
            (Query) statement,
            /* hasData= */ true);
  }

  private static Statement explain(Tokens in) {
    in.expect("explain");
    boolean isAnalyze = false;
    boolean isJson = false;
    if (in.is("(") && !QueryParser.isQuery(in, 1) && !in.peek(1).is("(")) {
      for (Option option : in.listInParentheses(ControlParser::option)) {
        switch (option.name()) {
          case "analyze", "analyse" -> isAnalyze = isTrue(option);
          case "verbose", "costs", "settings", "buffers", "wal", "timing", "summary" -> {}
          case "format" -> {
            isJson = option.value().equals("json");
            if (!isJson && !option.value().equals("text")) {
              throw SqlException.notSupported("EXPLAIN in formats other than text and JSON")
                  .at(option.at());
            }
          }
          default ->
              throw SqlState.SYNTAX_ERROR
                  .error("unrecognized EXPLAIN option \"%s\"", option.name())
                  .at(option.at());
        }
      }
    } else {
      isAnalyze = in.acceptAny("analyze", "analyse");
      in.accept("verbose");
    }
    if (in.is("execute") || in.is("declare") || in.is("create")) {
      throw in.notSupported("EXPLAIN " + Ascii.toUpperCase(in.peek().text()));
    }
    return new Statement.Explain(WriteParser.queryOrWrite(in), isAnalyze, isJson);
  }

  private static boolean isTrue(Option option) {
    return switch (Ascii.toLowerCase(option.value())) {
      case "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default ->
          throw SqlState.SYNTAX_ERROR
              .error("%s requires a Boolean value", option.name())
              .at(option.at());
    };
  }
}
