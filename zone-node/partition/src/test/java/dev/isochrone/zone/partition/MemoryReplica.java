package dev.isochrone.zone.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.zone.partition.preamble.PreambleCommand;
import dev.isochrone.zone.partition.retention.RetentionCommand;
import dev.isochrone.zone.partition.split.SlotTransferReader;
import dev.isochrone.zone.partition.state.PartitionState;
import dev.isochrone.zone.store.PartitionStore;
import dev.isochrone.zone.store.RecoveryPoints;
import dev.isochrone.zone.store.StoreConfig;
import dev.isochrone.zone.store.StoreVerifier;
import dev.isochrone.zone.store.history.HistoryConfig;
import dev.isochrone.zone.store.history.MemoryHistoryFiles;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.kv.MemoryEngine;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The state of a partition on a store in memory. */
final class MemoryReplica {
  private final AtomicLong now;
  private final HistoryConfig history;
  MemoryEngine engine = new MemoryEngine();
  PartitionStore store;
  PartitionState state;

  /** Creates an empty replica. Each entry advances the time, which replicas can share. */
  MemoryReplica(AtomicLong now) {
    this(now, Duration.ZERO);
  }

  /** The same with a history window for all tables. */
  MemoryReplica(AtomicLong now, Duration window) {
    this.now = now;
    this.history = HistoryConfig.inMemory(new MemoryHistoryFiles(), table -> window);
    this.store = open();
    this.state = new PartitionState(store);
  }

  private PartitionStore open() {
    return PartitionStore.open(
        engine,
        history,
        StoreConfig.DEFAULT,
        Ticker.system(),
        RecoveryPoints.NONE,
        "split-test",
        failure -> {
          throw new AssertionError(failure);
        });
  }

  PartitionMetadata metadata() {
    return state.metadata();
  }

  /** Applies the commands as a follower does: from their bytes. */
  List<ApplyResult> apply(Command... commands) {
    Command[] decoded = new Command[commands.length];
    for (int i = 0; i < commands.length; i++) {
      try {
        decoded[i] = PartitionState.COMMANDS.decode(new ByteReader(commands[i].encode()));
      } catch (FormatException e) {
        throw new AssertionError(e);
      }
    }
    assertThat(decoded).isEqualTo(commands);
    long millis = now.addAndGet(10);
    return state.apply(new LogPosition(1, millis), Entries.entry(millis, decoded));
  }

  /** Drops and detaches the only table, and returns the command that clears it. */
  Command detachTable() {
    apply(
        new PreambleCommand.Rule(Entries.RULE.rule().dropped()),
        new RetentionCommand.Detach(List.of(Entries.TABLE)));
    return new RetentionCommand.Clear(
        Map.of(Entries.TABLE, metadata().digest()), metadata().parts().split().partitions());
  }

  <T> T readTransfer(Function<SlotTransferReader, T> reading) {
    restart();
    try (KvSnapshot content = store.flushed()) {
      return reading.apply(
          new SlotTransferReader(content, metadata().parts().split().transfer().orElseThrow()));
    }
  }

  void restart() {
    PartitionMetadata before = metadata();
    store.close();
    engine = engine.reopened();
    store = open();
    state = new PartitionState(store);
    assertThat(metadata()).isEqualTo(before);
    try (KvSnapshot content = store.flushed()) {
      assertThat(StoreVerifier.verify(content, () -> true).applied()).isEqualTo(before.applied());
    }
  }
}
