package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Converts and compares the values of one SQL type, whose Java class is {@code T}. {@code parse}
 * and {@code format} handle PostgreSQL's text format, and {@code decode} and {@code encode} its
 * binary format. Tables store neither of these, but documents, whose fields have the type {@code
 * storedAs}.
 */
interface Codec<T> {
  T parse(String text, Environment environment);

  String format(T value, Environment environment);

  /**
   * Reads a value from the whole buffer. The caller raises the error if the buffer is too short, or
   * if bytes remain.
   */
  T decode(ByteBuffer in, Environment environment);

  void encode(T value, ByteWriter out, Environment environment);

  int compare(T left, T right);

  /** Returns a key for hash tables. Two keys are equal exactly if their values compare as equal. */
  default Object hashKey(T value) {
    return value;
  }

  /** The type of the values in documents; empty if no table can have them. */
  default Optional<ValueType> storedAs() {
    return Optional.of(ValueType.STRING);
  }

  /**
   * Converts a string from a stored document to a value of this type. Codecs whose {@code T} is not
   * {@code String} override it.
   */
  default Object fromStoredText(String text) {
    return text;
  }

  /** A codec that makes the keys of its values for indexes. */
  interface Keyed<T> extends Codec<T> {
    /**
     * Returns bytes that are equal, and that sort, exactly as {@link #compare} says of the values.
     */
    Bytes sortKey(T value);
  }
}
