package dev.isochrone.sql.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.ibm.icu.lang.UCharacter;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.TsVector;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides a text into the tokens of PostgreSQL's default parser. At each position it tries the
 * regular expressions of {@code RULES} in order. A hyphenated word (a <b>compound</b>) or a URL is
 * followed by its parts: {@code e-mail} gives {@code e-mail}, {@code e}, {@code -} and {@code
 * mail}.
 *
 * <p>The patterns run on the <b>shape</b> of the text, a copy with the same length. In the shape,
 * ASCII is in lower case, and one character stands for each class beyond ASCII: {@code é} for
 * letters and digits, {@code ¨} for combining marks, a blank for spaces, and {@code ¤} for the
 * rest. The classes are ICU's, so that indexes don't depend on the JDK.
 */
final class Tokenizer {
  enum Kind {
    WORD,
    COMPOUND,
    WORD_WITH_DIGITS,
    COMPOUND_WITH_DIGITS,
    NUMBER,
    URL,
    /** A host, path or email address. */
    ADDRESS,
    /** An XML entity, or the protocol of a URL. */
    MARKUP,
    TAG,
    BLANK;

    boolean isIndexed() {
      return compareTo(MARKUP) < 0;
    }

    boolean hasParts() {
      return this == COMPOUND || this == COMPOUND_WITH_DIGITS || this == URL;
    }
  }

  record Token(Kind kind, String text) {}

  /**
   * A pattern for one kind of token.
   *
   * @param futile if the rule fails at a position, it is not tried again within the text that this
   *     pattern matches there. That keeps the time linear
   */
  private record Rule(Kind kind, Pattern pattern, Optional<Pattern> futile) {
    Rule(Kind kind, String regex) {
      this(kind, Pattern.compile(regex, Pattern.DOTALL), Optional.empty());
    }

    Rule skipping(String regex) {
      return new Rule(kind, pattern, Optional.of(Pattern.compile(regex, Pattern.DOTALL)));
    }
  }

  private static final char LETTER = 'é';
  private static final char MARK = '¨';
  private static final char OTHER = '¤';

  // Groups repeat possessively, because the matcher recurses otherwise.
  private static final String WORD = "(?:[a-zé]|\\d++[a-zé¨])[a-zé¨\\d]*+";
  private static final String WORD_WITH_DIGIT = "(?=[a-zé¨]*+\\d)" + WORD;
  private static final String FILLER = "[^a-zé\\d<+&/-]";
  private static final String EXPONENT = "e[+-]?\\d++";
  private static final String LABEL = "[a-z\\d]++";
  private static final String LEADING_LABELS = "(?:" + LABEL + "[._-](?=[a-z\\d]))*+";
  private static final String TOP_LABEL = "\\.[a-z]{2,}+(?!\\d)";
  private static final String HOST =
      "%s(?:(?:(?!%s)[._-]%1$s)*+%2$s)++(?::\\d++)?+".formatted(LABEL, TOP_LABEL);
  private static final String MAILBOX =
      "(?:%s|%s)@(?!\\d++%s)".formatted(LEADING_LABELS + LABEL, WORD_WITH_DIGIT, EXPONENT);
  private static final String FILE = "\\w[\\w-]*+(?:\\.\\w[\\w-]*+)*+";
  private static final String PARENT = "\\.\\.(?=[/\\s]|\\z)";
  private static final String STEP = "(?:/(?:[.~]/)*+(?:[.~]?%s|%s))".formatted(FILE, PARENT);
  private static final String ATTRIBUTES =
      "(?:[\\w\\s=#/:.&?%~-]|\"(?:\\\\.|[^\"])*+\"|'(?:\\\\.|[^'])*+')*+>";

  /** The first rule that matches decides. The first two rules only speed up the usual cases. */
  private static final List<Rule> RULES =
      List.of(
          new Rule(Kind.WORD, "[a-zé]++(?=[\\s,])"),
          new Rule(Kind.BLANK, "(?![.~])" + FILLER + "++"),
          new Rule(Kind.NUMBER, "\\d++" + EXPONENT),
          new Rule(Kind.ADDRESS, MAILBOX + "(?!" + MAILBOX + HOST + ")" + HOST)
              .skipping(LEADING_LABELS),
          new Rule(Kind.URL, HOST + "/[!-~&&[^\"<>\\\\^`{|}]]++").skipping(LEADING_LABELS),
          new Rule(Kind.ADDRESS, HOST).skipping(LEADING_LABELS),
          new Rule(
              Kind.ADDRESS,
              "(?:[a-z]++|%s)(?:\\.%s|%s)%3$s*+".formatted(WORD_WITH_DIGIT, FILE, STEP)),
          new Rule(Kind.ADDRESS, "(?:(?:\\d++|[.~])?%s|~%s|%s)%1$s*+".formatted(STEP, FILE, PARENT))
              .skipping("/(?:[.~]/)*+"),
          new Rule(Kind.MARKUP, "[a-z]++://|&(?:#x[\\da-f]++|#\\d++|[a-z:_][\\wé:.-]*+);"),
          new Rule(Kind.COMPOUND, WORD + "(?:-" + WORD + ")++"),
          new Rule(Kind.WORD, WORD),
          new Rule(Kind.BLANK, "[+-](?=\\d++\\.\\d++\\.\\d)"),
          new Rule(
              Kind.NUMBER, "\\d++(?:\\.\\d++){2,}+|[+-]?\\d++(?:\\.\\d++)?(?:" + EXPONENT + ")?"),
          new Rule(Kind.TAG, "<!--.*?-->").skipping("<!--.*"),
          new Rule(
              Kind.TAG,
              "<(?:(?:!d|\\?x)%s|(?:/?[a-z]|[:_])[\\wé:.-]*+(?:/?>|\\s%1$s))"
                  .formatted(ATTRIBUTES)),
          new Rule(Kind.BLANK, "." + FILLER + "*+"));

