package dev.isochrone.sql.type;

/**
 * A value that is stored, spilled and sent to other nodes as its text. Documents show that text.
 * Two values are {@code equals} if their texts are.
 */
public interface TextValue {
  /** A built-in type whose {@link Type#fromStoredText} reads {@link #text}. */
  Type type();

  /** The same in every session. */
  String text();
}
