package dev.isochrone.zone.partition.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.PeerQuorum;
import dev.isochrone.zone.store.record.PeerProgress;
import dev.isochrone.zone.store.record.PeerProgress.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class PeerWaitsTest {
  private static final int PEERS = 4;

  private final PeerWaits waits = new PeerWaits();
  private final SortedMap<Origin, PeerProgress> progress = new TreeMap<>();
  private final List<Expected> all = new ArrayList<>();
  private long nanos;

  /** A wait, and whether it must have ended by now according to the rules alone. */
  private static final class Expected {
    final PeerQuorum quorum;
    final long endNanos;
    final CompletableFuture<List<Origin>> actual;
    boolean isOver;

    Expected(PeerQuorum quorum, long endNanos, CompletableFuture<List<Origin>> actual) {
      this.quorum = quorum;
      this.endNanos = endNanos;
      this.actual = actual;
    }
  }

  @ForSeeds
  void waits_randomEvents_endExactlyWhenMetExpiredOrNotLeading(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (int peer = 1; peer <= PEERS; peer++) {
      progress.put(new Origin(peer), new PeerProgress(State.ACTIVE, 0));
    }
    waits.onApplied(new TreeMap<>(progress));
    for (int step = 0; step < 300; step++) {
      switch (random.nextInt(4)) {
        case 0 -> await(random);
        case 1, 2 -> {
          acknowledge(random);
          waits.onApplied(new TreeMap<>(progress));
        }
        default -> {
          nanos += random.nextInt(10);
          boolean isLeader = random.nextInt(20) > 0;
          all.forEach(wait -> wait.isOver |= !isLeader || nanos >= wait.endNanos);
          waits.tick(isLeader);
        }
      }
      all.forEach(wait -> wait.isOver |= reached(wait.quorum).size() >= wait.quorum.required());
      assertThat(all)
          .allSatisfy(wait -> assertThat(wait.actual.isDone()).isEqualTo(wait.isOver))
          .filteredOn(wait -> wait.isOver)
          .allSatisfy(wait -> assertThat(reached(wait.quorum)).containsAll(wait.actual.join()));
      all.removeIf(wait -> wait.isOver);
    }
  }

  /** A copy begins with the outbox acknowledged up to its end, although the peer lacks rows. */
  @Test
  void await_peerGetsCopy_hasEarlierChangesOnceCopyIsComplete() {
    Origin peer = new Origin(1);
    PeerProgress copying = PeerProgress.ofNewRegion().copying(/* outboxLast= */ 10);
    TimeLimit noDeadline = new TimeLimit(() -> 0, 1);

    waits.onApplied(new TreeMap<>(Map.of(peer, copying)));
    var before = waits.await(new PeerQuorum(List.of(peer), 1, /* sequence= */ 10), noDeadline);
    var after = waits.await(new PeerQuorum(List.of(peer), 1, /* sequence= */ 11), noDeadline);
    assertThat(before).isNotDone();
    assertThat(after).isNotDone();

    waits.onApplied(new TreeMap<>(Map.of(peer, copying.acknowledged(11))));
    assertThat(before).isNotDone();
    assertThat(after).isCompleted();

    PeerProgress copied = copying.with(copying.copy().orElseThrow().ended(/* outboxLast= */ 20));
    waits.onApplied(new TreeMap<>(Map.of(peer, copied.acknowledged(19))));
    assertThat(before).isNotDone();
    waits.onApplied(new TreeMap<>(Map.of(peer, copied.acknowledged(20))));
    assertThat(before).isCompletedWithValue(List.of(peer));
  }

  private void await(RandomGenerator random) {
    List<Origin> peers = progress.keySet().stream().filter(peer -> random.nextInt(4) > 0).toList();
    PeerQuorum quorum =
        new PeerQuorum(peers, random.nextInt(peers.size() + 1), random.nextInt(100));
    long endNanos = nanos + 1 + random.nextInt(50);
    all.add(
        new Expected(quorum, endNanos, waits.await(quorum, new TimeLimit(() -> nanos, endNanos))));
  }

  private void acknowledge(RandomGenerator random) {
    Origin peer = new Origin(1 + random.nextInt(PEERS));
    State state = random.nextInt(10) == 0 ? State.NEEDS_BOOTSTRAP : State.ACTIVE;
    int applied = random.nextInt(5);
    progress.computeIfPresent(
        peer, (same, old) -> new PeerProgress(state, old.acknowledged() + applied));
  }

  /** The peers that have everything and still receive changes. */
  private List<Origin> reached(PeerQuorum quorum) {
    List<Origin> reached = new ArrayList<>();
    progress.forEach((peer, state) -> {
      if (quorum.peers().contains(peer)
          && state.state() == State.ACTIVE
          && state.acknowledged() >= quorum.sequence()) {
        reached.add(peer);
      }
    });
    return reached;
  }
}
