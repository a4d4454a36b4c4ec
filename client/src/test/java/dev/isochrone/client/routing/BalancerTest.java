package dev.isochrone.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.isochrone.client.routing.Balancing.Policy;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.key.Slot;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.ring.LayoutPlanner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The distribution of each policy over three replicas with the weights 1, 2 and 3. */
class BalancerTest {
  private static final long MILLI = 1_000_000;
  private static final Region NEAR = new Region("near");
  private static final Region FAR = new Region("far");
  private static final Endpoint A = endpoint("a", 1);
  private static final Endpoint B = endpoint("b", 2);
  private static final Endpoint C = endpoint("c", 3);
  private static final Endpoint D = endpoint("d", 4);
  private static final List<Endpoint> CANDIDATES = List.of(B, C, A, D);

  private final RoutingTable routes =
      new RoutingTable(
          new Directory(
              1,
              new Directory.Cluster(new ClusterId("0".repeat(32)), "test"),
              new TreeMap<>(
                  Map.of(NEAR, region(NEAR, 1, List.of(A, B, C)), FAR, region(FAR, 2, List.of(D)))),
              new TreeMap<>()),
          NEAR);

  /** How long each node takes; one without an entry fails. */
  private final Map<Endpoint, Long> nanos = new HashMap<>(Map.of(A, MILLI, B, MILLI, C, MILLI));

  private long now;

  @Test
  void roundRobin_givesEqualShares() {
    assertThat(shares(balancer(Policy.ROUND_ROBIN), 600)).containsExactly(200, 200, 200, 0);
  }

  @Test
  void weighted_followsTheWeights() {
    assertThat(shares(balancer(Policy.WEIGHTED), 600)).containsExactly(100, 200, 300, 0);
  }

  @Test
  void leastConnections_fillsTheEmptiestFirst() {
    Balancer balancer = balancer(Policy.LEAST_CONNECTIONS);
    IntStream.range(0, 30).forEach(get -> balancer.healthOf(A.node()).onSent(now));
    Multiset<Endpoint> sent = HashMultiset.create();

    for (int get = 0; get < 90; get++) {
      Endpoint chosen = first(balancer, 0);
      balancer.healthOf(chosen.node()).onSent(now);
      sent.add(chosen);
    }

    assertThat(counts(sent)).containsExactly(10, 40, 40, 0);
  }

  @Test
  void leastResponseTime_similarNodes_shareEqually() {
    nanos.put(B, 3 * MILLI / 2);

    assertThat(shares(balancer(Policy.LEAST_RESPONSE_TIME), 600).subList(0, 3))
        .allSatisfy(share -> assertThat(share).isCloseTo(200, within(5)));
  }

  @Test
  void leastResponseTime_slowNode_isTriedOnceASecondUntilItRecovers() {
    Balancer balancer = balancer(Policy.LEAST_RESPONSE_TIME);
    nanos.put(A, 100 * MILLI);
    assertThat(shares(balancer, 10_000).get(0)).isBetween(8, 12);

    nanos.put(A, MILLI);
    var unused = shares(balancer, 1_100);

    assertThat(shares(balancer, 600).get(0)).isCloseTo(200, within(5));
  }

  @Test
  void clientHash_keepsEachClientAtOneNodeAndSpreadsClients() {
    Multiset<Endpoint> homes = HashMultiset.create();
    for (int client = 0; client < 3_000; client++) {
      Balancer balancer =
          new Balancer(Balancing.DEFAULT.with(Policy.CLIENT_HASH), "client-" + client);
      assertThat(first(balancer, 1)).isEqualTo(first(balancer, 2));
      homes.add(first(balancer, 3));
    }

    assertThat(counts(homes).subList(0, 3))
        .allSatisfy(share -> assertThat(share).isCloseTo(1_000, within(100)));
  }

  @Test
  void keyHash_spreadsKeysAndMovesOnlyThoseOfAFailedNode() {
    Balancer balancer = balancer(Policy.KEY_HASH);
    Balancer other = new Balancer(Balancing.DEFAULT.with(Policy.KEY_HASH), "another client");
    IntStream.range(0, 5).forEach(get -> other.healthOf(A.node()).onFailure());
    Multiset<Endpoint> homes = HashMultiset.create();

    for (int slot = 0; slot < 3_000; slot++) {
      Endpoint home = first(balancer, slot);
      homes.add(home);
      assertThat(first(other, slot)).isIn(home.equals(A) ? List.of(B, C) : List.of(home));
    }

    assertThat(counts(homes).subList(0, 3))
        .allSatisfy(share -> assertThat(share).isCloseTo(1_000, within(100)));
  }

