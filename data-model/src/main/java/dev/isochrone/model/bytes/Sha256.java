package dev.isochrone.model.bytes;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** SHA-256, for values that must not show the bytes they stand for. */
public final class Sha256 {
  private Sha256() {}

  public static byte[] of(ByteWriter input) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(input.toArray());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
