package dev.isochrone.sql.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableList;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Computes {@code ts_headline}: chooses the parts of a text that fit a query best, and highlights
 * the query's words there. The steps follow PostgreSQL's:
 *
 * <ol>
 *   <li>Split the text into tokens. A token is <b>marked</b> if an operand of the query names it.
 *   <li>Find the <b>covers</b>: from each marked token, the shortest span that matches the query.
 *   <li>Show the best cover, grown or cut to between {@code MinWords} and {@code MaxWords} words.
 *       With {@code MaxFragments}, show several <b>fragments</b> of covers instead. If there is no
 *       cover, show the text's beginning.
 * </ol>
 *
 * <p>A span should not begin or end at a <b>poor end</b>: an unmarked token that is no word, is a
 * number, or is short. All indexes and bit sets in this class count tokens.
 */
public final class Headline {
  private static final int TOKENS_MAX = 250_000;

  /** The tokens from {@code first} to {@code last}, including both. */
  private record Span(int first, int last) {}

  private final HeadlineOptions options;
  private final Environment environment;
  private final List<Tokenizer.Token> tokens = new ArrayList<>();

  /** For each token, its position and the operands that it satisfies. */
  private final List<Hit> hits = new ArrayList<>();

  /** The tokens that count as words for the limits of length. */
  private final BitSet words = new BitSet();

  private final BitSet marked = new BitSet();
  private final BitSet shown = new BitSet();

  private Headline(HeadlineOptions options, Environment environment) {
    this.options = options;
    this.environment = environment;
  }

  /** Returns the pieces of the result. */
  public static List<String> of(
      Analyzer analyzer, String text, TsQuery query, String options, Environment environment) {
    Headline headline = new Headline(HeadlineOptions.parse(options, environment), environment);
    List<Lexeme> operands = query.lexemes();
    Map<String, List<Lexeme>> met = new HashMap<>();
    analyzer.analyze(
        text,
        word ->
            headline.add(
                word,
                met.computeIfAbsent(
                    word.lexeme(),
                    lexeme -> operands.stream().filter(each -> each.names(lexeme)).toList())));
    headline.choose(query);
    return headline.pieces();
  }

