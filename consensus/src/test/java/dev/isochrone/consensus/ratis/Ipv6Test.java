package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.ProposeOutcome.Applied;
import dev.isochrone.consensus.TestProposal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members find each other at IPv6 addresses, with and without a zone id. */
@Tag("ci")
class Ipv6Test {
  @Test
  void propose_membersAtIpv6Addresses_isApplied(@TempDir Path directory) throws IOException {
    byte[] address = new byte[16]; // ::1
    address[15] = 1;
    NetworkInterface loopback =
        NetworkInterface.getByInetAddress(InetAddress.getByAddress(address));
    assumeTrue(loopback != null, "this machine has no IPv6 loopback address");
    List<String> hosts = List.of("::1", "::1%" + loopback.getName(), "::1");
    try (RatisNodes nodes =
            new RatisNodes(hosts, directory, RatisGroupContractTest.CONFIG, config -> config);
        RatisGroupHarness harness = new RatisGroupHarness(nodes)) {
      MemberId leader = harness.leader();

      assertThat(harness.group(leader).propose(new TestProposal("one")).join())
          .isInstanceOf(Applied.class);
      harness.until(
          "every member has applied the entry",
          () ->
              harness.members().stream()
                  .allMatch(member -> harness.stateMachine(member).texts().contains("one")));
      assertThat(harness.group(leader).members()).isEqualTo(nodes.members());
    }
  }
}
