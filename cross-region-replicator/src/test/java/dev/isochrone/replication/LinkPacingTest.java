package dev.isochrone.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.row.ChangeBatch;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.Residency;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long changes wait at a sender whose peer is 80 ms away, in virtual time. */
class LinkPacingTest {
  private long roundTripMicros = 80_000;

  private final LinkTestScheduler scheduler = new LinkTestScheduler(1);
  private final ModelOutbox outbox = new ModelOutbox(new Origin(1));
  private final LinkSender sender =
      new LinkSender(
          new ChangeBatch.Source(new OriginPartition(new Origin(1), 0), 1, 1),
          new LinkSender.PeerScope(new Region("us-east"), Residency.ANYWHERE),
          LinkConfig.DEFAULT,
          0,
          0);
  private final List<Long> writtenNanos = new ArrayList<>();
  private int batchBytesMax = LinkConfig.DEFAULT.batchBytesMax();
  private long sent;
  private long waitNanosMax;

  @BeforeEach
  void open() {
    handle(new SenderEvent.Welcomed(1, new Inbox.Applied(0, HlcTimestamp.MIN), LinkTarget.CREDITS));
  }

  /** A short series ends before the first acknowledgement, so only the timer sends its rest. */
  @ParameterizedTest
  @ValueSource(ints = {20, 1_000})
  void send_writeEachMillisecond_noneWaitsForCredits(int writes) {
    for (int i = 0; i < writes; i++) {
      scheduler.after(i * 1_000L, () -> write(1));
    }

    scheduler.runUntil(() -> sent == writes, 100_000);

    assertThat(Duration.ofNanos(waitNanosMax)).isLessThan(Duration.ofMillis(20));
  }

  @Test
  void send_backlog_sendsFullBatchesAtOnce() {
    batchBytesMax = 1;

    write(100);

    assertThat(sent).isEqualTo(InFlightWindow.FULL_BATCHES_MAX);
  }

  @Test
  void send_handOverDelaysAcknowledgements_changesKeepLeaving() {
    roundTripMicros = 3_000_000;
    for (int i = 0; i < 300; i++) {
      scheduler.after(i * 10_000L, () -> write(1));
    }
    scheduler.runUntil(() -> sent == 300, 100_000);

    assertThat(Duration.ofNanos(waitNanosMax)).isLessThan(Duration.ofMillis(130));
  }

  private void write(int changes) {
    outbox.append(changes, scheduler.random());
    writtenNanos.addAll(Collections.nCopies(changes, scheduler.nowNanos()));
    handle(new SenderEvent.OutboxAdvanced(outbox.announced(), 0));
  }

  private void handle(SenderEvent event) {
    tick();
    sender.on(event).forEach(this::perform);
    sender
        .tickDueNanos()
        .ifPresent(due -> scheduler.after((due - scheduler.nowNanos()) / 1_000, this::tick));
  }

  private void tick() {
    sender.on(new SenderEvent.Tick(scheduler.nowNanos())).forEach(this::perform);
  }

  private void perform(SenderAction action) {
    if (action instanceof SenderAction.Read read) {
      handle(new SenderEvent.Read(outbox.read(read.from(), batchBytesMax)));
    } else if (action instanceof SenderAction.Send send) {
      waitNanosMax = Math.max(waitNanosMax, scheduler.nowNanos() - writtenNanos.get((int) sent));
      sent = send.batch().interval().to();
      SenderEvent ack =
          new SenderEvent.Acked(send.session(), sent, send.batch().closed(), HlcTimestamp.MIN);
      scheduler.after(roundTripMicros, () -> handle(ack));
    }
  }
}
