package dev.isochrone.sql.function;

import com.ibm.icu.lang.UCharacter;

/**
 * A view of a text in which the regex library RE2 finds the word boundaries of Unicode. RE2's own
 * boundaries know only ASCII letters, so RE2 would see a boundary inside {@code Bär}.
 *
 * <p>The view puts each character into a <b>frame</b>: a marker, a NUL, the character, and the
 * marker again. The marker is an ASCII character of the same kind: {@code a} for a word character,
 * a newline for a newline, and a space for the rest. So {@code ä} reads as {@code a NUL ä a}, and
 * between two frames RE2 sees only markers. A surrogate pair gets one frame of double length, with
 * four NULs.
 *
 * <p>The pattern must be rewritten with {@code frame}. No text of SQL has a NUL, so such a pattern
 * matches only whole frames.
 */
record FramedText(String text) implements CharSequence {
  /** The length of the frame of one {@code char}. */
  static final int WIDTH = 4;

  /** Turns a pattern that matches one character into one that matches that character's frame. */
  static String frame(String atom) {
    return "(?:[a \\n]\\x00+" + atom + "[a \\n])";
  }

  @Override
  public char charAt(int index) {
    int start = index / WIDTH - (Character.isLowSurrogate(text.charAt(index / WIDTH)) ? 1 : 0);
    int character = text.codePointAt(start);
    int end = start + Character.charCount(character);
    // The number of chars that follow this index in its frame. The character itself stands right
    // before the closing marker.
    int following = end * WIDTH - 1 - index;
    if (index == start * WIDTH || following == 0) {
      return kindOf(character);
    }
    return end - following >= start ? text.charAt(end - following) : '\0';
  }

  private static char kindOf(int character) {
    if (character == '_' || UCharacter.isUAlphabetic(character) || UCharacter.isDigit(character)) {
      return 'a';
    }
    return character == '\n' ? '\n' : ' ';
  }

  @Override
  public int length() {
    return text.length() * WIDTH;
  }

  @Override
  public CharSequence subSequence(int start, int end) {
    return new StringBuilder().append(this, start, end);
  }

  @Override
  public String toString() {
    return subSequence(0, length()).toString();
  }
}
