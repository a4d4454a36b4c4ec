package dev.isochrone.sql.schema;

/**
 * A row was decoded with a reference in place of a value. It must first pass a {@code ChunkReader}.
 */
public final class LargeValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LargeValueException() {
    super("a large value was not read");
  }
}
