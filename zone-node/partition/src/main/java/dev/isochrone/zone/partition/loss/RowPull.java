package dev.isochrone.zone.partition.loss;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.server.FutureOutcomes;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.split.SplitPlan;
import dev.isochrone.zone.store.record.PartitionIdentity;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads another region's rows in the slots of one local partition, page by page, and passes the
 * pages to a {@code Purpose}. A partition does that to get its rows back after a start from older
 * disks, and an heir does it to find late writes. The pull stops at a refusal, and the next {@code
 * advance} continues from there. Used by one thread; never blocks.
 */
public final class RowPull {
  private static final Logger LOG = LoggerFactory.getLogger(RowPull.class);

  /** Calls other regions. */
  @FunctionalInterface
  public interface Source {
    /** Asks the leader of a partition for a page. Never blocks, and always completes. */
    CompletableFuture<Outcome<RestorePage>> read(
        RegionEntry region, int partition, OriginPartition asker, RestorePage.Query query);
  }

  /** What the rows are for. Its methods run on any thread, and must not block. */
  public interface Purpose {
    RestorePage.Query query(SlotRange slots, Bytes from);

    /** Takes a page. After a refusal, the page is read again. */
    CompletableFuture<Outcome<ApplyResult.Acknowledged>> take(RestorePage page);
  }

  /**
   * How far the pull has come.
   *
   * @param slots the slots to read next; all lower ones are complete. Empty at the end
   * @param key the next row in these slots
   */
  private record Position(Optional<SlotRange> slots, Bytes key) {}

  private final String name;
  private final Source source;
  private final PartitionIdentity own;
  private final Purpose purpose;

  private CompletableFuture<Position> position;
  private volatile Optional<String> obstacle = Optional.empty();

  /**
   * Creates a pull that has not begun.
   *
   * @param name of the rows, for people
   */
  public RowPull(String name, Source source, PartitionIdentity own, Purpose purpose) {
    this.name = name;
    this.source = source;
    this.own = own;
    this.purpose = purpose;
    this.position = CompletableFuture.completedFuture(from(0));
  }

  public boolean isComplete() {
    return position.isDone() && position.join().slots().isEmpty();
  }

  /** Why the last page has failed; empty if it has not. */
  public Optional<String> obstacle() {
    return obstacle;
  }

  /** Continues, unless a page is under way. */
  public void advance(RegionEntry region) {
    if (position.isDone()) {
      position = pull(region, position.join());
    }
  }

  /** The position at the start of the partition's first slots from this slot on. */
  private Position from(int slot) {
    return new Position(
        own.slots().stream()
            .filter(range -> range.last() >= slot)
            .findFirst()
            .map(range -> new SlotRange(Math.max(slot, range.first()), range.last())),
        Bytes.EMPTY);
  }

  /** Completes with the position at the end, or at a refusal. */
  private CompletableFuture<Position> pull(RegionEntry region, Position at) {
    if (at.slots().isEmpty()) {
      return CompletableFuture.completedFuture(at);
    }
    SlotRange slots = at.slots().get();
    return FutureOutcomes.then(
            read(region, purpose.query(slots, at.key())),
            page -> purpose.take(page).thenApply(taken -> taken.map(any -> after(slots, page))))
        .exceptionally(
            failure -> Outcome.refused(Refusal.of(RefusalCode.NOT_READY, failure.toString())))
        .thenCompose(outcome -> {
          report(region, outcome.fold(next -> Optional.empty(), Optional::of));
          return outcome.fold(
              next -> pull(region, next), refusal -> CompletableFuture.completedFuture(at));
        });
  }

  /**
   * The position after a page. The other region may divide the slots differently, so a page covers
   * them only up to its {@code last} slot. The pull finishes these slots, and then goes on behind
   * them.
   */
  private Position after(SlotRange slots, RestorePage page) {
    int last = page.last().number();
    return page.next().isEmpty()
        ? from(last + 1)
        : new Position(Optional.of(new SlotRange(slots.first(), last)), page.next());
  }

  /**
   * Asks the other region's partition that owns the first slot in the directory. If that refuses,
   * it asks the <b>giver</b>: the partition that gives the owner its slots in an unfinished split
   * or merge.
   *
   * <p>A giver that must get lost rows back itself keeps its slots until it has them, so the owner
   * can't answer meanwhile. The giver may be waiting for rows from this region. If this pull waited
   * for the owner, the two regions could wait for each other forever.
   */
  private CompletableFuture<Outcome<RestorePage>> read(
      RegionEntry region, RestorePage.Query query) {
    int owner = region.layout().owner(new Slot(query.slots().first())).id();
    Optional<Integer> giver = SplitPlan.giverTo(region.layout(), owner);
    return source
        .read(region, owner, own.self(), query)
        .thenCompose(answer ->
            answer instanceof Outcome.Refused<?> && giver.isPresent()
                ? source.read(region, giver.get(), own.self(), query)
                : CompletableFuture.completedFuture(answer));
  }

  private void report(RegionEntry region, Optional<Refusal> refusal) {
    Optional<String> next =
        refusal.map(
            why -> "waits for %s from %s: %s".formatted(name, region.region(), why.message()));
    if (next.isPresent() && !next.equals(obstacle)) {
      LOG.warn("partition {} {}", own.self().partition(), next.get());
    }
    obstacle = next;
  }
}
