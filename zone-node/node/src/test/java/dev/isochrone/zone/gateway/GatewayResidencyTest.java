package dev.isochrone.zone.gateway;

import static dev.isochrone.zone.gateway.GatewayFixture.CITY;
import static dev.isochrone.zone.gateway.GatewayFixture.DEADLINE;
import static dev.isochrone.zone.gateway.GatewayFixture.DELHI;
import static dev.isochrone.zone.gateway.GatewayFixture.header;
import static dev.isochrone.zone.gateway.GatewayFixture.refusal;
import static dev.isochrone.zone.partition.TwoRegions.ASIA;
import static dev.isochrone.zone.partition.TwoRegions.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.request.Condition;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.request.ReadRequest;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.zone.budget.MemoryBudget;
import dev.isochrone.zone.partition.TwoRegions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests for rows of a residency domain at a node outside of it. */
class GatewayResidencyTest {
  private static final DomainName DOMAIN = new DomainName("asia");

  private GatewayFixture node;
  private Gateway gateway;

  @BeforeEach
  void open() throws IOException {
    node = GatewayFixture.open();
    Directory directory = directory();
    gateway =
        new Gateway(
            node.localNode(),
            () -> directory,
            new Gateway.Clocks(node.clock(), () -> 0, node.responseBatch),
            partition -> Optional.of(node.replica),
            node.forwarder,
            () -> 1,
            MemoryBudget.DEFAULT,
            Runnable::run);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void request_outsideDomain_isNotForwardedAndNamesNodeInside() {
    List<Refusal> refusals =
        List.of(
            write(header()),
            read(ReadLevel.of(Consistency.STRONG)),
            read(ReadLevel.of(Consistency.LEASED)),
            read(ReadLevel.of(Consistency.REGION_STRONG)),
            read(ReadLevel.within(Duration.ofSeconds(1))));

    assertThat(node.forwarder.targets).isEmpty();
    assertThat(refusals)
        .allSatisfy(refusal -> {
          assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_HOME);
          assertThat(refusal.kind()).isEqualTo(RefusalKind.ELSEWHERE);
          assertThat(refusal.region()).contains(ASIA);
          assertThat(refusal.endpoint()).contains(endpoint(new NodeId("ap-south-a"), 7_420));
          assertThat(refusal.message()).contains("domain asia", "ap-south-a", "localhost:7420");
        });
  }

  /** The Java client forbids forwarding. Without an endpoint it refreshes its directory first. */
  @Test
  void request_withoutForwarding_namesHomeAlone() {
    Refusal refusal = write(header().withoutForwarding());

    assertThat(refusal.code()).isEqualTo(RefusalCode.NOT_HOME);
    assertThat(refusal.region()).contains(ASIA);
    assertThat(refusal.endpoint()).isEmpty();
  }

  private Refusal write(RequestHeader header) {
    return refusal(
        gateway.write(
            new WriteRequest(
                header,
                TwoRegions.CITIES,
                List.of(
                    new RowWrite(new KeyForm.Text(DELHI), Optional.of(CITY), Condition.None.NONE))),
            DEADLINE));
  }

  private Refusal read(ReadLevel level) {
    return refusal(
        gateway.read(
            new ReadRequest(
                header(), TwoRegions.CITIES, new KeyForm.Text(DELHI), Optional.of(level)),
            DEADLINE));
  }

  static Directory directory() {
    Directory plain = TwoRegions.directory(TwoRegions.cities());
    TableSpec cities = plain.table(TwoRegions.CITIES).orElseThrow();
    TableSpec.Placement placement =
        new TableSpec.Placement(
                cities.placement().locality(),
                new HomeRule.ByValue("country", new TreeMap<>(Map.of("IN", ASIA))),
                cities.placement().partitioning())
            .withResidency(DOMAIN);
    TableSpec bound =
        new TableSpec(
            cities.id(),
            cities.name(),
            cities.key(),
            cities.partitionKeyColumns(),
            cities.columns(),
            placement,
            cities.versions());
    return new Directory(
        1,
        plain.cluster(),
        plain.regions(),
        new TreeMap<>(Map.of(bound.name(), bound)),
        new TreeMap<>(Map.of(DOMAIN, new ResidencyDomain(DOMAIN, new TreeSet<>(List.of(ASIA))))));
  }
}
