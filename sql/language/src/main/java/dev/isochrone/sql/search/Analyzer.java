package dev.isochrone.sql.search;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.ibm.icu.lang.UCharacter;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.SearchConfigs;
import dev.isochrone.sql.type.TsQuery;
import dev.isochrone.sql.type.TsQuery.Lexeme;
import dev.isochrone.sql.type.TsQuery.Operator;
import dev.isochrone.sql.type.TsQueryParser;
import dev.isochrone.sql.type.TsVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns texts into {@code tsvector} and {@code tsquery} values under one text search configuration.
 * It splits a text into tokens, lowers them, drops stop words and stems the rest. The results are
 * <b>lexemes</b>: in {@code english}, "The Cats" gives only {@code cat}, at position 2. Not
 * thread-safe.
 */
public final class Analyzer {
  /**
   * An operand of a web search. Group 1 has the signs before it, where each minus negates. Group 2
   * is a quoted phrase, and group 3 a bare word.
   */
  private static final Pattern WEB_OPERAND =
      Pattern.compile("(?U)([-\\s!&|()<]*+)(?:\"([^\"]*+)\"?|(.[^\\s!&|()<:\"]*+))");

  private static final Pattern WEB_OR =
      Pattern.compile("(?U)[\\s!&|()<]*+[oO][rR](?=[^\\w-]\\s*+\\S)");

  private final Environment environment;
  private final UnaryOperator<String> stemmer;
  private final UnaryOperator<String> asciiStemmer;

  public Analyzer(long config, Environment environment) {
    String name = SearchConfigs.nameOf(config);
    this.environment = environment;
    this.stemmer = config == SearchConfigs.SIMPLE ? word -> word : new Language(name)::stem;
    // As in PostgreSQL, these languages have their own scripts, and treat ASCII words as English.
    this.asciiStemmer =
        (name.equals("russian") || name.equals("hindi")) ? new Language("english")::stem : stemmer;
  }

  /**
   * A token after analysis.
   *
   * @param lexeme empty for a stop word, and for a token that is not indexed, such as a space
   * @param position the number of indexed tokens up to and including this one
   */
  record Word(Tokenizer.Token token, String lexeme, int position) {}

  /** Gives each token of the text to {@code out}, and returns the position of the last word. */
  @CanIgnoreReturnValue
  int analyze(String text, Consumer<Word> out) {
    int[] position = {0};
    Tokenizer.split(
        text,
        environment,
        token ->
            out.accept(
                token.kind().isIndexed()
                    ? new Word(token, lexeme(token), ++position[0])
                    : new Word(token, "", position[0])));
    return position[0];
  }

  private String lexeme(Tokenizer.Token token) {
    boolean isAscii = CharMatcher.ascii().matchesAllOf(token.text());
    String lower =
        isAscii
            ? Ascii.toLowerCase(token.text())
            : token
                .text()
                .codePoints()
                .map(UCharacter::toLowerCase)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    return (token.kind() == Tokenizer.Kind.WORD || token.kind() == Tokenizer.Kind.COMPOUND)
        ? (isAscii ? asciiStemmer : stemmer).apply(lower)
        : lower;
  }

  /**
   * Computes {@code to_tsvector} for one text or several. It leaves a position free between two
   * texts, so that no phrase spans them.
   */
  public TsVector vector(List<String> texts) {
    TsVector.Builder vector = new TsVector.Builder(TsVector.OCCURRENCES_MAX - 1);
    int end = 0;
    for (String text : texts) {
      int start = end;
      int[] gap = {0};
      end +=
          analyze(
              text,
              word -> {
                if (!word.lexeme.isEmpty()) {
                  vector.add(word.lexeme, TsVector.occurrence(start + word.position, 0));
                  gap[0] = 1;
                }
              });
      end += gap[0];
    }
    return vector.build();
  }

  /** Computes {@code to_tsquery}. An operand with several words becomes a phrase. */
  public TsQuery query(String text) {
    return TsQueryParser.parse(
        text,
        operand -> join(operand.word(), Operator.PHRASE, operand.weights(), operand.isPrefix()));
  }

  /** Makes a query of all lexemes of a text, with the operator between them. */
  public TsQuery join(String text, Operator operator) {
    return join(text, operator, 0, /* isPrefix= */ false);
  }

  private TsQuery join(String text, Operator operator, int weights, boolean isPrefix) {
    List<Word> words = new ArrayList<>();
    analyze(
        text,
        word -> {
          if (!word.lexeme.isEmpty()) {
            words.add(word);
            TsQuery.checkSize(words.size());
          }
        });
    TsQuery query = new TsQuery.Empty();
    for (int i = 0; i < words.size(); i++) {
      int distance =
          (i > 0 && operator == Operator.PHRASE)
              ? words.get(i).position - words.get(i - 1).position
              : 0;
      query = query.join(operator, distance, new Lexeme(words.get(i).lexeme, weights, isPrefix));
    }
    return query;
  }

  /** {@code websearch_to_tsquery}, which has no syntax errors. */
  public TsQuery webQuery(String text) {
    Matcher operand = WEB_OPERAND.matcher(text);
    Matcher or = WEB_OR.matcher(text);
    TsQuery alternatives = new TsQuery.Empty();
    TsQuery current = new TsQuery.Empty();
    for (int at = 0; operand.region(at, text.length()).lookingAt(); ) {
      TsQuery next =
          join(Objects.requireNonNullElse(operand.group(2), operand.group(3)), Operator.PHRASE);
      for (int i = CharMatcher.is('-').countIn(operand.group(1)); i > 0; i--) {
        next = next.negate();
      }
      current = current.join(Operator.AND, 0, next);
      at = operand.end();
      if (or.region(at, text.length()).lookingAt()) {
        alternatives = alternatives.join(Operator.OR, 0, current);
        current = new TsQuery.Empty();
        at = or.end();
      }
    }
    return alternatives.join(Operator.OR, 0, current);
  }
}
