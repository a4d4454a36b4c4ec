package dev.isochrone.sql.function;

import com.ibm.icu.lang.UCharacter;

/**
 * Lets RE2, whose word boundaries know only ASCII, find those of Unicode. Each character stands
 * between two ASCII characters of its own kind, so {@code ä} reads as {@code a NUL ä a}. No text of
 * SQL has a NUL, so a framed pattern matches only whole frames. A surrogate pair has four NULs.
 */
record FramedText(String text) implements CharSequence {
  /** The length of the frame of one {@code char}. */
  static final int WIDTH = 4;

  /** Frames a pattern that matches one character. */
  static String frame(String atom) {
    return "(?:[a \\n]\\x00+" + atom + "[a \\n])";
  }

  @Override
  public char charAt(int index) {
    int start = index / WIDTH - (Character.isLowSurrogate(text.charAt(index / WIDTH)) ? 1 : 0);
    int character = text.codePointAt(start);
    int end = start + Character.charCount(character);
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
