package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/** The type {@code uuid}. Its input may have braces, and a hyphen after any four digits. */
final class UuidCodec implements Codec<UUID> {
  private static final Pattern DIGITS = Pattern.compile("(\\p{XDigit}{4}-?){7}\\p{XDigit}{4}");

  @Override
  public UUID parse(String text, Environment environment) {
    boolean hasBraces = text.startsWith("{") && text.endsWith("}");
    String digits = hasBraces ? text.substring(1, text.length() - 1) : text;
    if (!DIGITS.matcher(digits).matches()) {
      throw Input.invalid("uuid", text);
    }
    return decode(ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace("-", ""))), environment);
  }

  @Override
  public String format(UUID value, Environment environment) {
    return value.toString();
  }

  @Override
  public UUID decode(ByteBuffer in, Environment environment) {
    return new UUID(in.getLong(), in.getLong());
  }

  @Override
  public void encode(UUID value, ByteWriter out, Environment environment) {
    out.u64(value.getMostSignificantBits()).u64(value.getLeastSignificantBits());
  }

  @Override
  public int compare(UUID left, UUID right) {
    int order = Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
    return order != 0
        ? order
        : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
  }
}
