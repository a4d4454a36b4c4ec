package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Text that is not compared by its bytes: with a collation, as {@code citext}, or both.
 *
 * @param text the underlying type. Its {@code hashKey} gives the form of a value that counts in
 *     comparisons: in lower case for {@code citext} ({@code FOLDED}), and without trailing spaces
 *     for {@code char}
 */
record CollatedCodec(TextCodec text, Optional<Collation> collation) implements Codec.Keyed<String> {
  /** The codec of a string type with another collation. */
  static Codec<?> of(Codec<?> codec, Optional<Collation> collation) {
    TextCodec text = codec instanceof CollatedCodec collated ? collated.text : (TextCodec) codec;
    return (collation.isEmpty() && text != TextCodec.FOLDED)
        ? text
        : new CollatedCodec(text, collation);
  }

  @Override
  public String parse(String value, Environment environment) {
    return text.parse(value, environment);
  }

  @Override
  public String format(String value, Environment environment) {
    return value;
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    return text.decode(in, environment);
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    text.encode(value, out, environment);
  }

  @Override
  public int compare(String left, String right) {
    return rules().compare(text.hashKey(left), text.hashKey(right));
  }

  @Override
  public Object hashKey(String value) {
    return rules().isDeterministic() ? text.hashKey(value) : sortKey(value);
  }

  @Override
  public Bytes sortKey(String value) {
    return rules().sortKey(text.hashKey(value));
  }

  private Collation rules() {
    return collation.orElse(Collation.C);
  }
}
