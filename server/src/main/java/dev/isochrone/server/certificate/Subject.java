package dev.isochrone.server.certificate;

import dev.isochrone.model.Region;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The holder of a certificate.
 *
 * @param name the common name
 * @param hosts names and addresses under which a node is called
 * @param region the region of a node or client, stored as the URI {@code isochrone://region/NAME}
 */
public record Subject(Purpose purpose, String name, List<String> hosts, Optional<Region> region) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9 ._@-]{0,62}");
  private static final Pattern DNS_NAME =
      Pattern.compile("(\\*\\.)?[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?");

  private static final Pattern DIGITS = Pattern.compile("[0-9.]+");
  private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
  private static final Pattern FOUR_BYTES = Pattern.compile("(" + BYTE + "\\.){3}" + BYTE);
  private static final Pattern HEX_DIGITS = Pattern.compile("[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*");

  /** Prefix of the URI that names the region in a certificate. */
  public static final String REGION_URI = "isochrone://region/";

  public Subject {
    hosts = List.copyOf(hosts);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid certificate name '"
              + name
              + "': use at most 63 letters, digits, blanks and . _ @ -");
    }
    for (String host : hosts) {
      if (addressOf(host).isEmpty() && !DNS_NAME.matcher(host).matches()) {
        throw new IllegalArgumentException("'" + host + "' is not a valid host name or address");
      }
    }
  }

  /** A node that is reached under these names or addresses; at least one. */
  public static Subject node(String name, List<String> hosts, Optional<Region> region) {
    if (hosts.isEmpty()) {
      throw new IllegalArgumentException(
          "a node's certificate needs at least one host name or address");
    }
    return new Subject(Purpose.NODE, name, hosts, region);
  }

  public static Subject client(String name) {
    return client(name, Optional.empty());
  }

  /** A client whose region counts for grants with a condition on the caller. */
  public static Subject client(String name, Optional<Region> region) {
    return new Subject(Purpose.CLIENT, name, List.of(), region);
  }

  static Subject authority(String name) {
    return new Subject(Purpose.AUTHORITY, name, List.of(), Optional.empty());
  }

  /**
   * The bytes of a numeric IP address; empty if the text is not numeric.
   *
   * @throws IllegalArgumentException if the text is numeric but not a valid address
   */
  static Optional<byte[]> addressOf(String host) {
    boolean isIpv4 = DIGITS.matcher(host).matches();
    boolean isIpv6 = HEX_DIGITS.matcher(host).matches();
    if (!isIpv4 && !isIpv6) {
      return Optional.empty();
    }
    if (isIpv4 && !FOUR_BYTES.matcher(host).matches()) {
      throw new IllegalArgumentException("'" + host + "' is not a valid address");
    }
    try {
      // The JDK does not look up names of this form.
      return Optional.of(InetAddress.getByName(host).getAddress());
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("'" + host + "' is not a valid address", e);
    }
  }
}
