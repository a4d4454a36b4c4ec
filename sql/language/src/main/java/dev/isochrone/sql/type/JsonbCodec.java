package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;

/** The type {@code jsonb}. Its binary form is a version number and the text. */
final class JsonbCodec implements Codec<Json> {

  @Override
  public Json parse(String text, Environment environment) {
    return Json.parse(text);
  }

  @Override
  public Json fromStoredText(String text) {
    return Json.parse(text);
  }

  @Override
  public String format(Json value, Environment environment) {
    return value.format();
  }

  @Override
  public Json decode(ByteBuffer in, Environment environment) {
    return Json.parse(Input.versionedText(in));
  }

  @Override
  public void encode(Json value, ByteWriter out, Environment environment) {
    TextCodec.PLAIN.encode(value.format(), out.u8(Input.VERSION), environment);
  }

  @Override
  public int compare(Json left, Json right) {
    return Json.compare(left, right);
  }
}
