package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement in the body of a function. An expression becomes a {@code SELECT}. It equals only
 * itself, because its place decides which variables it sees.
 */
public final class EmbeddedSql implements Pl.Source {
  /** Their arguments have a {@code FROM} without a table. */
  private static final Set<String> WITH_FROM = Set.of("extract", "substring", "overlay", "trim");

  private final String text;
  private final boolean isComputed;
  private @Nullable Parsed parsed;

  /** Fails on a syntax error. What we don't support fails only if it is run. */
  EmbeddedSql(String text) {
    this.text = text;
    this.isComputed = false;
    try {
      parsed = parsed();
    } catch (SqlException e) {
      if (e.state() != SqlState.FEATURE_NOT_SUPPORTED) {
        throw e;
      }
    }
  }

  EmbeddedSql(Parsed parsed, boolean isComputed) {
    this.isComputed = isComputed;
    this.text = parsed.text();
    this.parsed = parsed;
  }

  /** The statements of an {@code EXECUTE}. */
  public static List<EmbeddedSql> ofComputed(String text) {
    return Parser.split(new Tokens(text)).stream()
        .map(each -> new EmbeddedSql(each, /* isComputed= */ true))
        .toList();
  }

  /** Whether it runs only once. */
  public boolean isComputed() {
    return isComputed;
  }

  public Parsed parsed() {
    return parsed != null ? parsed : Parser.split(new Tokens(text)).get(0);
  }

  /**
   * False only for a {@code SELECT} whose {@code FROM} clauses have nothing but calls and
   * subqueries.
   */
  boolean mayUseTables() {
    List<Token> tokens = Lexer.split(text);
    Deque<String> clauses = new ArrayDeque<>(List.of("")); // one for each open parenthesis
    for (int i = 1; i + 2 < tokens.size() && !clauses.isEmpty(); i++) {
      String key = tokens.get(i).key();
      boolean isFrom =
          key.equals("from")
              && !tokens.get(i - 1).is("distinct")
              && !WITH_FROM.contains(clauses.element());
      boolean isItem =
          isFrom || key.equals("join") || (key.equals(",") && clauses.element().equals("from"));
      Token next = tokens.get(i + 1);
      boolean isDerived =
          next.is("(")
              ? tokens.get(i + 2).is("select")
              : (next.isTypeOrFunctionName() && tokens.get(i + 2).is("("));
      if (key.equals("table") || key.equals("into") || (isItem && !isDerived)) {
        return true;
      } else if (isFrom) {
        clauses.pop();
        clauses.push(key);
      } else if (key.equals("(")) {
        clauses.push(tokens.get(i - 1).is("from") ? "" : tokens.get(i - 1).key());
      } else if (key.equals(")")) {
        clauses.pop();
      }
    }
    return !tokens.get(0).is("select");
  }
}
