package dev.isochrone.sql.type;

import com.google.common.base.Ascii;
import com.google.common.base.Preconditions;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.UnsignedBytes;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.error.SqlState;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The types {@code inet} and {@code cidr}. A {@code cidr} value has no bits set beyond its prefix.
 */
enum InetCodec implements Codec.Keyed<Inet> {
  INET,
  CIDR;

  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?<v4>\\d{1,3}(?:\\.\\d{1,3}){0,3})|(?<v6>\\p{XDigit}{0,4}:[\\p{XDigit}:.]{1,44}))(?:/(?<prefix>\\d{1,3}))?");
  private static final int FAMILY_V4 = 2;
  private static final int FAMILY_V6 = 3;
  private static final Comparator<Inet> ORDER =
      Comparator.comparingInt(Inet::width)
          .thenComparing(value -> value.network().address())
          .thenComparingInt(Inet::prefix)
          .thenComparing(Inet::address);

  @Override
  public Inet parse(String text, Environment environment) {
    Inet value = fromStoredText(text);
    if (!allows(value)) {
      throw SqlState.INVALID_TEXT_REPRESENTATION
          .error("invalid cidr value: \"%s\"", text)
          .withDetail("Value has bits set to right of mask.");
    }
    return value;
  }

  private boolean allows(Inet value) {
    return this == INET || value.equals(value.network());
  }

  @Override
  public Inet fromStoredText(String text) {
    Matcher form = FORM.matcher(text);
    try {
      Preconditions.checkArgument(form.matches());
      Optional<Integer> prefix = Optional.ofNullable(form.group("prefix")).map(Integer::valueOf);
      Inet value =
          form.group("v4") != null
              ? readV4(form.group("v4"), prefix)
              : new Inet(Inet.V6, readV6(form.group("v6")), prefix.orElse(Inet.V6));
      Preconditions.checkArgument(value.prefix() <= value.width());
      return value;
    } catch (IllegalArgumentException e) {
      throw Input.invalid(Ascii.toLowerCase(name()), text);
    }
  }

  /**
   * Reads an IPv4 address, which may lack its last bytes; those are zero. An {@code inet} must have
   * all whole bytes of its prefix. A short {@code cidr} without a prefix gets that of its address
   * class, or of its written bytes if these are more: {@code 10} is {@code 10.0.0.0/8}.
   */
  private Inet readV4(String dotted, Optional<Integer> given) {
    byte[] bytes = new byte[Integer.BYTES];
    int count = 0;
    for (String part : Splitter.on('.').split(dotted)) {
      bytes[count++] = UnsignedBytes.parseUnsignedByte(part);
    }
    int first = Byte.toUnsignedInt(bytes[0]);
    // From 224 on, addresses are in no class A, B or C, so a short cidr needs its prefix.
    Preconditions.checkArgument(
        given.orElse(Inet.V4) / Byte.SIZE <= count
            || (this == CIDR && (given.isPresent() || first < 224)));
    int classBytes = first < 128 ? 1 : first < 192 ? 2 : 3;
    return new Inet(
        Inet.V4, new BigInteger(1, bytes), given.orElse(Byte.SIZE * Math.max(count, classBytes)));
  }

  /**
   * Reads an IPv6 address. The JDK turns one such as {@code ::ffff:1.2.3.4} into IPv4, so this
   * method turns it back.
   */
  private static BigInteger readV6(String text) {
    byte[] bytes = InetAddresses.forString(text).getAddress();
    BigInteger address = new BigInteger(1, bytes);
    return bytes.length == Integer.BYTES ? Inet.MAPPED.shiftLeft(Inet.V4).or(address) : address;
  }

  @Override
  public String format(Inet value, Environment environment) {
    return this == CIDR ? value.textWithPrefix() : value.text();
  }

  @Override
  public Inet decode(ByteBuffer in, Environment environment) {
    int family = in.get();
    int prefix = Byte.toUnsignedInt(in.get());
    in.get(); // PostgreSQL ignores the flag for cidr.
    byte[] bytes = Input.bytes(in, in.get());
    Inet value = new Inet(bytes.length * Byte.SIZE, new BigInteger(1, bytes), prefix);
    boolean hasFamily =
        family == FAMILY_V4
            ? value.width() == Inet.V4
            : (family == FAMILY_V6 && value.width() == Inet.V6);
    if (!hasFamily || prefix > value.width() || !allows(value)) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("invalid external network address");
    }
    return value;
  }

  @Override
  public void encode(Inet value, ByteWriter out, Environment environment) {
    out.u8(value.width() == Inet.V4 ? FAMILY_V4 : FAMILY_V6).u8(value.prefix());
    out.u8(this == CIDR ? 1 : 0).u8(value.width() / Byte.SIZE).raw(value.bytes());
  }

  @Override
  public int compare(Inet left, Inet right) {
    return ORDER.compare(left, right);
  }

  @Override
  public Bytes sortKey(Inet value) {
    return new ByteWriter()
        .u8(value.width())
        .raw(value.network().bytes())
        .u8(value.prefix())
        .raw(value.bytes())
        .toBytes();
  }
}