  private void add(Analyzer.Word word, List<Lexeme> operands) {
    if (tokens.size() == TOKENS_MAX) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
          "ts_headline takes at most %s words and spaces", TOKENS_MAX);
    }
    Tokenizer.Kind kind = word.token().kind();
    words.set(
        tokens.size(),
        !kind.hasParts() && kind != Tokenizer.Kind.TAG && kind != Tokenizer.Kind.BLANK);
    marked.set(tokens.size(), !operands.isEmpty());
    tokens.add(word.token());
    hits.add(new Hit(word.position(), 0, operands));
  }

  private void choose(TsQuery query) {
    if (options.fragmentsMax() > 0) {
      showFragments(covers(query));
    } else if (options.showsAll()) {
      shown.set(0, tokens.size());
    } else {
      showBest(covers(query));
    }
    if (shown.isEmpty()) {
      shown.set(0, forward(0, options.wordsMin(), tokens.size() - 1) + 1);
    }
  }

  /**
   * Finds the shortest match from each marked token on, unless it is far longer than the result.
   */
  private List<Span> covers(TsQuery query) {
    double tokensMax =
        Math.max(100, 10.0 * options.wordsMax()) * Math.max(1, options.fragmentsMax());
    return marked.stream()
        .mapToObj(first ->
            new Span(
                first,
                first
                    - 1
                    + Hit.countUntilMatch(
                        hits.subList(first, (int) Math.min(hits.size(), first + tokensMax)),
                        query,
                        environment)))
        .filter(span -> span.last >= span.first)
        .toList();
  }

  /**
   * Shows one cover. It prefers a cover that fits whole, then more marked tokens, then a good end.
   */
  private void showBest(List<Span> covers) {
    record Choice(Span span, boolean isWhole) {}
    covers.stream()
        .map(cover -> {
          Span span = fit(cover);
          return new Choice(span, span.last >= cover.last);
        })
        .reduce(
            BinaryOperator.maxBy(
                Comparator.comparing(Choice::isWhole)
                    .thenComparingInt(each -> count(marked, each.span.first, each.span.last))
                    .thenComparing(each -> !isPoorEnd(each.span.last))))
        .ifPresent(best -> shown.set(best.span.first, best.span.last + 1));
  }

  /**
   * Returns the span to show for a cover. A cover that reaches {@code MaxWords} is cut there, and
   * then shortened while it has a poor end. A shorter cover grows forward to {@code MinWords} and
   * on to a good end. If the text ends before {@code MinWords}, the span grows backward too.
   */
  private Span fit(Span cover) {
    int first = cover.first;
    int last = forward(first, options.wordsMax(), cover.last);
    if (count(words, first, last) >= options.wordsMax()) {
      int length = options.wordsMax();
      for (int at = Math.min(last + 1, cover.last);
          length > options.wordsMin() && isPoorEnd(at);
          at--) {
        length -= words.get(at) ? 1 : 0;
        last = at - 1;
      }
      return new Span(first, last);
    }
    last = Math.max(last, forward(first, options.wordsMin(), tokens.size() - 1));
    while (last < tokens.size() - 1 && shouldGrow(first, last, last)) {
      last++;
    }
    if (count(words, first, last) < options.wordsMin()) {
      first = backward(last, options.wordsMin());
      while (first > 0 && shouldGrow(first, last, first)) {
        first--;
      }
    }
    return new Span(first, last);
  }

  private boolean shouldGrow(int first, int last, int end) {
    return isPoorEnd(end) && count(words, first, last) < options.wordsMax();
  }

  /**
   * Cuts the covers into fragments of about {@code MaxWords} words at most, and shows the best that
   * don't overlap. It prefers many marked tokens, and then few words.
   */
  private void showFragments(List<Span> covers) {
    Set<Span> fragments = new LinkedHashSet<>();
    for (Span cover : covers) {
      for (int first = cover.first; first >= 0 && first <= cover.last; ) {
        int last =
            marked.previousSetBit(
                Math.min(cover.last, forward(first, options.wordsMax(), cover.last) + 1));
        fragments.add(new Span(first, last));
        first = marked.nextSetBit(last + 1);
      }
    }
    int room = options.fragmentsMax();
    for (Span span :
        ImmutableList.sortedCopyOf(
            Comparator.comparingInt((Span each) -> -count(marked, each.first, each.last))
                .thenComparingInt(each -> count(words, each.first, each.last)),
            fragments)) {
      if (room > 0 && count(shown, span.first, span.last) == 0) {
        showCentered(span);
        room--;
      }
    }
  }

  /**
   * Shows a fragment with words of context on both sides, up to {@code MaxWords} in all. The
   * context stops at tokens that are already shown, and loses its poor ends.
   */
  private void showCentered(Span span) {
    int before = (options.wordsMax() - count(words, span.first, span.last)) / 2;
    int first = span.first;
    while (first > 0 && !shown.get(first - 1) && count(words, first, span.first - 1) < before) {
      first--;
    }
    while (isPoorEnd(first)) {
      first++;
    }
    int next = shown.nextSetBit(span.last);
    int last =
        Math.max(
            span.last, forward(first, options.wordsMax(), (next < 0 ? tokens.size() : next) - 1));
    while (isPoorEnd(last)) {
      last--;
    }
    shown.set(first, last + 1);
  }

  /**
   * Counts {@code wanted} words from {@code first} on, and returns the last one's index, at most
   * {@code limit}.
   */
  private int forward(int first, int wanted, int limit) {
    environment.checkCancelled();
    int last = first - 1;
    for (int length = 0; length < wanted && last < limit; ) {
      length += words.get(++last) ? 1 : 0;
    }
    return last;
  }

  /**
   * Counts {@code wanted} words back from {@code last}, and returns the first one's index, at least
   * 0.
   */
  private int backward(int last, int wanted) {
    int first = last + 1;
    for (int length = 0; length < wanted && first > 0; ) {
      length += words.get(--first) ? 1 : 0;
    }
    return first;
  }

  private int count(BitSet set, int first, int last) {
    environment.checkCancelled();
    return set.get(first, last + 1).cardinality();
  }

  private boolean isPoorEnd(int at) {
    Tokenizer.Token token = tokens.get(at);
    return !marked.get(at)
        && (!words.get(at)
            || !token.kind().isIndexed()
            || token.kind() == Tokenizer.Kind.NUMBER
            || token.text().getBytes(UTF_8).length <= options.shortWord());
  }

  /**
   * Lists the texts of the shown tokens, with highlights, and a delimiter between fragments. A
   * hyphenated word or URL is left out, because its parts follow as tokens.
   */
  private List<String> pieces() {
    List<String> pieces = new ArrayList<>();
    for (int at : shown.stream().toArray()) {
      Tokenizer.Token token = tokens.get(at);
      if (at > 0 && !shown.get(at - 1) && shown.nextSetBit(0) < at) {
        pieces.add(options.delimiter());
      }
      if (token.kind() == Tokenizer.Kind.TAG && !options.showsAll()) {
        pieces.add(" ");
      } else if (!token.kind().hasParts()) {
        pieces.addAll(
            marked.get(at)
                ? List.of(options.start(), token.text(), options.stop())
                : List.of(token.text()));
      }
    }
    return pieces;
  }
}
