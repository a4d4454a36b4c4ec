package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/** The type {@code bool}. Any unambiguous prefix of its words is valid. */
final class BooleanCodec implements Codec<Boolean> {
  private static final Pattern TRUE = Pattern.compile("(?i)t|tr|tru|true|y|ye|yes|on|1");
  private static final Pattern FALSE = Pattern.compile("(?i)f|fa|fal|fals|false|n|no|of|off|0");

  @Override
  public Boolean parse(String text, Environment environment) {
    String word = Input.SPACE.trimFrom(text);
    boolean isTrue = TRUE.matcher(word).matches();
    if (!isTrue && !FALSE.matcher(word).matches()) {
      throw Input.invalid("boolean", text);
    }
    return isTrue;
  }

  @Override
  public String format(Boolean value, Environment environment) {
    return value ? "t" : "f";
  }

  @Override
  public Boolean decode(ByteBuffer in, Environment environment) {
    return in.get() != 0;
  }

  @Override
  public void encode(Boolean value, ByteWriter out, Environment environment) {
    out.u8(value ? 1 : 0);
  }

  @Override
  public int compare(Boolean left, Boolean right) {
    return left.compareTo(right);
  }
}
