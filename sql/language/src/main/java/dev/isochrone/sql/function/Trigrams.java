package dev.isochrone.sql.function;

import com.ibm.icu.lang.UCharacter;
import java.util.PrimitiveIterator;
import java.util.function.LongConsumer;

/**
 * Divides text into the trigrams of pg_trgm. A word has letters and digits, and is padded with two
 * blanks in front and one behind, so "Tea" has " t", " te", "tea" and "ea ". A trigram is a {@code
 * long} with three code points.
 */
public final class Trigrams {
  private static final int BITS = 21;
  private static final long LETTER = (1L << BITS) - 1;
  private static final long BLANKS = ((long) ' ' << BITS) | ' ';

  /**
   * In some languages, the lower case of these letters is an i with further marks. So a pattern's
   * trigrams leave them out.
   */
  private static final String DOTTED = "İÌÍĨ";

  private final LongConsumer sink;

  /** The last three code points that were read, with the newest in the lowest bits. */
  private long window = BLANKS;

  /**
   * How many of the window's last code points are certain. A wildcard in a pattern resets it to 0,
   * and a trigram is given to the sink only from 3 on.
   */
  private int known = 2;

  private Trigrams(LongConsumer sink) {
    this.sink = sink;
  }

  /** Gives the trigrams in their order, with repetitions. */
  public static void ofText(String text, LongConsumer sink) {
    Trigrams reader = new Trigrams(sink);
    text.codePoints().forEach(reader::add);
    reader.add(' ');
  }

  /**
   * Gives trigrams that every text matching a {@code LIKE} or {@code ILIKE} pattern must have, if
   * the trigrams of both are compared after {@link #fold}. For {@code %tea%} that is only "tea".
   */
  public static void ofPattern(String pattern, LongConsumer sink) {
    Trigrams reader = new Trigrams(sink);
    for (PrimitiveIterator.OfInt rest = pattern.codePoints().iterator(); rest.hasNext(); ) {
      int written = rest.nextInt();
      int c = written == '\\' && rest.hasNext() ? rest.nextInt() : written;
      if (written == '%'
          || written == '_'
          || DOTTED.indexOf(c) >= 0
          || UCharacter.getType(c) == UCharacter.NON_SPACING_MARK) {
        reader.window = BLANKS;
        reader.known = 0;
      } else {
        reader.add(c);
      }
    }
    reader.add(' ');
  }

  private void add(int c) {
    if (UCharacter.isLetterOrDigit(c)) {
      shift(UCharacter.toLowerCase(c));
      return;
    } else if (!endsWord(window)) {
      shift(' ');
    }
    window = BLANKS;
    known = 2;
  }

  private void shift(int c) {
    window = ((window << BITS) | c) & Long.MAX_VALUE;
    if (++known >= 3) {
      sink.accept(window);
    }
  }

  /**
   * Maps all letters that {@code ILIKE} takes as equal in any language to the same letter. Indexes
   * store the result, so it must never change.
   */
  public static String fold(String trigram) {
    StringBuilder folded = new StringBuilder();
    trigram
        .codePoints()
        .map(c -> UCharacter.toLowerCase(UCharacter.toUpperCase(c)))
        .forEach(c -> folded.appendCodePoint("ìíĩ".indexOf(c) >= 0 ? 'i' : c));
    return folded.toString();
  }

  public static String toText(long trigram) {
    int[] letters = {
      (int) (trigram >> (2 * BITS)), (int) ((trigram >> BITS) & LETTER), (int) (trigram & LETTER)
    };
    return new String(letters, 0, letters.length);
  }

  static boolean beginsWord(long trigram) {
    return trigram >> BITS == BLANKS;
  }

  static boolean endsWord(long trigram) {
    return (trigram & LETTER) == ' ';
  }
}
