package dev.isochrone.sql.function;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.base.Strings;
import com.google.common.base.Suppliers;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.Transliterator;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Numerics;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.commons.codec.language.DoubleMetaphone;

/** Makes different spellings comparable: Unicode's normal forms, unaccent and fuzzystrmatch. */
final class SpellingFunctions {
  /** Removes accents, by the Unicode rules from which PostgreSQL generates those of unaccent. */
  private static final Supplier<Transliterator> UNACCENT =
      Suppliers.memoize(() ->
          Transliterator.getInstance("Latin-ASCII; [[:Greek:]ёЁ] NFD; [\\u0300-\\u0362] Remove"));

  private static final CharMatcher LETTERS = CharMatcher.inRange('A', 'Z');
  private static final String SOUNDEX_OF_LETTER = "01230120022455012623010202";
  private static final int SOUNDEX_LENGTH = 4;
  private static final int DISTANCE_LENGTH_MAX = 255;

  private SpellingFunctions() {}

  static void define(Overloads o) {
    o.add(
        "normalize(text, text) text",
        (String text, String form) -> bounded(normalizer(form).normalize(text)));
    o.add(
        "is_normalized(text, text) bool",
        (String text, String form) -> normalizer(form).isNormalized(text));
    o.add("unaccent.unaccent(text) text", SpellingFunctions::unaccent);
    o.add(
        "unaccent.unaccent(text, text) text",
        (String dictionary, String text) -> {
          if (!dictionary.matches("(.*\\.)?unaccent")) {
            throw SqlState.UNDEFINED_OBJECT.error(
                "text search dictionary \"%s\" does not exist", dictionary);
          }
          return unaccent(text);
        });
    o.add("fuzzystrmatch.soundex(text) text", SpellingFunctions::soundex);
    o.add("fuzzystrmatch.difference(text, text) int4", SpellingFunctions::commonSounds);
    o.add(
        "fuzzystrmatch.dmetaphone(text) text",
        (String text) -> metaphone(text, /* isAlternative= */ false));
    o.add(
        "fuzzystrmatch.dmetaphone_alt(text) text",
        (String text) -> metaphone(text, /* isAlternative= */ true));
    o.lacking("fuzzystrmatch.metaphone(text, int4)");
    // Beyond its last argument, levenshtein_less_equal may return any greater number.
    for (String form :
        List.of("levenshtein(text, text%s)", "levenshtein_less_equal(text, text%s, int4)")) {
      o.scalar("fuzzystrmatch." + form.formatted("") + " int4", call -> distance(call, 1, 1, 1));
      o.scalar(
          "fuzzystrmatch." + form.formatted(", int4, int4, int4") + " int4",
          call -> distance(call, call.integer(2), call.integer(3), call.integer(4)));
    }
  }

  private static Normalizer2 normalizer(String form) {
    return switch (Ascii.toUpperCase(form)) {
      case "NFC" -> Normalizer2.getNFCInstance();
      case "NFD" -> Normalizer2.getNFDInstance();
      case "NFKC" -> Normalizer2.getNFKCInstance();
      case "NFKD" -> Normalizer2.getNFKDInstance();
      default ->
          throw SqlState.INVALID_PARAMETER_VALUE.error("invalid normalization form: %s", form);
    };
  }

  private static String bounded(String text) {
    Texts.checkLength(text.length());
    return text;
  }

  /**
   * Removes accents one character at a time, which suffices because each rule is for one character.
   * Transliterating a whole text would take quadratic time, because ICU replaces in place.
   */
  private static String unaccent(String text) {
    StringBuilder out = new StringBuilder();
    text.codePoints()
        .forEach(c -> Texts.append(out, c < 0x80 ? Character.toString(c) : withoutAccent(c)));
    return out.toString();
  }

  /** Removes the accents of one character, and the blank that ICU puts before a fraction. */
  private static String withoutAccent(int c) {
    return UNACCENT.get().transliterate(Character.toString(c)).replaceFirst("^ (?=\\d)", "");
  }

  /**
   * Computes PostgreSQL's variant of Soundex. Two letters with the same sound count as one only if
   * they are adjacent; any other character between them separates them.
   */
  private static String soundex(String written) {
    String text = LETTERS.negate().trimLeadingFrom(Ascii.toUpperCase(written));
    StringBuilder code = new StringBuilder(text.substring(0, Math.min(1, text.length())));
    for (int i = 1; i < text.length() && code.length() < SOUNDEX_LENGTH; i++) {
      char sound = soundOf(text.charAt(i));
      if (sound != '0' && sound != soundOf(text.charAt(i - 1))) {
        code.append(sound);
      }
    }
    return text.isEmpty() ? "" : Strings.padEnd(code.toString(), SOUNDEX_LENGTH, '0');
  }

  private static char soundOf(char c) {
    return LETTERS.matches(c) ? SOUNDEX_OF_LETTER.charAt(c - 'A') : '0';
  }

  private static long commonSounds(String one, String other) {
    String left = Strings.padEnd(soundex(one), SOUNDEX_LENGTH, ' ');
    String right = Strings.padEnd(soundex(other), SOUNDEX_LENGTH, ' ');
    return IntStream.range(0, SOUNDEX_LENGTH)
        .filter(i -> left.charAt(i) == right.charAt(i))
        .count();
  }

  private static String metaphone(String text, boolean isAlternative) {
    return Strings.nullToEmpty(new DoubleMetaphone().doubleMetaphone(text, isAlternative));
  }

  /** The least cost of the edits from the first argument to the second. */
  private static long distance(
      FunctionCall call, long insertion, long deletion, long substitution) {
    if (Math.max(Texts.length(call.text(0)), Texts.length(call.text(1))) > DISTANCE_LENGTH_MAX) {
      throw SqlState.INVALID_PARAMETER_VALUE.error(
          "levenshtein argument exceeds maximum length of %s characters", DISTANCE_LENGTH_MAX);
    }
    int[] to = call.text(1).codePoints().toArray();
    long[] costs = LongStream.rangeClosed(0, to.length).map(count -> count * insertion).toArray();
    for (int from : call.text(0).codePoints().toArray()) {
      long diagonal = costs[0];
      costs[0] += deletion;
      for (int i = 1; i <= to.length; i++) {
        long replaced = diagonal + (from == to[i - 1] ? 0 : substitution);
        diagonal = costs[i];
        costs[i] = Math.min(replaced, Math.min(costs[i] + deletion, costs[i - 1] + insertion));
      }
    }
    if (costs[to.length] != (int) costs[to.length]) {
      throw Numerics.outOfRange(Types.INT4);
    }
    return costs[to.length];
  }
}
