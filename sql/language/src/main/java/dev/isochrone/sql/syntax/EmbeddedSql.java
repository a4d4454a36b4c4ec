package dev.isochrone.sql.syntax;

import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A statement of SQL in the body of a function. An expression of PL/pgSQL becomes a {@code SELECT}:
 * the condition {@code x > 0} is kept as {@code SELECT x > 0}. An instance equals only itself, even
 * if another has the same text, because its place in the function decides which variables it sees.
 */
public final class EmbeddedSql implements Pl.Source {
  /** The functions whose arguments can have a {@code FROM} that names no table. */
  private static final Set<String> WITH_FROM = Set.of("extract", "substring", "overlay", "trim");

  private final String text;
  private final boolean isComputed;
  private @Nullable Parsed parsed;

  /**
   * Parses a statement, and throws on a syntax error. An unsupported feature fails only if the
   * statement is run, when {@code parsed} parses the text again.
   */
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

  /** Parses the text that an {@code EXECUTE} has computed at run time. */
  public static List<EmbeddedSql> ofComputed(String text) {
    return Parser.split(new Tokens(text)).stream()
        .map(each -> new EmbeddedSql(each, /* isComputed= */ true))
        .toList();
  }

  /** Whether an {@code EXECUTE} has computed the text, so that this instance runs only once. */
  public boolean isComputed() {
    return isComputed;
  }

  public Parsed parsed() {
    return parsed != null ? parsed : Parser.split(new Tokens(text)).get(0);
  }

  /**
   * Tells from the tokens alone whether the statement may use tables. False only for a {@code
   * SELECT} whose {@code FROM} clauses have nothing but calls and subqueries.
   *
   * <p>For each open parenthesis, {@code clauses} holds the word before it, or {@code from} once a
   * {@code FROM} clause has begun there. An item of such a clause follows {@code FROM}, {@code
   * JOIN} or a comma. It is "derived" if it is a call or a subquery, and otherwise counts as a
   * table.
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
