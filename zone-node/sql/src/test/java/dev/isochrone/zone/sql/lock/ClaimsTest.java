package dev.isochrone.zone.sql.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.LockMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol between three nodes in Europe, which is the home, and one in Asia. */
class ClaimsTest {
  private static final Region EU = new Region("eu");
  private static final Region ASIA = new Region("asia");
  private static final LockName KEY = new LockName(LockName.Kind.ADVISORY, 1);
  private static final LockName TABLE = LockName.ofTable(7);

  private final Map<Region, Set<NodeId>> regions =
      new TreeMap<>(
          Map.of(
              EU,
              Set.of(new NodeId("a"), new NodeId("b"), new NodeId("c")),
              ASIA,
              Set.of(new NodeId("d"))));
  private final Map<NodeId, Node> nodes = new TreeMap<>();
  private final Set<Node> cutOff = new HashSet<>();
  private final Set<Node> stalled = new HashSet<>();
  private Set<Node> brokenLink = Set.of();
  private Set<Node> island = Set.of();
  private AdvisoryHomes homes = AdvisoryHomes.only(EU);
  private long millis = 1_000;
  private int callCount;
  private Consumer<Runnable> network = Runnable::run;
  private final Node a = new Node("a");
  private final Node b = new Node("b");
  private final Node c = new Node("c");
  private final Node d = new Node("d");

  @BeforeEach
  void collect() {
    pass(1);
    assertThat(d.claims.visit(TABLE, Set.of(EU))).isCompletedWithValue(true);
  }

  @Test
  void weakLock_sendsNothing_andBlocksAStrongOneElsewhere() {
    NamedLock reader = new NamedLock(TABLE, LockMode.ACCESS_SHARE);
    callCount = 0;
    assertThat(d.claims.visit(TABLE, Set.of(EU))).isCompletedWithValue(true);
    assertThat(d.weak.tryTake(reader)).isTrue();
    assertThat(callCount).isZero();
    assertThat(a.tryLock(TABLE, LockMode.ACCESS_EXCLUSIVE)).isEmpty();

    callCount = 0;
    d.weak.release(reader);
    assertThat(callCount).isZero();
    assertThat(a.tryLock(TABLE, LockMode.ACCESS_EXCLUSIVE)).isPresent();
  }

