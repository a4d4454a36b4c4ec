package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.CITY;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.TwoRegions;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node whose directory is older than that of the leader. */
class LaggingGatewayTest {
  @Test
  void read_leaderHasANewerDefinition_isRefusedUntilTheNodeHasIt() throws Exception {
    try (GatewayFixture node = GatewayFixture.open();
        GatewayFixture leader = GatewayFixture.open()) {
      node.group.isLeader = false;
      node.forwarder.leader = Optional.of(leader.gateway);
      done(leader.write(LYON, header()));
      TableSpec old = redefine(TwoRegions.cities("FR", "BE"));
      node.learnOf(TwoRegions.directory(old));
      leader.learnOf(TwoRegions.directory(redefine(old)));

      assertThat(refusal(node.read(LYON, Consistency.STRONG, header())).code())
          .isEqualTo(RefusalCode.NOT_READY);

      node.learnOf(leader.gateway.directory());
      assertThat(done(node.read(LYON, Consistency.STRONG, header())).document()).contains(CITY);
    }
  }

  private static TableSpec redefine(TableSpec table) {
    return table.redefined(
        table.name(),
        table.columns(),
        TableAttributes.DEFAULT.transactional().withDefinition(Bytes.wrap(new byte[] {1})));
  }
}
