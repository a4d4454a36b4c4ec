package dev.isochrone.server.encryption;

/**
 * A key outside the cluster, in a file or a key service, that encrypts (<b>wraps</b>) other keys,
 * of at most 4,096 bytes. Calls block for up to about ten seconds, and any thread may make them.
 * Each call asks the file or service again, so it notices a key that was destroyed.
 */
public interface WrappingKey {

  /** Encrypts a secret. Only the same associated data unwraps it. */
  byte[] wrap(byte[] secret, byte[] associatedData) throws WrappingKeyException;

  /** Decrypts what {@link #wrap} returned. */
  byte[] unwrap(byte[] wrapped, byte[] associatedData) throws WrappingKeyException;
}
