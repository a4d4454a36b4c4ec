package dev.isochrone.sql.type;

import com.google.common.base.CharMatcher;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** The type {@code macaddr}. */
final class MacCodec implements PrintedCodec {
  private static final Pattern FORM =
      Pattern.compile(
          "(X{2}:){5}X{2}|(X{2}-){5}X{2}|X{6}[:-]?X{6}|(X{4}\\.){2}X{4}|(X{4}-){2}X{4}"
              .replace("X", "\\p{XDigit}"));
  private static final HexFormat PRINTED = HexFormat.ofDelimiter(":");

  @Override
  public String parse(String text, Environment environment) {
    String digits = Input.SPACE.trimFrom(text);
    if (!FORM.matcher(digits).matches()) {
      throw Input.invalid("macaddr", text);
    }
    return PRINTED.formatHex(HexFormat.of().parseHex(CharMatcher.anyOf(":-.").removeFrom(digits)));
  }

  @Override
  public String decode(ByteBuffer in, Environment environment) {
    return PRINTED.formatHex(Input.bytes(in, Types.MACADDR.length()));
  }

  @Override
  public void encode(String value, ByteWriter out, Environment environment) {
    out.raw(Bytes.wrap(PRINTED.parseHex(value)));
  }
}
