package dev.isochrone.zone.health.watchdog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.MemberStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated // It reads the log, which other tests write to.
class WatchdogTest {
  private static final int PARTITION = 4;
  private static final MemberId SELF = new MemberId("a");

  private final AtomicLong nowNanos = new AtomicLong();
  private final List<PartitionStuckException> recorded = new CopyOnWriteArrayList<>();
  private final List<PartitionStuckException> terminated = new CopyOnWriteArrayList<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private volatile ProgressSample progressSample = follower(70);
  private Duration exitRecordMax = Duration.ofMinutes(1);

  @BeforeEach
  void listen() {
    log.start();
    logger().setLevel(Level.INFO);
    logger().addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger().detachAppender(log);
    logger().setLevel(null);
  }

  @Test
  void stuckReplica_isLoggedWithThreadDump_recordedAndTerminatedOnce() {
    try (Watchdog watchdog = start(() -> progressSample, recorded::add)) {
      progressSample = stopped();
      await().until(() -> !terminated.isEmpty());
      assertThat(watchdog.laggingMembers(PARTITION)).isEmpty();
    }

    assertThat(terminated)
        .singleElement()
        .satisfies(e -> assertThat(e).hasMessageContaining("partition 4 is stuck"));
    assertThat(recorded).isEqualTo(terminated);
    assertThat(messages(Level.ERROR)).hasSize(2);
    assertThat(messages(Level.ERROR).get(0)).contains("committed 70, applied 70");
    assertThat(messages(Level.ERROR).get(1)).contains("\"test-watchdog\"");
  }

  /** The disk that hangs may be what made the replica stuck. */
  @Tag("ci")
  @Test
  void terminate_exitRecordHangs_processStillEnds() {
    CountDownLatch never = new CountDownLatch(1);
    progressSample = stopped();
    exitRecordMax = Duration.ofMillis(100);
    ExitRecorder hanging =
        e -> {
          recorded.add(e);
          awaitQuietly(never);
        };
    try (Watchdog watchdog = start(() -> progressSample, hanging)) {
      await().until(() -> !recorded.isEmpty() && !terminated.isEmpty());
      assertThat(watchdog.laggingMembers(PARTITION)).isEmpty();
    } finally {
      never.countDown();
    }
  }

  @Test
  void terminate_exitRecordFails_processStillEnds() {
    progressSample = stopped();
    try (Watchdog watchdog =
        start(
            () -> progressSample,
            e -> {
              throw new IOException("no room");
            })) {
      await().until(() -> !terminated.isEmpty());
      assertThat(watchdog.laggingMembers(PARTITION)).isEmpty();
    }
  }

  @Tag("ci")
  @Test
  void laggingReplica_isLoggedOncePerEpisode() {
    try (Watchdog watchdog = start(() -> progressSample, recorded::add)) {
      progressSample = follower(90);
      await().until(() -> watchdog.laggingMembers(PARTITION).containsKey(SELF));
      Duration first = laggingFor(watchdog);
      await().until(() -> laggingFor(watchdog).compareTo(first) > 0);
      progressSample = follower(70);
      await().until(() -> watchdog.laggingMembers(PARTITION).isEmpty());
      progressSample = follower(90);
      await().until(() -> !watchdog.laggingMembers(PARTITION).isEmpty());
      assertThat(watchdog.laggingMembers(PARTITION + 1)).isEmpty();
    }

    assertThat(terminated).isEmpty();
    assertThat(messages(Level.WARN))
        .hasSize(2)
        .allSatisfy(text -> assertThat(text).contains("partition 4: a has applied no log entries"));
    assertThat(messages(Level.INFO)).containsExactly("partition 4: a applies log entries again");
  }

  /** A failed sample says nothing about the replica; the next successful one does. */
  @Test
  void sampleThrows_isLoggedOnceAndRetried() {
    CountDownLatch attempts = new CountDownLatch(3);
    Supplier<ProgressSample> failingSample =
        () -> {
          attempts.countDown();
          if (attempts.getCount() > 0) {
            throw new IllegalStateException("not now");
          }
          return stopped();
        };
    try (Watchdog watchdog = start(failingSample, recorded::add)) {
      await().until(() -> !terminated.isEmpty());
      assertThat(watchdog.laggingMembers(PARTITION)).isEmpty();
    }

    assertThat(messages(Level.WARN))
        .containsExactly("partition 4: could not read the progress of the replica");
  }

