package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.Member;
import java.io.IOException;
import java.net.InetAddress;

/**
 * The Raft port would be reachable from other machines without TLS, so that any of them could
 * change the groups.
 */
public final class InsecureAddressException extends IOException {
  private static final long serialVersionUID = 1;

  private InsecureAddressException(Member listen) {
    super(
        "Raft can't listen on "
            + listen.host()
            + " without TLS, because other machines can reach this address: configure tls"
            + " (isochrone cert creates the certificates, see docs/setup/tls.md), or listen on"
            + " 127.0.0.1");
  }

  static void requireLoopback(Member listen) throws IOException {
    if (!InetAddress.getByName(listen.host()).isLoopbackAddress()) {
      throw new InsecureAddressException(listen);
    }
  }
}
