package dev.isochrone.client.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.request.SessionSequence;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SequenceTrackerTest {
  private static final HlcTimestamp OPENED = HlcTimestamp.of(5, 0);

  private final SequenceTracker tracker = new SequenceTracker(7, OPENED);

  @Test
  void sequences_startAtOne_andContainLowestUnanswered() {
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 1, 1));
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 2, 1));
    tracker.done(2);
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 3, 1));
    tracker.done(1);
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 4, 3));
  }

  @Test
  void done_twice_throws() {
    tracker.assign();
    tracker.assign();
    tracker.done(2);

    assertThatThrownBy(() -> tracker.done(2)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> tracker.done(3)).isInstanceOf(IllegalStateException.class);
    tracker.done(1);
    assertThatThrownBy(() -> tracker.done(1)).isInstanceOf(IllegalStateException.class);
  }

  /**
   * Even if many later sequences are answered: otherwise a server would have to forget the lowest
   * one.
   */
  @Test
  void assign_windowFull_returnsNullUntilLowestIsDone() {
    for (int i = 0; i < SequenceTracker.WINDOW; i++) {
      assertThat(tracker.assign()).isNotNull();
    }
    assertThat(tracker.assign()).isNull();
    assertThat(tracker.done(2)).isFalse();
    assertThat(tracker.assign()).isNull();

    assertThat(tracker.done(1)).isTrue();

    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 4_097, 3));
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 4_098, 3));
    assertThat(tracker.assign()).isNull();
  }

  /**
   * Compares the tracker with a model, the set of outstanding sequences. Often the window is full
   * or nearly full.
   */
  @ForSeeds(200)
  void randomSequences_matchSetModel(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    int outstandingMax = 1 + random.nextInt(SequenceTracker.WINDOW + 100);
    TreeSet<Long> outstanding = new TreeSet<>();
    long next = 1;
    for (int i = 0; i < 12_000; i++) {
      if (outstanding.size() < outstandingMax && random.nextInt(5) > 0) {
        long lowest = outstanding.isEmpty() ? next : outstanding.first();
        @Nullable SessionSequence sequence = tracker.assign();
        if (next - lowest == SequenceTracker.WINDOW) {
          assertThat(sequence).isNull();
        } else {
          assertThat(sequence).isEqualTo(new SessionSequence(7, OPENED, next, lowest));
          outstanding.add(next++);
        }
      }
      if (!outstanding.isEmpty() && random.nextInt(3) == 0) {
        long done = random.nextInt(4) > 0 ? outstanding.first() : any(outstanding, random);
        boolean wasFull = next - outstanding.first() == SequenceTracker.WINDOW;
        outstanding.remove(done);
        long lowest = outstanding.isEmpty() ? next : outstanding.first();
        assertThat(tracker.done(done)).isEqualTo(wasFull && next - lowest < SequenceTracker.WINDOW);
      }
    }
  }

  @Test
  void assign_concurrently_returnsDistinctSequences() throws Exception {
    List<Thread> threads = new ArrayList<>();
    List<List<Long>> sequencesByThread = new ArrayList<>();
    for (int t = 0; t < 4; t++) {
      List<Long> sequences = new ArrayList<>();
      sequencesByThread.add(sequences);
      threads.add(
          new Thread(() -> {
            for (int i = 0; i < 20_000; i++) {
              SessionSequence sequence = tracker.assign();
              while (sequence == null) { // One slow thread can keep the window full.
                Thread.onSpinWait();
                sequence = tracker.assign();
              }
              sequences.add(sequence.sequence());
              tracker.done(sequence.sequence());
            }
          }));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join(60_000);
    }

    assertThat(sequencesByThread.stream().flatMap(List::stream))
        .doesNotHaveDuplicates()
        .hasSize(80_000);
    assertThat(tracker.assign()).isEqualTo(new SessionSequence(7, OPENED, 80_001, 80_001));
  }

  private static long any(NavigableSet<Long> outstanding, RandomGenerator random) {
    long first = outstanding.first();
    Long sequence = outstanding.ceiling(first + random.nextLong(outstanding.last() - first + 1));
    return Optional.ofNullable(sequence).orElse(first);
  }
}
