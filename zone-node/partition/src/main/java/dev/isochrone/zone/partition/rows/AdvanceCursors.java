package dev.isochrone.zone.partition.rows;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.replication.Advance;
import dev.isochrone.zone.partition.ApplyResult;
import dev.isochrone.zone.partition.CommandKind;
import dev.isochrone.zone.partition.OriginFrontier;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.CursorMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A command in a partition's log that moves its cursors past another region's changes that have no
 * rows for this partition. It needs the format feature {@code BUNDLED_LINKS}.
 *
 * <p>A partition has a cursor for each partition of the sending region, the origin. Each batch of
 * changes is split into <b>parts</b> for the partitions that have rows in it. All others must still
 * learn that the batch has passed. An {@code Advance} tells them for one sending partition.
 *
 * <p>All partitions of a log apply the same instance of this command, and most of them have equal
 * cursors. So the instance remembers the new cursors for each map of old ones, and the work is done
 * once for the log. Thread-safe.
 */
public final class AdvanceCursors implements RowCommand {
  static final CommandKind KIND =
      new CommandKind(
          50,
          "advance",
          in ->
              new AdvanceCursors(in.nonNegativeLong("layout version"), in.list(1, Advance::read)));

  /**
   * Makes equal cursor maps one object, because {@code results} finds them by identity. Partitions
   * get maps of their own by applying a batch with rows, or by a restart.
   */
  private static final Interner<CursorMap> SHARED = Interners.newWeakInterner();

  private final long layoutVersion;
  private final List<Advance> advances;
  private final HlcTimestamp latest;

  /** The receiving partitions that have rows in the batches of any advance. */
  private final Set<Integer> withRows = new HashSet<>();

  @GuardedBy("this") private final IdentityHashMap<CursorMap, CursorMap> results = new IdentityHashMap<>();

  /**
   * Creates the command.
   *
   * @param layoutVersion the version of the layout by which the batches were split into parts
   */
  public AdvanceCursors(long layoutVersion, List<Advance> advances) {
    if (advances.stream().map(advance -> advance.sender().origin()).distinct().count() != 1) {
      throw new IllegalArgumentException("the advances must have exactly one origin");
    }
    this.layoutVersion = layoutVersion;
    this.advances = List.copyOf(advances);
    this.latest = Advance.latest(advances);
    advances.forEach(advance -> withRows.addAll(advance.after().keySet()));
  }

  long layoutVersion() {
    return layoutVersion;
  }

  public Origin origin() {
    return advances.get(0).sender().origin();
  }

  /** The latest time that an advance closes. */
  public HlcTimestamp latest() {
    return latest;
  }

  /**
   * Whether the partition has no rows in any of the advances, and so is treated like most others.
   */
  public boolean isPlainFor(int partition) {
    return !withRows.contains(partition);
  }

  /**
   * Returns a partition's cursors after this command. It skips an advance whose sender has merged,
   * and an advance that begins beyond the partition's cursor, which would leave a gap.
   *
   * <p>For example, an advance covers the sequences after 10 up to 30, and partition 2 has rows in
   * a part that ends at 20. For partition 2, the advance then begins at 20 ({@code partFor}). If
   * the advance has overtaken that part, the cursor is still before 20, and moving it to 30 would
   * skip the part's rows. Such a result depends on the partition, so only the results of plain
   * partitions are remembered.
   */
  synchronized CursorMap after(CursorMap before, int partition) {
    return isPlainFor(partition)
        ? results.computeIfAbsent(before, any -> compute(before, partition))
        : compute(before, partition);
  }

  private CursorMap compute(CursorMap before, int partition) {
    SortedMap<OriginPartition, Cursor> cursors = new TreeMap<>(before);
    for (Advance advance : advances) {
      Cursor cursor = cursors.getOrDefault(advance.sender(), Cursor.NONE);
      advance
          .partFor(partition)
          .filter(part -> !cursor.isMerged() && part.interval().from() <= cursor.sequence())
          .ifPresent(part -> OriginFrontier.advance(cursors, part));
    }
    return SHARED.intern(CursorMap.of(cursors));
  }

  @Override
  public Bytes encode() {
    ByteWriter out = new ByteWriter().u64(layoutVersion).varint(advances.size());
    advances.forEach(advance -> advance.write(out));
    return KIND.frame(out);
  }

  @Override
  public ApplyResult applyTo(RowHandler handler) {
    return handler.advance(this);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AdvanceCursors that
        && layoutVersion == that.layoutVersion
        && advances.equals(that.advances);
  }

  @Override
  public int hashCode() {
    return advances.hashCode();
  }
}