  @Test
  void close_stopsMonitoring() {
    Watchdog watchdog = start(() -> progressSample, recorded::add);
    watchdog.close();
    progressSample = stopped();
    watchdog.close();

    assertThat(terminated).isEmpty();
  }

  private interface ExitRecorder {
    void record(PartitionStuckException e) throws IOException;
  }

  private Watchdog start(Supplier<ProgressSample> sample, ExitRecorder recorder) {
    List<Watchdog.Target> targets = List.of(new Watchdog.Target(PARTITION, SELF, sample, () -> {}));
    return Watchdog.start(
        "test-watchdog",
        () -> targets,
        new WatchdogConfig(
            /* interval= */ Duration.ofMillis(10),
            /* sampleGapMax= */ Duration.ofSeconds(2),
            /* stoppedMax= */ Duration.ofMillis(100),
            /* stuckMax= */ Duration.ofDays(1),
            /* laggingMax= */ Duration.ofSeconds(2),
            exitRecordMax,
            /* dumpCharsMax= */ 100_000),
        () -> nowNanos.addAndGet(Duration.ofMillis(100).toNanos()), // Moves with each sample.
        new Watchdog.StuckReplicaHandler() {
          @Override
          public void record(PartitionStuckException e) throws IOException {
            recorder.record(e);
          }

          @Override
          public void terminate(PartitionStuckException e) {
            terminated.add(e);
          }
        });
  }

  private static Duration laggingFor(Watchdog watchdog) {
    return watchdog.laggingMembers(PARTITION).getOrDefault(SELF, Duration.ZERO);
  }

  @Test
  void missing_reportsSilentMembersAndMissingLeader() {
    try (Watchdog watchdog = start(() -> progressSample, recorded::add)) {
      MemberId other = new MemberId("b");
      progressSample =
          new ProgressSample(
              new MemberStatus(
                  true,
                  3,
                  70,
                  70,
                  70,
                  new MemberStatus.Leader(
                      new TreeMap<>(), new TreeMap<>(Map.of(other, Duration.ofSeconds(9))))),
              true,
              false,
              /* isFlushing= */ false);
      await()
          .untilAsserted(() ->
              assertThat(watchdog.missing(PARTITION).silentMembers())
                  .containsExactly(Map.entry(other, Duration.ofSeconds(9))));
      assertThat(watchdog.missing(PARTITION).leaderless()).isZero();

      progressSample =
          new ProgressSample(
              new MemberStatus(true, 3, 70, 70, 70, new MemberStatus.Disconnected()),
              false,
              false,
              /* isFlushing= */ false);
      await()
          .untilAsserted(() -> assertThat(watchdog.missing(PARTITION).leaderless()).isPositive());
      assertThat(watchdog.missing(PARTITION).silentMembers()).isEmpty();

      progressSample = follower(70);
      await().untilAsserted(() -> assertThat(watchdog.missing(PARTITION).leaderless()).isZero());
      assertThat(watchdog.missing(PARTITION + 1).leaderless()).isZero();
    }
  }

  private List<String> messages(Level level) {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLevel().equals(level))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private static Logger logger() {
    return (Logger) LoggerFactory.getLogger(Watchdog.class);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      assertThat(latch.await(1, TimeUnit.HOURS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ProgressSample follower(long leaderCommitIndex) {
    return new ProgressSample(
        new MemberStatus(true, 3, 70, 70, 70, new MemberStatus.Follower(leaderCommitIndex)),
        false,
        false,
        /* isFlushing= */ false);
  }

  private static ProgressSample stopped() {
    return new ProgressSample(
        new MemberStatus(
            false,
            3,
            70,
            70,
            70,
            new MemberStatus.Leader(new TreeMap<>(), Collections.emptySortedMap())),
        true,
        false,
        /* isFlushing= */ false);
  }
}
