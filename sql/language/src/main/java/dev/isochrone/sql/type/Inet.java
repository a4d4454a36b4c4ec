package dev.isochrone.sql.type;

import com.google.common.net.InetAddresses;
import dev.isochrone.model.bytes.Bytes;
import java.math.BigInteger;
import java.util.Arrays;

/**
 * A value of {@code inet} or {@code cidr}.
 *
 * @param width 32 bits for IPv4, 128 for IPv6
 * @param prefix how many leading bits name the network
 */
public record Inet(int width, BigInteger address, int prefix) implements TextValue {
  public static final int V4 = 32;
  public static final int V6 = 128;

  /** The leading 96 bits of an IPv4 address within IPv6. */
  static final BigInteger MAPPED = BigInteger.valueOf(0xFFFF);

  @Override
  public Type type() {
    return Types.INET;
  }

  @Override
  public String text() {
    return prefix == width ? host() : textWithPrefix();
  }

  public String textWithPrefix() {
    return host() + "/" + prefix;
  }

  public String host() {
    String dotted = InetAddresses.toAddrString(InetAddresses.fromInteger(address.intValue()));
    if (width == V4) {
      return dotted;
    } else if (address.shiftRight(V4).equals(MAPPED)) {
      return "::ffff:" + dotted;
    }
    // An IPv6 address that fits 32 bits, but not 16, ends in dotted form, as in ::1.2.3.4.
    return address.bitLength() > Short.SIZE && address.bitLength() <= V4
        ? "::" + dotted
        : InetAddresses.toAddrString(InetAddresses.fromIPv6BigInteger(address));
  }

  public BigInteger hostMask() {
    return BigInteger.ONE.shiftLeft(width - prefix).subtract(BigInteger.ONE);
  }

  public Inet network() {
    return with(address.andNot(hostMask()));
  }

  public Inet with(BigInteger other) {
    return new Inet(width, other, prefix);
  }

  public Inet withPrefix(int other) {
    return new Inet(width, address, other);
  }

  /** Whether the other network equals this one or is a part of it. */
  public boolean contains(Inet other) {
    return width == other.width
        && prefix <= other.prefix
        && other.withPrefix(prefix).network().equals(network());
  }

  /**
   * The address in 4 or 16 bytes. An extra bit above it keeps leading zeros, and is then cut off.
   */
  Bytes bytes() {
    byte[] marked = address.setBit(width).toByteArray();
    return Bytes.wrap(Arrays.copyOfRange(marked, 1, marked.length));
  }
}