  @Test
  void tableLock_takesOneRoundOfCalls_andItsBidExcludesOthers() {
    callCount = 0;
    assertThat(a.tryLock(TABLE, LockMode.EXCLUSIVE)).isPresent();

    assertThat(callCount).isEqualTo(3);
    assertThat(b.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isEmpty();
    assertThat(b.tryLock(TABLE, LockMode.ACCESS_SHARE)).isPresent();
  }

  @Test
  void holder_isCutOff_losesItsLockBeforeAnotherGetsIt() {
    OwnClaim first = a.tryKey().orElseThrow();
    pass(30);
    assertThat(first.isLost()).isFalse();
    cutOff.add(a);
    pass(9);
    assertThat(first.isLost()).isTrue();
    assertThat(b.tryKey()).isEmpty();
    pass(4);
    assertThat(b.tryKey()).isPresent();
    cutOff.clear();
    pass(2);
    assertThat(first.isLost()).isTrue();
  }

  @Test
  void keepers_restart_voteOnlyOnceTheyKnowTheHolders() {
    OwnClaim held = d.tryKey().orElseThrow();
    a.restart();
    b.restart();
    assertThat(a.tryKey()).isEmpty();
    a.keeper.tick();
    b.keeper.tick();
    assertThat(a.tryKey()).isEmpty();
    d.release(held);
    assertThat(a.tryKey()).isPresent();
  }

  @Test
  void gateway_restarts_learnsTheLocksOfTables() {
    assertThat(a.tryLock(TABLE, LockMode.SHARE)).isPresent();
    d.restart();
    assertThat(d.keeper.started()).isNotDone();
    d.keeper.tick();
    assertThat(d.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isEmpty();
  }

  @Test
  void home_changes_grantsNothingUntilTheOldLeasesHaveEnded() {
    OwnClaim first = a.tryKey().orElseThrow();
    cutOff.add(d);
    homes = AdvisoryHomes.only(ASIA);
    assertThat(d.tryKey()).isEmpty();
    pass(13);
    assertThat(first.isLost()).isTrue();
    assertThat(d.tryKey()).isPresent();
  }

  @Test
  void tableLock_skipsSilentGateways_andFencesTheirWriters() {
    TransactionId early = c.newId();
    cutOff.add(c);
    OwnClaim held = a.tryLock(TABLE, LockMode.SHARE).orElseThrow();
    assertThat(c.tryLock(TABLE, LockMode.EXCLUSIVE)).isEmpty();
    assertThat(b.keeper.isFenced(c.newId(), 7)).isTrue();
    assertThat(b.keeper.isFenced(early, 8)).isFalse();
    assertThat(b.keeper.isFenced(d.newId(), 7)).isFalse();
    cutOff.add(d);
    pass(9);
    assertThat(b.keeper.isFenced(d.newId(), 7)).isTrue();

    a.release(held);
    assertThat(b.keeper.isFenced(early, 7)).isTrue();
    assertThat(b.keeper.isFenced(c.newId(), 7)).isFalse();
  }

  @Test
  void release_missesAKeeper_isRepeated() {
    OwnClaim held = a.tryLock(TABLE, LockMode.SHARE).orElseThrow();
    cutOff.add(d);
    a.release(held);
    cutOff.clear();
    pass(1);
    assertThat(d.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isPresent();
  }

  @Test
  void gateway_restartsApartFromTheHolder_learnsItsLockFromTheHome() {
    assertThat(a.tryLock(TABLE, LockMode.SHARE)).isPresent();
    brokenLink = Set.of(a, d);
    cutOff.add(d);
    d.restart();
    pass(1);
    assertThat(d.keeper.hasCollected(() -> Set.of(EU))).isFalse();
    assertThat(d.keeper.hasCollected(() -> Set.of(EU, ASIA))).isTrue();
    cutOff.clear();
    pass(1);
    assertThat(d.keeper.hasCollected(() -> Set.of(EU))).isTrue();
    assertThat(d.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isEmpty();
  }

  @Test
  void tableLock_withoutGuests_waitsForNoOtherRegion_andALateGuestLearnsIt() {
    LockName local = LockName.ofTable(8);
    stalled.add(d);
    var bid = a.bid(local, LockMode.ACCESS_EXCLUSIVE);
    assertThat(bid).isDone();
    OwnClaim held = bid.join().orElseThrow();
    assertThat(held.get().skipped()).isEmpty();
    assertThat(a.claims.keepOnly(Map.of(held, held.get().held()))).isDone();

    assertThat(d.claims.visit(local, Set.of(EU))).isCompletedWithValue(true);
    assertThat(d.weak.tryTake(new NamedLock(local, LockMode.ACCESS_SHARE))).isFalse();
    assertThat(a.claims.keepOnly(Map.of(held, Set.of()))).isNotDone();
    assertThat(a.bid(local, LockMode.ACCESS_EXCLUSIVE)).isNotDone();
  }

  @Test
  void home_restarts_learnsItsGuestsAgain() {
    assertThat(d.weak.tryTake(new NamedLock(TABLE, LockMode.ROW_EXCLUSIVE))).isTrue();
    List.of(a, b, c).forEach(Node::restart);
    pass(1);
    assertThat(a.tryLock(TABLE, LockMode.SHARE)).isEmpty();
    assertThat(a.tryLock(TABLE, LockMode.SHARE_UPDATE_EXCLUSIVE)).isPresent();
  }

  @Test
  void leader_apartFromTheHolder_learnsTheFenceFromItsNeighbors() {
    brokenLink = Set.of(d, c);
    cutOff.add(c);
    OwnClaim held = d.tryLock(TABLE, LockMode.SHARE).orElseThrow();
    cutOff.clear();
    assertThat(c.keeper.isFenced(c.newId(), 7)).isFalse();
    pass(1);
    assertThat(c.keeper.isFenced(c.newId(), 7)).isTrue();
    d.release(held);
    assertThat(c.keeper.isFenced(c.newId(), 7)).isFalse();
  }

  @Test
  void node_hasMissedAWholeLock_collectsItsFence_alsoAfterTheOthersHaveRestarted() {
    TransactionId writer = c.newId();
    cutOff.add(c);
    a.release(a.tryLock(TABLE, LockMode.SHARE).orElseThrow());
    List.of(a, b).forEach(Node::restart);
    pass(13);
    assertThat(c.claims.collectFences()).isCompletedWithValue(false);
    cutOff.clear();
    assertThat(c.keeper.isFenced(writer, 7)).isFalse();

    assertThat(c.claims.collectFences()).isCompletedWithValue(true);

    assertThat(c.keeper.isFenced(writer, 7)).isTrue();
    assertThat(c.keeper.isFenced(c.newId(), 7)).isFalse();
  }

  @Test
  void fence_withoutARelease_stopsWritersThatBeganAfterTheLastRenewal() {
    cutOff.add(c);
    assertThat(a.tryLock(TABLE, LockMode.SHARE)).isPresent();
    TransactionId writer = c.newId();
    cutOff.add(a);
    pass(13);

    assertThat(b.keeper.isFenced(writer, 7)).isTrue();
    assertThat(b.keeper.isFenced(c.newId(), 7)).isFalse();
  }

  @Test
  void take_noMajorityStoresTheFence_fails() {
    cutOff.add(c);
    OwnClaim own = a.claim(TABLE);
    var request = new Claim.Request(LockMode.SHARE, a.now(), /* isBid= */ true);
    Claims.Round bid = a.claims.ask(own, request, Duration.ZERO).join();
    cutOff.add(b);

    assertThat(a.claims.take(own, LockMode.SHARE, bid)).isCompletedWithValue(false);
  }

  @Test
  void home_restartsWhileAGuestIsCutOff_fencesItAndLaterAsksIt() {
    TransactionId writer = d.newId();
    assertThat(d.weak.tryTake(new NamedLock(TABLE, LockMode.ROW_EXCLUSIVE))).isTrue();
    cutOff.add(d);
    List.of(a, b, c).forEach(Node::restart);
    pass(13);

    a.release(a.tryLock(TABLE, LockMode.SHARE).orElseThrow());
    assertThat(b.keeper.isFenced(writer, 7)).isTrue();
    cutOff.clear();
    pass(1);
    assertThat(a.tryLock(TABLE, LockMode.SHARE)).isEmpty();
  }

  @Test
  void queuedRequest_ofACutOffGateway_isNoHolder_andExpiresSoon() {
    assertThat(a.tryLock(TABLE, LockMode.ACCESS_SHARE)).isPresent();
    assertThat(d.queue(LockMode.ACCESS_EXCLUSIVE).areHolders()).isTrue();
    assertThat(b.queue(LockMode.ACCESS_SHARE).areHolders()).isFalse();
    pass(5);
    assertThat(a.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isEmpty();
    cutOff.add(d);
    pass(4);
    assertThat(a.tryLock(TABLE, LockMode.ROW_EXCLUSIVE)).isPresent();
  }

  @Test
  void home_changes_holderThatReachesItKeepsItsLock() {
    OwnClaim held = a.tryKey().orElseThrow();
    homes = AdvisoryHomes.only(ASIA);
    pass(20);
    assertThat(held.isLost()).isFalse();
    assertThat(d.tryKey()).isEmpty();
  }

  @Test
  void threeHomes_oneIsCutOff_othersKeepAndGrantLocksAtOnce() {
    Node e = joinThirdHome();
    OwnClaim held = d.tryKey().orElseThrow();
    cutOff.addAll(List.of(a, b, c));
    pass(30);
    assertThat(held.isLost()).isFalse();
    assertThat(e.tryKey()).isEmpty();

    d.release(held);
    assertThat(a.tryKey()).isEmpty();
    assertThat(e.tryKey()).isPresent();
  }

  @Test
  void threeHomes_holderIsCutOffWithMostNodes_losesItsLockBeforeAnotherGetsIt() {
    Node e = joinThirdHome();
    OwnClaim held = a.tryKey().orElseThrow();
    island = Set.of(a, b, c);
    pass(9);
    assertThat(held.isLost()).isTrue();
    assertThat(e.tryKey()).isEmpty();
    pass(4);
    assertThat(e.tryKey()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void homes_becomeAMajorityByAJointQuorum_pauseOnlyIfAHolderIsSilent(boolean isSilent) {
    Node e = joinThirdHome();
    homes = AdvisoryHomes.only(EU);
    pass(14);
    assertThat(a.tryKey()).isPresent();
    island = isSilent ? Set.of(a, b, c) : Set.of();
    homes = new AdvisoryHomes(regions.keySet(), Optional.of(EU));
    assertThat(e.tryKey()).isEmpty();
    homes = new AdvisoryHomes(regions.keySet(), Optional.empty());
    assertThat(e.tryKey()).isEmpty();

    pass(1);
    assertThat(e.tryKey()).isEmpty();
    LockName other = new LockName(LockName.Kind.ADVISORY, 2);
    assertThat(e.tryLock(other, LockMode.EXCLUSIVE).isEmpty()).isEqualTo(isSilent);
  }

  private Node joinThirdHome() {
    regions.put(new Region("us"), Set.of(new NodeId("e")));
    homes = new AdvisoryHomes(regions.keySet(), Optional.empty());
    Node e = new Node("e");
    pass(14);
    return e;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bids_raceInAnyOrderOfMessages_exactlyOneWins(boolean isTable) {
    List<Runnable> underWay = new ArrayList<>();
    network = underWay::add;
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      LockName name = new LockName(isTable ? LockName.Kind.TABLE : LockName.Kind.ADVISORY, seed);
      List<CompletableFuture<Optional<OwnClaim>>> bids = new ArrayList<>();
      nodes
          .values()
          .forEach(node -> underWay.add(() -> bids.add(node.bid(name, LockMode.EXCLUSIVE))));
      while (!underWay.isEmpty()) {
        underWay.remove(random.nextInt(underWay.size())).run();
      }
      assertThat(bids)
          .as("seed %s", seed)
          .allMatch(CompletableFuture::isDone)
          .filteredOn(bid -> bid.join().isPresent())
          .hasSize(1);
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      millis += 1_000;
      for (Node node : nodes.values()) {
        node.keeper.tick();
        node.claims.renew();
      }
    }
  }

  private final class Node implements LockEnvironment {
    private final NodeId id;
    LockKeeper keeper;
    Claims claims;
    WeakLocks weak;

    Node(String name) {
      id = new NodeId(name);
      nodes.put(id, this);
      restart();
    }

    private void restart() {
      List<WeakLocks> owners = new ArrayList<>();
      keeper = new LockKeeper(this, owners);
      weak = new WeakLocks(newId(), keeper);
      owners.add(weak);
      claims = new Claims(this, keeper);
    }

    TransactionId newId() {
      return new TransactionId(now(), new Origin(1), id);
    }

    OwnClaim claim(LockName name) {
      OwnClaim own = claims.create(newId(), name);
      own.setTableHomes(Set.of(EU));
      return own;
    }

    Optional<OwnClaim> tryKey() {
      return tryLock(KEY, LockMode.EXCLUSIVE);
    }

    Optional<OwnClaim> tryLock(LockName name, LockMode mode) {
      return bid(name, mode).join();
    }

    CompletableFuture<Optional<OwnClaim>> bid(LockName name, LockMode mode) {
      OwnClaim own = claim(name);
      return claims
          .ask(own, new Claim.Request(mode, now(), /* isBid= */ true), Duration.ofMinutes(1))
          .thenApply(round -> {
            if (!round.vote().isFree()) {
              release(own);
              return Optional.empty();
            }
            var _ = claims.take(own, mode, round);
            return Optional.of(own);
          });
    }

    Vote queue(LockMode mode) {
      var request = new Claim.Request(mode, now(), /* isBid= */ false);
      return claims.ask(claim(TABLE), request, Duration.ZERO).join().vote();
    }

    void release(OwnClaim own) {
      var _ = claims.keepOnly(Map.of(own, Set.of()));
    }

    @Override
    public NodeId self() {
      return id;
    }

    @Override
    public Ticker ticker() {
      return () -> millis * 1_000_000;
    }

    @Override
    public HlcTimestamp now() {
      return HlcTimestamp.of(++millis, 0);
    }

    @Override
    public Set<NodeId> nodes() {
      return ImmutableSortedSet.copyOf(Iterables.concat(regions.values()));
    }

    @Override
    public Map<Region, Set<NodeId>> regions() {
      return Maps.transformValues(regions, TreeSet::new);
    }

    @Override
    public AdvisoryHomes advisoryHomes() {
      return homes;
    }

    @Override
    public boolean servesAdvisoryHome() {
      return homes.all().stream()
          .anyMatch(home -> regions.getOrDefault(home, Set.of()).contains(id));
    }

    @Override
    public LockPeer peer(NodeId other) {
      Node to = Objects.requireNonNull(nodes.get(other));
      return new LockPeer() {
        @Override
        public CompletableFuture<Optional<Vote>> ask(Claim claim, Duration patience) {
          return call(to, () -> to.keeper.ask(claim, patience));
        }

        @Override
        public CompletableFuture<Optional<Receipt>> publish(List<Claim> all) {
          return call(to, () -> to.keeper.publish(all));
        }

        @Override
        public CompletableFuture<Optional<List<Claim>>> visit(NodeId guest, LockName table) {
          return call(to, () -> to.keeper.visit(guest, table));
        }

        @Override
        public CompletableFuture<Optional<List<Claim>>> fences() {
          return call(to, to.keeper::fences);
        }

        @Override
        public CompletableFuture<Optional<Collected>> collect() {
          return call(to, to.keeper::collect);
        }
      };
    }

    private <T> CompletableFuture<Optional<T>> call(
        Node to, Supplier<CompletableFuture<Optional<T>>> serve) {
      callCount++;
      if (stalled.contains(to)) {
        return new CompletableFuture<>();
      }
      return cutOff.contains(this)
              || cutOff.contains(to)
              || brokenLink.equals(Set.of(this, to))
              || island.contains(this) != island.contains(to)
          ? CompletableFuture.completedFuture(Optional.empty())
          : CompletableFuture.completedFuture(true)
              .thenComposeAsync(any -> serve.get(), network::accept)
              .thenApplyAsync(answer -> answer, network::accept);
    }
  }
}
