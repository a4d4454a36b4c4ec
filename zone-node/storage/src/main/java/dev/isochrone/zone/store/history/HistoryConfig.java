package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Version;
import dev.isochrone.model.table.Cut;
import dev.isochrone.placement.Departure;
import dev.isochrone.server.encryption.Keyring;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * What a replica's history needs from its node. History collects each table's changes in a buffer,
 * and appends the buffer as a <b>block</b> to a file of that table, a <b>segment</b>.
 *
 * @param indexes the node's cache for the indexes of segments
 * @param fileIds gives each new file an id that no other file of the node has
 * @param onFailure counts a damaged segment or a failure of the disk, which history survives
 * @param blockBytes a table's entries are written once they have this size
 */
public record HistoryConfig(
    HistoryFiles files,
    Keyring keys,
    Windows windows,
    IndexCache indexes,
    LongSupplier fileIds,
    Runnable onFailure,
    int blockBytes) {

  /**
   * What history must know of tables: their windows, and the failovers and removals of regions that
   * affect their past.
   */
  @FunctionalInterface
  public interface Windows {
    /**
     * How long a table's history stays; ZERO if it has none. Called for each change, so it must be
     * quick.
     */
    Duration apply(int tableId);

    /**
     * Whether the region {@code holder} is known to store all rows of a table before the departing
     * region's removal ends. Otherwise the removal may bring it rows without their history, so that
     * it can't serve reads from before that moment.
     */
    default boolean hasAllRowsBefore(Departure departure, int tableId, Origin holder) {
      return true;
    }

    /**
     * Finds the cut of a failover, if the failed region wrote this version after the cut's time and
     * before its end. The failover takes such a version back if an heir has the row. While the cut
     * is still open, the match is provisional.
     */
    default Optional<Cut> findCut(int tableId, Version version, HlcTimestamp time) {
      return Optional.empty();
    }

    /**
     * Whether all nodes that may copy this history run a release that recognizes and hides the lost
     * versions which {@link #findCut} finds.
     */
    default boolean hidesLateVersions() {
      return false;
    }

    /**
     * Finds the cut that takes back a version of a row, given a {@code greater} version of the same
     * row. A failover takes a version back only if an heir has got the row, and the home epoch of
     * the greater version shows whether one has. If both versions have the same epoch, the row has
     * kept its home. If the greater epoch is below {@code cut.since()}, the home version of the
     * failover, the row got that home by an earlier move. In both cases the result is empty.
     */
    default Optional<Cut> findCut(
        int tableId, Version version, HlcTimestamp time, Version greater) {
      return greater.homeEpoch() == version.homeEpoch()
          ? Optional.empty()
          : findCut(tableId, version, time).filter(cut -> greater.homeEpoch() >= cut.since());
    }

    /**
     * Whether the parent and the child of a split may share segment files. Earlier releases can't
     * read a manifest that lists shared files.
     */
    default boolean canShare() {
      return false;
    }
  }

  /** One write for about 180 puts of 100 bytes. A read of an old version decodes a whole block. */
  public static final int BLOCK_BYTES = 32 << 10;

  private static final AtomicLong IDS_IN_MEMORY = new AtomicLong();

  /** For a store that keeps no history. */
  public static HistoryConfig none() {
    return inMemory(new MemoryHistoryFiles(), table -> Duration.ZERO);
  }

  /** For simulations and tests. Blocks are small, so that a few writes fill them. */
  public static HistoryConfig inMemory(HistoryFiles files, Windows windows) {
    return new HistoryConfig(
        files,
        Keyring.of(),
        windows,
        new IndexCache(1 << 20),
        IDS_IN_MEMORY::incrementAndGet,
        () -> {},
        512);
  }

  /** A segment takes no more blocks from this size on. */
  int segmentBytesMax() {
    return 256 * blockBytes;
  }

  /** The buffers of all tables are written once they have this size together. */
  int bufferedBytesMax() {
    return 16 * blockBytes;
  }
}
