package dev.isochrone.sql.type;

/**
 * A SQL value, such as an {@code inet} or an {@code hstore}, that is kept as text. It is stored,
 * written to temporary files and sent to other nodes as that text, and the document of its row
 * shows that text. Two values are {@code equals} if their texts are.
 */
public interface TextValue {
  /** A built-in type whose {@link Type#fromStoredText} reads {@link #text}. */
  Type type();

  /** The value's text, which is the same in every session, whatever its settings. */
  String text();
}