  private static final Pattern SCRIPT = Pattern.compile("</?(?:script|style)[\\s>]");
  private static final Pattern UNTIL_TAG = Pattern.compile("(?s).[^<]*+");
  private static final Pattern TRAILING_HYPHEN = Pattern.compile("-(?=[\\d¨])");
  private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');

  private final String text;
  private final String shape;
  private final Environment environment;
  private final Consumer<Token> out;
  private final Map<Pattern, Matcher> matchers = new HashMap<>();

  /** For each rule, the position before which it is not tried again. */
  private final int[] skippedUntil = new int[RULES.size()];

  private int at;

  /** Whether the position is within a script or style element of HTML, where only tags count. */
  private boolean isInScript;

  private Tokenizer(String text, Environment environment, Consumer<Token> out) {
    StringBuilder classes = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> {
          for (int i = Character.charCount(c); i > 0; i--) {
            classes.append(classOf(c));
          }
        });
    this.text = text;
    this.shape = classes.toString();
    this.environment = environment;
    this.out = out;
  }

  static void split(String text, Environment environment, Consumer<Token> out) {
    for (Tokenizer tokenizer = new Tokenizer(text, environment, out);
        tokenizer.at < text.length(); ) {

      tokenizer.next();
    }
  }

  private static char classOf(int c) {
    if (c <= Ascii.MAX) {
      return Ascii.toLowerCase((char) c);
    } else if (UCharacter.isUAlphabetic(c) || UCharacter.isDigit(c)) {
      return LETTER;
    }
    return switch (UCharacter.getType(c)) {
      case UCharacter.NON_SPACING_MARK,
          UCharacter.ENCLOSING_MARK,
          UCharacter.COMBINING_SPACING_MARK ->
          MARK;
      default -> UCharacter.isWhitespace(c) ? ' ' : OTHER;
    };
  }

  private void next() {
    if (shape.charAt(at) == '<' && matcher(SCRIPT).lookingAt()) {
      isInScript = shape.charAt(at + 1) != '/';
    }
    for (int i = 0; i < RULES.size(); i++) {
      Rule rule = RULES.get(i);
      if (at < skippedUntil[i] || (isInScript && rule.kind != Kind.TAG)) {
        continue;
      }
      if (take(rule.kind, rule.pattern)) {
        return;
      }
      skippedUntil[i] =
          rule.futile.map(this::matcher).filter(Matcher::lookingAt).map(Matcher::end).orElse(0);
    }
    take(Kind.BLANK, UNTIL_TAG);
  }

  private Matcher matcher(Pattern pattern) {
    return matchers
        .computeIfAbsent(pattern, any -> pattern.matcher(shape))
        .region(at, shape.length());
  }

  @CanIgnoreReturnValue
  private boolean take(Kind kind, Pattern pattern) {
    Matcher matcher = matcher(pattern);
    if (!matcher.lookingAt()) {
      return false;
    }
    String token = text.substring(at, matcher.end());
    at = matcher.end();
    emit(kind, token);
    if (kind == Kind.URL) {
      emit(Kind.ADDRESS, token.substring(0, token.indexOf('/')));
      emit(Kind.ADDRESS, token.substring(token.indexOf('/')));
    } else if (kind == Kind.COMPOUND) {
      for (Iterator<String> parts = Splitter.on('-').split(token).iterator(); parts.hasNext(); ) {
        emit(Kind.WORD, parts.next());
        if (parts.hasNext()) {
          emit(Kind.BLANK, "-");
        }
      }
      take(Kind.BLANK, TRAILING_HYPHEN);
    }
    return true;
  }

  /**
   * Passes a token on, unless it is too long for a lexeme. Words with digits get their own kind.
   */
  private void emit(Kind kind, String token) {
    environment.checkCancelled();
    Kind withDigits =
        kind == Kind.WORD
            ? Kind.WORD_WITH_DIGITS
            : kind == Kind.COMPOUND ? Kind.COMPOUND_WITH_DIGITS : kind;
    if (token.getBytes(UTF_8).length <= TsVector.LEXEME_BYTES_MAX) {
      out.accept(new Token(DIGIT.matchesAnyOf(token) ? withDigits : kind, token));
    }
  }
}
