package dev.isochrone.zone;

import dev.isochrone.hlc.Ticker;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.zone.partition.Command;
import dev.isochrone.zone.partition.GiftReader;
import dev.isochrone.zone.partition.PartitionReplica;
import dev.isochrone.zone.partition.SplitStep;
import dev.isochrone.zone.store.kv.KvSnapshot;
import dev.isochrone.zone.store.record.PartitionMetadataCodec;
import dev.isochrone.zone.store.record.SplitProgress;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the region's last split as far as this node leads its partitions: docs/adr/0038. The
 * next leader continues from the logs alone. Blocks; used by one thread.
 */
final class SplitRunner {
  private static final Logger LOG = LoggerFactory.getLogger(SplitRunner.class);
  private static final Duration TURN = Duration.ofSeconds(1);

  /** A step that takes longer is proposed again. */
  private static final Duration STEP_MAX = Duration.ofSeconds(5);

  private final IntFunction<Optional<PartitionReplica>> replicas;
  private final BooleanSupplier isDiskFull;
  private final Ticker ticker;

  /** The child that the next fields are about. */
  private int child = -1;

  /** How far the parent has removed the child's rows while this node led it. */
  private Bytes released = Bytes.EMPTY;

  private final Set<String> logged = new HashSet<>();

  SplitRunner(
      IntFunction<Optional<PartitionReplica>> replicas, BooleanSupplier isDiskFull, Ticker ticker) {
    this.replicas = replicas;
    this.isDiskFull = isDiskFull;
    this.ticker = ticker;
  }

  private static PartitionEntry last(Layout layout) {
    return layout.partitions().get(layout.partitions().size() - 1);
  }

  /**
   * Whether the members of this log must stay, because the leaders of parent and child each need a
   * replica of the other.
   */
  boolean holds(Layout layout, int log) {
    PartitionEntry last = last(layout);
    boolean isInvolved = log == last.log() || log == layout.partitions().get(last.parent()).log();
    return last.isChild() && isInvolved && isUnderWay(last);
  }

  /** Looks at the log itself, because the replica's plan may be older than the layout. */
  private boolean isUnderWay(PartitionEntry last) {
    return replicas
        .apply(last.parent())
        .map(parent -> parent.metadata().tables().split())
        .filter(split -> split.partitions() <= last.id() || split.gift().isPresent())
        .isPresent();
  }

  /** Takes steps for about a second, or until it has to wait. */
  void run(Layout layout) {
    PartitionEntry last = last(layout);
    Optional<PartitionReplica> parent = replicas.apply(last.parent());
    Optional<PartitionReplica> heir = replicas.apply(last.id());
    if (!last.isChild() || !isUnderWay(last) || parent.isEmpty() || heir.isEmpty()) {
      return;
    }
    if (child != last.id()) {
      child = last.id();
      released = Bytes.EMPTY;
      logged.clear();
    }
    long start = ticker.nanos();
    boolean isAdvancing = true;
    while (isAdvancing && ticker.nanos() - start < TURN.toNanos()) {
      isAdvancing = step(last.parent(), parent.get(), heir.get());
    }
  }

  private boolean step(int parentId, PartitionReplica parent, PartitionReplica heir) {
    if (parent.metadata().tables().split().gift().filter(this::isForChild).isEmpty()) {
      return false;
    }
    if (parent.isLeader()) {
      log(parentId, "gives slots to partition " + child);
    }
    if (heir.metadata().identity().isEmpty()) {
      if (heir.isLeader() && isDiskFull.getAsBoolean()) {
        log(child, "waits for disk space to copy its rows, which are unavailable until then");
        return false;
      }
      return heir.isLeader() && !heir.store().isFull() && adopt(parentId, parent, heir);
    }
    return parent.isLeader() && !parent.store().isFull() && release(parentId, parent);
  }

  private boolean isForChild(SplitProgress.Gift gift) {
    return gift.partition() == child;
  }

  private boolean adopt(int parentId, PartitionReplica parent, PartitionReplica heir) {
    Bytes after = heir.metadata().tables().split().adopted();
    Optional<SplitStep> step = read(parent, reader -> reader.adopt(after));
    if (step.isEmpty()) {
      return false;
    }
    log(child, "copies rows of partition " + parentId);
    if (step.get() instanceof SplitStep.Begin) {
      log(child, "has all rows of partition " + parentId);
    }
    boolean isDone = propose(heir, step.get());
    if (heir.metadata().identity().isPresent()) {
      log(child, "serves its slots");
      heir.closeTimestamp();
    }
    return isDone;
  }

  private boolean release(int parentId, PartitionReplica parent) {
    Optional<GiftReader.Removal> removal = read(parent, reader -> reader.release(released));
    if (removal.isEmpty()) {
      return false;
    }
    log(parentId, "removes the rows of partition " + child);
    if (!propose(parent, removal.get().step())) {
      return false;
    }
    released = removal.get().upTo();
    if (removal.get().step().isLast()) {
      log(parentId, "split is complete");
    }
    return true;
  }

  /** Empty until the parent has flushed the entry that gave the slots away. */
  private <T> Optional<T> read(PartitionReplica parent, Function<GiftReader, T> reading) {
    try (KvSnapshot store = parent.store().flushed()) {
      return PartitionMetadataCodec.isInstalling(store)
          ? Optional.empty()
          : PartitionMetadataCodec.read(store)
              .tables()
              .split()
              .gift()
              .filter(this::isForChild)
              .map(gift -> reading.apply(new GiftReader(store, gift)));
    }
  }

  private static boolean propose(PartitionReplica replica, SplitStep step) {
    return replica
        .record(new Command.Split(step))
        .thenApply(outcome -> outcome instanceof Outcome.Done<?>)
        .completeOnTimeout(false, STEP_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void log(int partition, String event) {
    if (logged.add(event)) {
      LOG.info("partition {}: {}", partition, event);
    }
  }
}
