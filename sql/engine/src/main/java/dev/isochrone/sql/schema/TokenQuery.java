package dev.isochrone.sql.schema;

import com.google.common.collect.Range;
import com.google.common.collect.Sets;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A search in an inverted index, which finds rows by the <b>tokens</b> of a value, such as the
 * words of a text. A row must have at least one token of each clause, so {@code (a OR b) AND c} has
 * the clauses {@code [a, b]} and {@code [c]}. The search only finds candidates, and may admit rows
 * that the SQL condition then rejects. So any clause can be left out, and those beyond {@code
 * CLAUSES_MAX} are.
 */
public record TokenQuery(List<Set<Term>> clauses) {
  public static final TokenQuery ALL = new TokenQuery(List.of());
  public static final TokenQuery NONE = anyOf(Stream.empty());

  /** Each clause costs a request. */
  private static final int CLAUSES_MAX = 8;

  /** A token, or all tokens that begin with it. */
  public record Term(Bytes token, boolean isPrefix) {
    /**
     * The tokens that the term matches, as a half-open range. For a prefix, the end is the prefix
     * followed by 0xFF, a byte that UTF-8 never has. For a single token, it is the token followed
     * by 0, which is the next possible value.
     */
    public Range<Bytes> range() {
      return Range.closedOpen(token, new ByteWriter().raw(token).u8(isPrefix ? 0xFF : 0).toBytes());
    }
  }

  static TokenQuery anyOf(Stream<Bytes> tokens) {
    return new TokenQuery(
        List.of(
            tokens
                .map(token -> new Term(token, /* isPrefix= */ false))
                .collect(Collectors.toSet())));
  }

  static TokenQuery allOf(Stream<Bytes> tokens) {
    return of(tokens.map(token -> Set.of(new Term(token, /* isPrefix= */ false))));
  }

  private static TokenQuery of(Stream<Set<Term>> clauses) {
    return new TokenQuery(clauses.distinct().limit(CLAUSES_MAX).toList());
  }

  public TokenQuery and(TokenQuery other) {
    return of(Stream.concat(clauses.stream(), other.clauses.stream()));
  }

  TokenQuery or(TokenQuery other) {
    return of(
        clauses.stream()
            .flatMap(left ->
                other.clauses.stream().map(right -> Sets.union(left, right).immutableCopy())));
  }

  public boolean matches(NavigableSet<Bytes> tokens) {
    return clauses.stream()
        .allMatch(clause ->
            clause.stream().anyMatch(term -> !Sets.subSet(tokens, term.range()).isEmpty()));
  }
}
