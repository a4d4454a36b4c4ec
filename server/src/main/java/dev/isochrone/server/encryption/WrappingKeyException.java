package dev.isochrone.server.encryption;

/**
 * A <b>wrapping key</b> could not be used. That is a key in a file or a key service, which encrypts
 * ("wraps") the keys that encrypt data. The message names the key and the cause, never a secret.
 */
public final class WrappingKeyException extends Exception {

  /** Why the call failed. */
  public enum Kind {
    /**
     * The key does not exist: its service says so, or its directory has no such file. A key that
     * was never there looks the same.
     */
    MISSING,
    /** The key exists, but it is not the one that wrapped these bytes with this associated data. */
    WRONG,
    /** The service can't be reached, or denies access now. This says nothing about the key. */
    UNAVAILABLE
  }

  private final Kind kind;

  public WrappingKeyException(Kind kind, WrappingKeyUri uri, String reason) {
    super(
        "the wrapping key "
            + uri
            + switch (kind) {
              case MISSING -> " does not exist: ";
              case WRONG -> " is the wrong key: ";
              case UNAVAILABLE -> " is not available: ";
            }
            + reason);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
