package dev.isochrone.sql.syntax;

/**
 * A word, constant or sign of a statement.
 *
 * @param text folded to lower case for a word, without quotes and escapes for a string or name
 * @param at the index of its first character
 * @param end the index after its last character
 */
record Token(Kind kind, String text, int at, int end) {
  enum Kind {
    WORD,
    QUOTED_NAME,
    STRING,
    INTEGER,
    DECIMAL,
    PARAMETER,
    OPERATOR,
    PUNCTUATION,
    END
  }

  /** The text if the token can be a keyword or sign of the grammar, and else the empty string. */
  String key() {
    return kind == Kind.WORD || kind == Kind.OPERATOR || kind == Kind.PUNCTUATION ? text : "";
  }

  boolean is(String key) {
    return key().equals(key);
  }

  /** Whether the token can follow {@code AS} or a dot. */
  boolean isLabel() {
    return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
  }

  /** Whether the token can name a table or column. */
  boolean isName() {
    return isUnreservedOr(Keywords.Category.COLUMN_NAME);
  }

  boolean isTypeOrFunctionName() {
    return isUnreservedOr(Keywords.Category.TYPE_OR_FUNCTION_NAME);
  }

  /**
   * Whether the token is a quoted name, a word that is not listed as a keyword, or a keyword of
   * this category.
   */
  private boolean isUnreservedOr(Keywords.Category category) {
    return kind == Kind.WORD
        ? Keywords.CATEGORIES.getOrDefault(text, category) == category
        : kind == Kind.QUOTED_NAME;
  }
}
