package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.isochrone.consensus.ApplyAbandonedException;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.PeerTermClient;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.StateSource;
import dev.isochrone.consensus.TestProposal;
import dev.isochrone.consensus.leadership.ConfirmationRounds;
import dev.isochrone.consensus.leadership.LeadershipConfirmer;
import dev.isochrone.consensus.leadership.Membership;
import dev.isochrone.consensus.leadership.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SerializedStateMachineTest {
  private static final MemberId SELF = new MemberId("m0");
  private static final MemberId LEADER = new MemberId("m1");
  private static final GroupId GROUP = new GroupId(new UUID(7, 7));
  private static final Timeouts NEVER = (wait, action) -> {};

  private final AtomicInteger fetches = new AtomicInteger();
  private final CompletableFuture<Throwable> stopped = new CompletableFuture<>();

  /** The next start needs the first state, to complete the install. Another fetch may delete it. */
  @Test
  void install_afterOneFailed_fetchesNothing() {
    SerializedStateMachine<TestProposal> member =
        member(
            new RecordingStateMachine() {
              @Override
              public void install(StateSource source) throws IOException {
                throw new IOException("disk full");
              }
            });

    assertThat(member.install(LEADER, source -> {}).join()).isEmpty();
    assertThat(member.install(LEADER, source -> {}).join()).isEmpty();

    assertThat(fetches).hasValue(1);
    member.endClose();
  }

  @Test
  void apply_abandonedBecauseTheServerStops_endsWithoutAnError() {
    AtomicInteger calls = new AtomicInteger();
    SerializedStateMachine<TestProposal> member =
        member(
            new RecordingStateMachine() {
              @Override
              public void apply(LogPosition at, ByteBuffer entry, @Nullable TestProposal proposal) {
                calls.incrementAndGet();
                throw new ApplyAbandonedException("the server stops");
              }
            });

    member.apply(new LogPosition(1, 0), ByteBuffer.allocate(0), null);
    member.apply(new LogPosition(1, 1), ByteBuffer.allocate(0), null);

    assertThat(calls).hasValue(1);
    assertThat(member.isStopped()).isTrue();
    member.endClose();
  }

  /** Ratis stops a member whose vote has moved in this way. */
  @Test
  void onStopped_dismissed_tellsTheListenerAndLogsNoError() {
    SerializedStateMachine<TestProposal> member = member(new RecordingStateMachine());
    Logger logger = (Logger) LoggerFactory.getLogger(SerializedStateMachine.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);

    member.onStopped(/* isDismissed= */ true);

    logger.detachAppender(log);
    assertThat(stopped).succeedsWithin(Duration.ofMinutes(1));
    assertThat(member.isStopped()).isTrue();
    assertThat(log.list)
        .noneMatch(line ->
            line.getLevel().equals(Level.ERROR)
                && line.getFormattedMessage().startsWith(GROUP.toString()));
    member.endClose();
  }

  private SerializedStateMachine<TestProposal> member(RecordingStateMachine state) {
    PeerTermClient silent = (member, answer) -> {};
    return new SerializedStateMachine<>(
        GROUP,
        state,
        new GroupContext(silent, from -> fetch(), (group, cause) -> stopped.complete(cause)),
        () -> 1,
        new LeadershipConfirmer(
            SELF,
            () -> 1,
            silent,
            new ConfirmationRounds<>(() -> Membership.of(List.of(SELF, LEADER)), 1),
            NEVER,
            Duration.ofSeconds(1)),
        new PendingProposals<>(1, 1));
  }

  private StateSource fetch() {
    fetches.incrementAndGet();
    return new StateSource() {
      @Override
      public LogPosition position() {
        return new LogPosition(1, 10);
      }

      @Override
      public InputStream open() {
        return InputStream.nullInputStream();
      }

      @Override
      public void close() {}
    };
  }
}
