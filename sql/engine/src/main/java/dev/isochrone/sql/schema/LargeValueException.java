package dev.isochrone.sql.schema;

/**
 * Thrown when a row is decoded that still has a reference in place of a large value. Such values
 * are stored in chunks, so the row must first pass a {@code ChunkReader}.
 */
public final class LargeValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LargeValueException() {
    super("a large value was not read");
  }
}
