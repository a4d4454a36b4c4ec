package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The text, bytes and order of the values of a type, which have the class {@code T}. */
interface Codec<T> {
  T parse(String text, Environment environment);

  String format(T value, Environment environment);

  /** Reads a value that fills the buffer. The caller reports bytes that are missing or left. */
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

  /** The value for a stored string. Codecs whose values are no strings override it. */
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
