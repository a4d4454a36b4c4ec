package dev.isochrone.sql.type;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.document.ValueType;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The type {@code oid}, and types such as {@code regclass}: unsigned numbers of 32 bits. The {@code
 * reg} types read and print the name of the object with that OID.
 */
record OidCodec(int typeOid) implements Codec<Long> {
  static final long MAX = 0xFFFF_FFFFL;
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");

  @Override
  public Long parse(String text, Environment environment) {
    if (typeOid == Types.OID.oid() || DIGITS.matcher(text).matches()) {
      return IntegerCodec.parse(text, "oid", Integer.MIN_VALUE, MAX) & MAX;
    }
    return text.equals("-")
        ? 0
        : typeOid == Types.REGCONFIG.oid()
            ? SearchConfigs.oidOf(text)
            : environment.oidOf(typeOid, text);
  }

  @Override
  public String format(Long value, Environment environment) {
    if (typeOid == Types.OID.oid()) {
      return value.toString();
    }
    return value == 0
        ? "-"
        : typeOid == Types.REGCONFIG.oid()
            ? SearchConfigs.NAMES.getOrDefault(value, value.toString())
            : environment.nameOf(typeOid, value);
  }

  @Override
  public Long decode(ByteBuffer in, Environment environment) {
    return in.getInt() & MAX;
  }

  @Override
  public void encode(Long value, ByteWriter out, Environment environment) {
    out.u32(value.intValue());
  }

  @Override
  public Optional<ValueType> storedAs() {
    return Optional.of(ValueType.INT64).filter(any -> typeOid == Types.REGCONFIG.oid());
  }

  @Override
  public int compare(Long left, Long right) {
    return left.compareTo(right);
  }
}
