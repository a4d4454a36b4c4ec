package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.CITY;
import static dev.isochrone.zone.gateway.GatewayFixture.DEADLINE;
import static dev.isochrone.zone.gateway.GatewayFixture.DELHI;
import static dev.isochrone.zone.gateway.GatewayFixture.LYON;
import static dev.isochrone.zone.gateway.GatewayFixture.done;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static dev.isochrone.zone.gateway.GatewayFixture.routedBy;
import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.EU;
import static dev.isochrone.zone.partition.TwoRegions.NEIGHBOUR;
import static dev.isochrone.zone.partition.TwoRegions.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.MemberId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableName;
import dev.isochrone.zone.routing.RequestForwarder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which requests are served locally, forwarded or refused. */
class GatewayRoutingTest {
  private GatewayFixture node;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void unknownTableOrInvalidKey_isRefused() {
    WriteRequest write =
        new WriteRequest(
            header(),
            TableName.parse("none"),
            List.of(new RowWrite(new KeyForm.Text(LYON), Optional.of(CITY), Condition.None.NONE)));

    assertThat(refusal(node.gateway.write(write, DEADLINE)).code())
        .isEqualTo(RefusalCode.NO_SUCH_TABLE);
    assertThat(refusal(node.write("FR", header())).code()).isEqualTo(RefusalCode.INVALID_KEY);
    assertThat(refusal(node.write("FR/x", header())).code()).isEqualTo(RefusalCode.INVALID_KEY);
    assertThat(refusal(node.write("XX/1", header())).code()).isEqualTo(RefusalCode.NO_HOME);
    assertThat(refusal(node.read("XX/1", Consistency.EVENTUAL, header())).code())
        .isEqualTo(RefusalCode.NO_HOME);
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void requestForRemoteHome_isForwarded() {
    done(node.write(DELHI, header()));
    done(node.read(DELHI, Consistency.STRONG, header()));

    assertThat(node.forwarder.targets)
        .containsExactly(
            new RequestForwarder.Target(ASIA, 0), new RequestForwarder.Target(ASIA, 0));
  }

  @Test
  void requestForRemoteHome_withoutForwarding_namesHome() {
    Refusal write = refusal(node.write(DELHI, header().withoutForwarding()));
    Refusal read = refusal(node.read(DELHI, Consistency.STRONG, header().withoutForwarding()));

    assertThat(List.of(write, read))
        .allSatisfy(refusal -> {
          assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_HOME);
          assertThat(refusal.region()).contains(ASIA);
          assertThat(refusal.homeEpoch()).isEqualTo(1);
        });
    assertThat(node.forwarder.targets).isEmpty();
  }

  @Test
  void requestOnFollower_isForwardedOrRedirected() {
    node.group.isLeader = false;
    node.group.leader = Optional.of(new MemberId(NEIGHBOUR.name()));

    done(node.write(LYON, header()));
    assertThat(node.forwarder.targets).containsExactly(new RequestForwarder.Target(EU, 0));

    Refusal refusal = refusal(node.write(LYON, header().withoutForwarding()));
    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(refusal.endpoint()).contains(endpoint(NEIGHBOUR, 7410));
    assertThat(refusal(node.read(LYON, Consistency.STRONG, header().withoutForwarding())).code())
        .isEqualTo(RefusalCode.NOT_LEADER);
    assertThat(node.forwarder.targets).hasSize(1);
  }

  @Test
  void requestOnFollower_noKnownLeader_isRefusedWithRetry() {
    node.group.isLeader = false;

    Refusal refusal = refusal(node.write(LYON, header().withoutForwarding()));

    assertThat(refusal.code()).isEqualTo(RefusalCode.NO_LEADER);
    assertThat(refusal.retryAfter()).isPositive();
  }

  /** The table was dropped and created again, and caller and node know different ones. */
  @Test
  void requestForOtherTableOfSameName_isRefused() {
    int id = node.gateway.directory().lastTableId();

    for (Refusal refusal : refusals(id - 1)) {
      assertThat(refusal.code()).isEqualTo(RefusalCode.RULE_CHANGED);
    }
    for (Refusal refusal : refusals(id + 1)) {
      assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_READY);
    }
  }

  private List<Refusal> refusals(int tableId) {
    RequestHeader header = routedBy(new RequestHeader.RoutedBy(tableId, 1, 1));
    return List.of(
        refusal(node.write(LYON, header)), refusal(node.read(LYON, Consistency.EVENTUAL, header)));
  }

  @Test
  void requestRoutedByOtherRule_isRefused() {
    for (RequestHeader.RoutedBy other :
        List.of(new RequestHeader.RoutedBy(0, 2, 1), new RequestHeader.RoutedBy(0, 1, 2))) {
      assertThat(refusal(node.write(LYON, routedBy(other))).code())
          .isEqualTo(RefusalCode.RULE_CHANGED);
      assertThat(refusal(node.write(DELHI, routedBy(other))).code())
          .isEqualTo(RefusalCode.RULE_CHANGED);
    }
    assertThat(node.forwarder.targets).isEmpty();

    done(node.write(LYON, routedBy(new RequestHeader.RoutedBy(0, 1, 1))));
  }
}
