package dev.isochrone.sql.syntax;

import com.google.common.collect.Lists;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Edits the text of a valid query. It collects changes, and {@code toString} applies them from the
 * last to the first, so all indexes refer to the original text.
 */
public final class QueryText {
  private record Change(int at, int end, String text) {}

  private final String text;
  private final List<Token> tokens;
  private final SortedSet<Change> changes =
      new TreeSet<>(Comparator.comparingInt(Change::at).thenComparingInt(Change::end).reversed());

  public QueryText(String text) {
    this.text = text;
    this.tokens = Lexer.split(text);
  }

  /**
   * Replaces the name, star or string that begins at this index of the text. A qualified name such
   * as {@code a.b.c} is replaced as a whole.
   */
  public void replace(int at, String other) {
    int last = Collections.binarySearch(Lists.transform(tokens, Token::at), at);
    while (tokens.get(last + 1).is(".")) {
      last += 2;
    }
    changes.add(new Change(at, tokens.get(last).end(), other));
  }

  /** Adds an alias to each item of a select list that has no alias and passes the test. */
  public void label(Predicate<Expr> test, String alias) {
    Tokens in = new Tokens(text);
    in.reportBareItems((item, end) -> {
      if (test.test(item)) {
        changes.add(new Change(end, end, " AS " + Names.quote(alias)));
      }
    });
    var _ = QueryParser.query(in);
  }

  @Override
  public String toString() {
    StringBuilder out = new StringBuilder(text);
    changes.forEach(change -> out.replace(change.at(), change.end(), change.text()));
    return out.toString();
  }
}
