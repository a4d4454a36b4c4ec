package dev.isochrone.region.homes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.server.directory.RegionLease;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.wire.failover.FailoverOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the nodes' and the leader's cores against each other, with late and lost messages, pauses,
 * restarts, elections, slow clocks and changing settings.
 */
class LeaseProtocolTest {
  private static final long STEP_NANOS = Duration.ofMillis(20).toNanos();
  private static final int STEPS = 6_000;
  private static final List<Region> REGIONS =
      List.of(new Region("ap-south"), new Region("eu-west"), new Region("us-east"));

  /** The global directory. */
  private record State(LeasePolicy policy, int homeVersion, Map<Region, Integer> lastFailovers) {
    int lastFailover(Region region) {
      return lastFailovers.getOrDefault(region, 0);
    }
  }

  private record Event(long at, long order, Runnable action) {}

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
  private final List<Node> nodes = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom(0);
  private State committed = new State(LeasePolicy.NONE, 0, Map.of());
  private Leader leader = new Leader();
  private long now;
  private long eventCount;

  @ForSeeds(100)
  void failover_withLeasesInForce_oldHomeServesAtNoLaterInstant(long seed) {
    random = new SplittableRandom(seed);
    for (int i = 0; i < 2 * REGIONS.size(); i++) {
      nodes.add(new Node(new NodeId("node-" + i), REGIONS.get(i / 2)));
    }
    int served = 0;
    for (int step = 0;
        step < STEPS || (committed.homeVersion() == 0 && step < 20 * STEPS);
        step++) {
      now += STEP_NANOS;
      disturb();
      nodes.forEach(Node::tick);
      while (!events.isEmpty() && events.element().at() <= now) {
        events.remove().action().run();
      }
      leader.beginRound();
      for (Node node : nodes) {
        boolean serves = node.lease.check(node.saved.homeVersion()).isEmpty();
        if (serves && node.saved.homeVersion() < committed.lastFailover(node.region)) {
          throw new AssertionError(node.id + " serves after its failover, at step " + step);
        }
        served += serves ? 1 : 0;
      }
    }
    assertThat(committed.homeVersion()).isPositive();
    assertThat(served).isGreaterThan(STEPS);
  }

  private void disturb() {
    Node node = nodes.get(random.nextInt(nodes.size()));
    if (chance(400)) {
      leader = new Leader();
    } else if (chance(600) || committed.policy().version() == 0) {
      Duration length = Duration.ofSeconds(random.nextInt(5));
      leader.waiting.add(round -> round.set(new LeasePolicy.Settings(length, Duration.ZERO)));
    } else if (chance(150)) {
      leader.waiting.add(round -> round.revoke(node.region));
    } else if (chance(200)) {
      node.cutUntil = now + random.nextLong(Duration.ofSeconds(8).toNanos());
    } else if (chance(500)) {
      node.start();
    }
  }

  private boolean chance(int oneIn) {
    return random.nextInt(oneIn) == 0;
  }

  /** Mostly soon, sometimes after several leases. */
  private void later(Runnable action) {
    long max = chance(30) ? Duration.ofSeconds(6).toNanos() : 5 * STEP_NANOS;
    events.add(new Event(now + random.nextLong(max), eventCount++, action));
  }

  private final class Node {
    final NodeId id;
    final Region region;
    final double speed = random.nextDouble(0.92, 1.0);
    final long offset = random.nextLong();
    State saved = committed;
    RegionLease lease;
    long cutUntil;

    Node(NodeId id, Region region) {
      this.id = id;
      this.region = region;
      this.lease = new RegionLease(saved.policy(), /* mayBeFailedOver= */ false, this::nanos);
    }

    long nanos() {
      return offset + (long) (now * speed);
    }

    void start() {
      RegionLease started =
          new RegionLease(saved.policy(), /* mayBeFailedOver= */ true, this::nanos);
      lease = started;
      later(started::endStartWait);
    }

    void tick() {
      if (now < cutUntil) {
        return;
      } else if (chance(100)) {
        saved = committed;
        lease.onPolicy(saved.policy());
      }
      if (lease.needsGrant() && chance(5)) {
        RegionLease asking = lease;
        long asked = nanos();
        int obeyed = lease.obeyedVersion();
        later(() -> leader.waiting.add(round -> round.grant(this, obeyed, asking, asked)));
      }
    }
  }

  /** One term. A confirmed round may run when another leader has long been elected. */
  private final class Leader {
    final Queue<Consumer<Leader>> waiting = new ArrayDeque<>();
    State state = new State(LeasePolicy.NONE, 0, Map.of());
    @Nullable LeaseLedger ledger;
    boolean isRunning;
    boolean hasProposed;

    void beginRound() {
      if (isRunning || waiting.isEmpty()) {
        return;
      }
      isRunning = true;
      hasProposed = false;
      state = committed;
      int confirmed = waiting.size();
      later(() -> {
        for (int i = 0; i < confirmed && !hasProposed; i++) {
          waiting.remove().accept(this);
        }
        if (!hasProposed) {
          upkeep();
        }
        isRunning = false;
      });
    }

    LeaseLedger ledger() {
      if (ledger == null) {
        ledger = new LeaseLedger(now, /* electionNanos= */ Duration.ofSeconds(1).toNanos());
      }
      return ledger;
    }

    void grant(Node node, int obeyed, RegionLease asking, long asked) {
      if (ledger().grant(node.region, state.policy(), now)) {
        ledger().onObeyed(node.id, obeyed);
        int lastFailover = state.lastFailover(node.region);
        later(() -> asking.onGrant(asked, lastFailover));
      }
    }

    void set(LeasePolicy.Settings settings) {
      if (!ledger().isRevoking()) {
        propose(
            new State(state.policy().with(settings), state.homeVersion(), state.lastFailovers()));
      }
    }

    void revoke(Region region) {
      if (state.policy().isInForce()) {
        ledger().revoke(FailoverOrder.of(region));
      }
    }

    void upkeep() {
      LeasePolicy policy = state.policy();
      Optional<FailoverOrder> fenced = ledger().findFenced(policy, now);
      if (fenced.isPresent()) {
        Map<Region, Integer> failovers = new HashMap<>(state.lastFailovers());
        failovers.put(fenced.get().region(), state.homeVersion() + 1);
        propose(new State(policy, state.homeVersion() + 1, failovers));
        ledger().release(fenced.get().region());
      } else if (ledger().unaware(policy, nodes.stream().map(node -> node.id).toList()).isEmpty()) {
        propose(
            new State(policy.obeyed(policy.version()), state.homeVersion(), state.lastFailovers()));
      }
    }

    void propose(State next) {
      hasProposed = true;
      if (equals(leader)) {
        committed = next;
      }
    }
  }
}