  @ParameterizedTest
  @EnumSource
  void ownZone_getsAllUntilItsBreakerOpensAndAgainAfterwards(Policy policy) {
    Balancer balancer =
        new Balancer(Balancing.DEFAULT.with(policy).inZone(new Zone("c")), "client");
    assertThat(shares(balancer, 100)).containsExactly(0, 0, 100, 0);

    nanos.remove(C);
    assertThat(shares(balancer, 3_500).get(2)).isEqualTo(5 + 3);

    nanos.put(C, MILLI);
    var unused = shares(balancer, 1_000);
    assertThat(shares(balancer, 100)).containsExactly(0, 0, 100, 0);
  }

  @Test
  void order_allBreakersOpen_staysInTheRegionAndKeepsAllCandidates() {
    Balancer balancer = balancer(Policy.ROUND_ROBIN);
    nanos.clear();

    assertThat(shares(balancer, 600).get(3)).isZero();
    assertThat(balancer.order(CANDIDATES, routes, Slot.FIRST, now))
        .containsExactlyInAnyOrderElementsOf(CANDIDATES);
  }

  @Test
  void planHedge_slowFirstNode_isDueByTheTimeOfTheQuickestOther() {
    Balancer balancer = balancer(Policy.ROUND_ROBIN);
    nanos.putAll(Map.of(A, 4 * MILLI, B, 100 * MILLI, C, 9 * MILLI));
    var unused = shares(balancer, 300);

    Balancer.Hedge hedge = balancer.planHedge(CANDIDATES, routes).orElseThrow();

    assertThat(hedge.server()).isEqualTo(A);
    assertThat(hedge.afterNanos()).isBetween(4 * MILLI, 5 * MILLI);
    assertThat(
            new Balancer(Balancing.DEFAULT.withoutHedges(), "client").planHedge(CANDIDATES, routes))
        .isEmpty();
  }

  @Test
  void admitHedge_everyGetIsLate_allowsATenth() {
    Balancer balancer = balancer(Policy.ROUND_ROBIN);
    int hedges = 0;

    for (int get = 0; get < 10_000; get++) {
      var unused = balancer.planHedge(CANDIDATES, routes);
      hedges += balancer.admitHedge() ? 1 : 0;
    }

    assertThat(hedges).isBetween(1_000, 1_020);
  }

  /** Sends one get each millisecond, and returns how many each node has got. */
  private List<Integer> shares(Balancer balancer, int gets) {
    Multiset<Endpoint> sent = HashMultiset.create();
    for (int get = 0; get < gets; get++, now += MILLI) {
      Endpoint chosen = first(balancer, get % Slot.COUNT);
      NodeHealth health = balancer.healthOf(chosen.node());
      Long takes = nanos.get(chosen);
      health.onSent(now);
      health.onEnded();
      if (takes == null) {
        health.onFailure();
      } else {
        health.onAnswered(takes);
        health.onSuccess();
      }
      sent.add(chosen);
    }
    return counts(sent);
  }

  private Endpoint first(Balancer balancer, int slot) {
    return balancer.order(CANDIDATES, routes, new Slot(slot), now).get(0);
  }

  private static List<Integer> counts(Multiset<Endpoint> sent) {
    return Stream.of(A, B, C, D).map(sent::count).toList();
  }

  private static Balancer balancer(Policy policy) {
    return new Balancer(Balancing.DEFAULT.with(policy), "client");
  }

  private static Endpoint endpoint(String name, int port) {
    return new Endpoint(new NodeId(name), "127.0.0.1", port);
  }

  private static RegionEntry region(Region name, int origin, List<Endpoint> servers) {
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    for (Endpoint server : servers) {
      nodes.put(
          server.node(),
          new NodeEntry(
              server.node(),
              new Zone(server.node().name()),
              server,
              server,
              Optional.empty(),
              server.port()));
    }
    return new RegionEntry(
        name, new Origin(origin), LayoutPlanner.plan(nodes.values(), 1, servers.size()), nodes);
  }
}
