package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Translates PostgreSQL's regular expressions for the library RE2, which matches in linear time. It
 * is a recursive descent parser that writes RE2's syntax as it reads.
 *
 * <p>RE2 and PostgreSQL always agree on whether a text matches, but can differ in which part
 * matches. PostgreSQL takes the longest match, or the shortest if the first quantifier is lazy, and
 * gives each group in turn the longest part. RE2 can take the longest match too, but fills groups
 * as Perl does. So the translator notes whether the bounds of a match, and those of the groups, are
 * certainly the same ("exact"). {@link Regex} refuses to return bounds that are not.
 *
 * <p>The options are PostgreSQL's letters: {@code i} and {@code c} turn ignoring of case on and
 * off, {@code x} and {@code t} turn ignoring of white space on and off, {@code q} makes the pattern
 * a literal, and {@code n}, {@code m}, {@code p}, {@code w} and {@code s} say how newlines match.
 */
final class RegexTranslator {
  /** Bounds RE2's program, in which repetitions are expanded, and with it RE2's recursion. */
  private static final int SIZE_MAX = 4_000;

  private static final int DEPTH_MAX = 50;
  private static final int REPETITIONS_MAX = 255;

  private static final Pattern OPTIONS = Pattern.compile("\\(\\?([a-zA-Z]+)\\)");
  private static final Pattern SPACE = Pattern.compile("\\s++|#.*+");
  private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?(<?[=!]|#)|\\[\\[:[<>]:]]");
  private static final Pattern QUANTIFIER =
      Pattern.compile("(?:[*+?]|\\{(\\d{1,9})(?:,(\\d{0,9}))?})(\\?)?");

  /** A quantifier where an atom must stand. */
  private static final Pattern MISPLACED = Pattern.compile("[*+?]|\\{\\d");

  private static final Pattern ANCHOR = Pattern.compile("[$^]|\\\\[AZyYmM]");

  /** An atom that certainly matches a word character: no quantifier after it makes it optional. */
  private static final Pattern WORD_NEXT = Pattern.compile("(?:[\\w\\p{L}]|\\\\[wd])(?![*?{\\s])");

  private static final Pattern SHORTHAND = Pattern.compile("\\\\([dswDSW])");
  private static final Pattern NAMED_CLASS = Pattern.compile("\\[:(\\w*):]");
  private static final Pattern COLLATING = Pattern.compile("\\[[.=]");
  private static final Pattern RANGE = Pattern.compile("-(?!])");
  private static final Pattern HEX =
      Pattern.compile("u\\p{XDigit}{4}|U\\p{XDigit}{8}|x\\p{XDigit}{1,8}(?!\\p{XDigit})");
  private static final Pattern LITERALS = Pattern.compile("[\\w |]*");

  private static final ImmutableMap<String, String> SHORTHANDS =
      ImmutableMap.of("d", "digit", "s", "space", "w", "word");
  private static final ImmutableSet<String> CLASSES =
      ImmutableSet.of(
          "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
          "space", "upper", "word", "xdigit");

  private static final Pattern BOUNDARY = Pattern.compile("\\\\[yYmM]");

  /** Bounds the expanded classes of Unicode, of which the largest have 15,000 characters. */
  private static final int TRANSLATION_LENGTH_MAX = 1 << 20;

  private final String source;

  /** Whether classes, cases and word boundaries follow Unicode. Otherwise they know only ASCII. */
  private final boolean isUnicode;

  /**
   * Whether the translation is for a {@link FramedText}. RE2's word boundaries know only ASCII
   * letters, so a pattern with boundaries in Unicode runs on a view of the text that wraps each
   * character in ASCII markers. Each atom of the pattern must then be wrapped likewise.
   */
  private boolean isFramed;

  private final StringBuilder out = new StringBuilder();
  private int position;
  private String options;
  private int groups;
  private boolean hasLazy;

  /** The index in the source after the last piece that certainly matches a word character. */
  private int wordEnd = -1;

  /** Whether there is a greedy quantifier, a quantified group or an alternative. */
  private boolean hasGreedy;

  private boolean areGroupsExact = true;

  private RegexTranslator(String source, String options, boolean isUnicode) {
    this.isUnicode = isUnicode;
    this.source = source;
    this.options = options;
  }

  /** The flags are those of {@code regexp_match}. */
  static Regex translate(String source, String flags, boolean isUnicode) {
    int unknown = CharMatcher.noneOf("bceimnpqstwx").indexIn(flags);
    if (unknown >= 0) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "invalid regular expression option: \"%s\"", flags.charAt(unknown));
    }
    return new RegexTranslator(source, flags, isUnicode).regex();
  }

  private Regex regex() {
    checkSize(source.length() + options.length());
    // The prefix ***= makes the rest a literal. The prefix ***: selects the default syntax.
    if (!options.contains("q") && accept("***=")) {
      options += "q";
    } else if (!options.contains("q")) {
      position += source.startsWith("***:") ? 4 : 0;
      accept(OPTIONS).ifPresent(embedded -> options += embedded.group(1));
    }
    if (!CharMatcher.anyOf("bceimnpqstwx").matchesAllOf(options)) {
      throw invalid("invalid embedded option");
    } else if (CharMatcher.anyOf("be").matchesAnyOf(options)) {
      throw unsupported("the options b and e");
    } else if (options.contains("q")) {
      source
          .substring(position)
          .codePoints()
          .forEach(c -> out.append('[').append(range(c, c)).append(']'));
    } else {
      isFramed = isUnicode && BOUNDARY.matcher(source).find();
      alternatives(0);
      if (position < source.length()) {
        throw invalid("parentheses () not balanced");
      }
    }
    Optional<String> inexactPart =
        Optional.of("lazy quantifiers together with greedy ones, quantified groups or alternatives")
            .filter(any -> hasLazy && hasGreedy);
    return new Regex(out.toString(), hasLazy, inexactPart, areGroupsExact, isFramed);
  }

  /**
   * Translates alternatives, up to a closing parenthesis or the end. Like the other methods that
   * translate a part, it returns the size of the part's program.
   *
   * @param depth how many groups enclose the alternatives
   */
  @CanIgnoreReturnValue
  private int alternatives(int depth) {
    int size = 1;
    int start = position;
    boolean hasAlternatives = false;
    for (skipSpace(); position < source.length() && source.charAt(position) != ')'; skipSpace()) {
      if (accept("|")) {
        out.append('|');
        hasAlternatives = true;
        hasGreedy = true;
        size++;
      } else {
        size += piece(depth);
      }
      checkSize(size);
    }
    if (hasAlternatives && depth > 0) {
      areGroupsExact &= depth == 1 && areDistinctWords(source.substring(start, position));
    }
    return size;
  }

  /** Whether the alternatives are words of which at most one can match at any position. */
  private static boolean areDistinctWords(String alternatives) {
    String[] words = Ascii.toLowerCase(alternatives).replace(" ", "").split("\\|", -1);
    Arrays.sort(words);
    return LITERALS.matcher(alternatives).matches()
        && IntStream.range(1, words.length).noneMatch(i -> words[i].startsWith(words[i - 1]));
  }

  /** Translates an anchor, or an atom (a group or one character) with its quantifier. */
  private int piece(int depth) {
    if (accept(LOOKAROUND).isPresent()) {
      throw unsupported("lookahead, lookbehind and comments");
    } else if (accept(MISPLACED).isPresent()) {
      throw invalid("quantifier operand invalid");
    } else if (anchor()) {
      return 1;
    }
    int start = position;
    int groupsBefore = groups;
    boolean isGroup = accept("(");
    int size = isGroup ? group(depth + 1) : characters();
    String atom = source.substring(start, position);
    skipSpace();
    Optional<MatchResult> quantifier = accept(QUANTIFIER);
    if (isGroup && (quantifier.isPresent() || atom.contains("|"))) {
      // A group with a quantifier or alternatives keeps the groups exact only if it is outermost,
      // captures, and occurs at most once. PostgreSQL matches a group that captures nothing in one
      // piece with its neighbors.
      boolean isAtMostOnce = quantifier.map(q -> q.group().equals("?")).orElse(true);
      areGroupsExact &= depth == 0 && groups > groupsBefore && isAtMostOnce;
      hasGreedy = true;
    }
    if (WORD_NEXT.matcher(atom).matches()
        && quantifier.stream().allMatch(q -> q.group().equals("+"))) {
      wordEnd = position;
    }
    return size * quantifier.map(this::quantifier).orElse(1) + 1;
  }

  private int group(int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("regular expression is too complex");
    }
    boolean isCapturing = !accept("?:");
    groups += isCapturing ? 1 : 0;
    out.append(isCapturing ? "(" : "(?:");
    int size = alternatives(depth);
    if (!accept(")")) {
      throw invalid("parentheses () not balanced");
    }
    out.append(')');
    return size;
  }

  /** Translates a quantifier, and returns how often RE2 copies the atom for it. */
  private int quantifier(MatchResult quantifier) {
    hasLazy |= quantifier.group(3) != null;
    hasGreedy |= quantifier.group(3) == null;
    if (quantifier.group(1) == null) {
      out.append(quantifier.group());
      return 1;
    }
    int min = Integer.parseInt(quantifier.group(1));
    String bound = quantifier.group(2);
    int max = bound == null || bound.isEmpty() ? min : Integer.parseInt(bound);
    if (min > max || max > REPETITIONS_MAX) {
      throw invalid("invalid repetition count(s)");
    }
    out.append('{').append(min).append(',').append("".equals(bound) ? "" : max).append('}');
    out.append(Strings.nullToEmpty(quantifier.group(3)));
    return Math.max(1, max);
  }

  /**
   * Translates an anchor if one comes next, and tells whether it did.
   *
   * <p>RE2 has no anchors for the start of a word ({@code \m}) and its end ({@code \M}). A plain
   * word boundary means the same if a word character certainly follows the start or precedes the
   * end. Other uses are refused.
   */
  private boolean anchor() {

    Optional<String> anchor = accept(ANCHOR).map(MatchResult::group);
    if (anchor.isEmpty()) {
      return false;
    }
    boolean isBeforeWord = WORD_NEXT.matcher(source).region(position, source.length()).lookingAt();

    out.append(
        switch (anchor.get()) {
          case "^", "$" -> isSet("nmw", "sp") ? "(?m:" + anchor.get() + ")" : anchor.get();
          case "\\A" -> "\\A";
          case "\\Z" -> "\\z";
          case "\\y" -> "\\b";
          case "\\Y" -> "\\B";
          default -> {
            if (!(anchor.get().equals("\\m") ? isBeforeWord : wordEnd == position - 2)) {
              throw unsupported("\\m and \\M that are not next to a letter or digit");
            }
            yield "\\b";
          }
        });
    return true;
  }

  /** Translates an atom that matches one character. */
  private int characters() {
    int start = out.length();
    String newline = isSet("nmp", "sw") ? "\\n" : "";
    if (accept(".")) {
      out.append(newline.isEmpty() ? "(?s:.)" : ".");
    } else if (accept("[")) {
      out.append(accept("^") ? "[^" + newline : "[");
      do {
        out.append(bracketItem());
      } while (!accept("]"));
      out.append(']');
    } else {
      out.append('[').append(shorthand().orElseGet(this::single)).append(']');
    }
    if (isFramed) {
      out.replace(start, out.length(), FramedText.frame(out.substring(start)));
    }
    return 1;
  }

  private String single() {
    int c = character();
    return range(c, c);
  }

  private String bracketItem() {
    if (accept(COLLATING).isPresent()) {
      throw unsupported("collating elements and equivalence classes");
    }
    Optional<String> set =
        accept(NAMED_CLASS).map(name -> namedClass(name.group(1))).or(this::shorthand);
    int from = set.isPresent() ? 0 : character();
    if (accept(RANGE).isEmpty()) {
      return set.orElseGet(() -> range(from, from));
    }
    int to = character();
    if (set.isPresent() || to < from || accept(RANGE).isPresent()) {
      throw invalid("invalid character range");
    }
    return range(from, to);
  }

  private String namedClass(String name) {
    if (!CLASSES.contains(name)) {
      throw invalid("invalid character class");
    }
    boolean isOneCase = name.equals("lower") || name.equals("upper");
    return members(isOneCase && isSet("i", "c") ? "alpha" : name, /* isNegated= */ false);
  }

  private String members(String className, boolean isNegated) {
    return (isUnicode && UnicodeClasses.has(className))
        ? bounded(UnicodeClasses.members(className, isNegated))
        : (isNegated ? "[:^" : "[:") + className + ":]";
  }

  private String bounded(String ranges) {
    if (out.length() > TRANSLATION_LENGTH_MAX) {
      throw invalid("regular expression is too complex");
    }
    return ranges;
  }

  private Optional<String> shorthand() {
    return accept(SHORTHAND)
        .map(match -> match.group(1))
        .map(letter ->
            members(
                Objects.requireNonNull(SHORTHANDS.get(Ascii.toLowerCase(letter))),
                !SHORTHANDS.containsKey(letter)));
  }

  /**
   * Writes a range of code points for use in brackets. If case is ignored, it adds the other cases
   * itself, because RE2's own folding would match more characters than PostgreSQL's.
   */
  private String range(int from, int to) {
    if (isUnicode && isSet("i", "c")) {
      return bounded(UnicodeClasses.withCases(from, to));
    }
    StringBuilder range =
        new StringBuilder(String.format(Locale.ROOT, "\\x{%x}-\\x{%x}", from, to));
    for (int c = from; c <= Math.min(to, 'z') && isSet("i", "c"); c++) {
      if (Character.isLetter(c)) {
        range.append(Ascii.toLowerCase((char) c)).append(Ascii.toUpperCase((char) c));
      }
    }
    return range.toString();
  }

  /** Reads one character, which may be an escape, and returns its code point. */
  private int character() {
    if (!accept("\\")) {
      return next("brackets [] not balanced");
    }
    Optional<Long> code = accept(HEX).map(hex -> Long.parseLong(hex.group().substring(1), 16));
    if (code.isPresent() && code.get() <= Character.MAX_CODE_POINT) {
      return code.get().intValue();
    }
    int c = next("invalid escape \\ sequence");
    int named = "abBefnrtv".indexOf(c);
    if (code.isPresent() || c == 'c' || (c >= '0' && c <= '9')) {
      throw unsupported("back references, and octal and control escapes");
    } else if (named < 0 && c <= Ascii.MAX && Character.isLetter(c)) {
      throw invalid("invalid escape \\ sequence");
    }
    return named < 0 ? c : "\007\b\\\033\f\n\r\t\013".charAt(named);
  }

  private int next(String errorAtEnd) {
    if (position == source.length()) {
      throw invalid(errorAtEnd);
    }
    int c = source.codePointAt(position);
    position += Character.charCount(c);
    return c;
  }

  /**
   * Whether one of the option letters in {@code on} is in force. Of options that contradict each
   * other the last one counts, so a later letter of {@code off} cancels it.
   */
  private boolean isSet(String on, String off) {
    return CharMatcher.anyOf(on).lastIndexIn(options) > CharMatcher.anyOf(off).lastIndexIn(options);
  }

  private void skipSpace() {
    boolean isSkipping = isSet("x", "t");
    while (isSkipping) {
      isSkipping = accept(SPACE).isPresent();
    }
  }

  private boolean accept(String token) {
    boolean isThere = source.startsWith(token, position);
    position += isThere ? token.length() : 0;
    return isThere;
  }

  private Optional<MatchResult> accept(Pattern token) {
    Matcher matcher =
        token.matcher(source).region(position, source.length()).useTransparentBounds(true);
    if (!matcher.lookingAt()) {
      return Optional.empty();
    }
    position = matcher.end();
    return Optional.of(matcher);
  }

  private static void checkSize(int size) {
    if (size > SIZE_MAX) {
      throw invalid("regular expression is too complex");
    }
  }

  private static SqlException invalid(String why) {
    return SqlState.INVALID_REGULAR_EXPRESSION.error("invalid regular expression: %s", why);
  }

  private static SqlException unsupported(String what) {
    return SqlException.notSupported(what + " in regular expressions");
  }
}
