package dev.isochrone.zone.partition.replica;

import static dev.isochrone.zone.partition.Entries.REMOTE;
import static dev.isochrone.zone.partition.Entries.at;
import static dev.isochrone.zone.partition.Entries.change;
import static dev.isochrone.zone.partition.Entries.put;
import static dev.isochrone.zone.partition.Entries.version;
import static dev.isochrone.zone.partition.Entries.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.HybridClock;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Change;
import dev.isochrone.testing.ForSeeds;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.Entries;
import dev.isochrone.zone.partition.outbox.OutboxCommand;
import dev.isochrone.zone.partition.state.LogEntry;
import dev.isochrone.zone.partition.state.LogEntryCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimestampAssignerTest {
  private long wallMillis = 1_000;
  private HlcTimestamp lastApplied = HlcTimestamp.MIN;
  private final HybridClock clock = HybridClock.unbounded(() -> wallMillis, HybridClock.OFFSET_MAX);
  private final TimestampAssigner assigner = new TimestampAssigner(clock, () -> lastApplied);

  @Test
  void assign_nothingAhead_usesWallClock() {
    assertThat(assign(write(put(1, 1))).at()).isEqualTo(at(1_000));
  }

  @Test
  void assign_severalWrites_closesLastTimestamp() {
    LogEntry entry =
        assign(write(put(1, 1)), new OutboxCommand.PeerAcked(REMOTE, 1), write(put(2, 2)));

    assertThat(entry.closed()).isEqualTo(entry.at().next());
    assertThat(assign().at()).isEqualTo(entry.closed().next());
  }

  @Test
  void assign_entryWithoutCommands_usesOneTimestamp() {
    LogEntry close = assign();

    assertThat(close.closed()).isEqualTo(close.at());
    assertThat(assign().at()).isEqualTo(close.at().next());
  }

  @Test
  void assign_clockAhead_isAboveClock() {
    clock.ratchet(at(5_000));

    assertThat(assign().at()).isEqualTo(at(5_000).next());
  }

  @Test
  void assign_previousLeaderAhead_isAboveAppliedEntries() {
    lastApplied = at(9_000);

    assertThat(assign().at()).isEqualTo(at(9_000).next());
  }

  @Test
  void assign_wallClockGoesBack_isAbovePreviousEntry() {
    LogEntry first = assign(write(put(1, 1)), write(put(2, 2)));
    wallMillis = 10;

    assertThat(assign().at()).isGreaterThan(first.end());
  }

  @Test
  void assign_remoteBatch_isAboveItsTimestamps() {
    assertThat(
            assign(
                    Entries.from(
                        REMOTE,
                        0,
                        2_000,
                        change(1, 1, version(7_000, REMOTE), 1),
                        change(2, 2, version(3_000, REMOTE), 1)))
                .at())
        .isEqualTo(at(7_000).next());

    assertThat(assign(write(put(1, 1)), Entries.from(REMOTE, 2, 8_000)).at())
        .isEqualTo(at(8_000).next());
  }

  @ForSeeds(50)
  void assign_damagedRecord_isIgnored(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    Change good = change(1, 1, version(4_000, REMOTE), 1);
    byte[] record = change(2, 2, version(9_000, REMOTE), 1).record().toArray();
    record[random.nextInt(record.length)] ^= (byte) (1 << random.nextInt(8));
    Bytes bytes = Bytes.wrap(record).slice(0, random.nextInt(record.length + 1));

    LogEntry entry =
        assign(Entries.from(REMOTE, 0, 10, good, new Change(2, Entries.key(2), bytes)));

    assertThat(entry.at()).isEqualTo(at(4_000).next());
  }

  @ForSeeds(50)
  void assign_randomEntries_timestampsIncreaseAndAreEncoded(long seed) throws FormatException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    HlcTimestamp end = HlcTimestamp.MIN;
    for (int i = 0; i < 40; i++) {
      wallMillis += random.nextInt(-3, 4);
      lastApplied = random.nextBoolean() ? end : lastApplied;
      ProposalBatch batch = batch(commands(random));
      assigner.assignTimestamps(batch);

      LogEntry entry = batch.logEntry();
      assertThat(entry.at()).isGreaterThan(end);
      assertThat(entry.closed()).isEqualTo(entry.end());
      assertThat(LogEntryCodec.decode(ByteBuffer.wrap(batch.entry()))).isEqualTo(entry);
      end = entry.end();
    }
    assertThat(clock.latest()).isEqualTo(end);
  }

  @Test
  void logEntry_batchNeverAppended_throws() {
    ProposalBatch batch = batch(List.of());

    assertThatThrownBy(batch::logEntry).isInstanceOf(IllegalStateException.class);
  }

  private List<Command> commands(RandomGenerator random) {
    return Stream.<Command>generate(() ->
            random.nextBoolean()
                ? write(put(random.nextInt(5), 1))
                : Entries.from(
                    REMOTE,
                    0,
                    wallMillis + random.nextInt(5),
                    change(1, 1, version(wallMillis + random.nextInt(5), REMOTE), 1)))
        .limit(random.nextInt(4))
        .toList();
  }

  private LogEntry assign(Command... commands) {
    ProposalBatch batch = batch(List.of(commands));
    assigner.assignTimestamps(batch);
    return batch.logEntry();
  }

  private static ProposalBatch batch(List<Command> commands) {
    return new ProposalBatch(
        commands.stream()
            .map(command ->
                new ProposalBatch.Pending(
                    command, command.encode(), /* deadline= */ null, new CompletableFuture<>()))
            .toList());
  }
}
