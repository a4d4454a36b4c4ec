package dev.isochrone.model.document;

import java.util.Locale;

/**
 * A text is not a value of a type. The message quotes the text, which is a user's data and must not
 * be logged. {@link #reason} leaves the text out.
 */
public final class InvalidTextException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  /** Creates the exception. {@code cause} says what is wrong with the text. */
  InvalidTextException(String text, ValueType type, String cause) {
    this(text, "not " + type.name().toLowerCase(Locale.ROOT) + ": " + cause);
  }

  private InvalidTextException(String text, String reason) {
    super(ScalarText.quote(text) + " is " + reason);
    this.reason = reason;
  }

  /** The type and the cause, such as {@code not int64: it does not fit into 64 bits}. */
  public String reason() {
    return reason;
  }
}
