package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;

/** The text, bytes and order of the values of a type, which have the class {@code T}. */
interface Codec<T> {
  T parse(String text, Environment environment);

  String format(T value, Environment environment);

  /** Reads a value that fills the buffer. The caller reports bytes that are missing or left. */
  T decode(ByteBuffer in, Environment environment);

  void encode(T value, ByteWriter out, Environment environment);

  int compare(T left, T right);

  default Object hashKey(T value) {
    return value;
  }
}
