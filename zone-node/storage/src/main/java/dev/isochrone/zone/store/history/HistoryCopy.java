package dev.isochrone.zone.store.history;

import dev.isochrone.hlc.HlcTimestamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Closes a {@link Gap} in a replica's history by copying, page by page, from another replica. A gap
 * is a period for which the replica lacks old versions, because it got its rows without them: with
 * another replica's whole state, or in a split or merge.
 *
 * <p>The replica goes on applying its log meanwhile. A copy may be given up at any point, because
 * an entry that is there twice does no harm. Used by one thread.
 */
public final class HistoryCopy {
  /** The history of the other replica. */
  @FunctionalInterface
  public interface Source {
    /** See {@link HistoryPage#read}. */
    HistoryPage read(HistoryPage.Start start) throws IOException;
  }

  private final HistoryLog log;
  private final Gap gap;
  private final Source source;

  /**
   * By table id, the highest floor that the source has reported. The source lacks the history
   * before its floor, so the copy lacks it too.
   */
  private final Map<Integer, HlcTimestamp> floors = new HashMap<>();

  private HistoryPage.Start next = HistoryPage.Start.FIRST;

  /** The file of history that took the last block, and takes the next one if it has room. */
  private @Nullable Segment written;

  private long copied;

  public HistoryCopy(HistoryLog log, Gap gap, Source source) {
    this.log = log;
    this.gap = gap;
    this.source = source;
  }

  /** Copies a page, and closes the gap after the last one. Returns whether more follow. Blocks. */
  public boolean step() throws IOException {
    HistoryPage page = source.read(next);
    page.floors().forEach((table, floor) -> floors.merge(table, floor, HlcTimestamp::max));
    for (List<OldVersion> block : page.blocks()) {
      List<OldVersion> needed = block.stream().filter(old -> gap.concerns(old.key())).toList();
      written = log.writeCopy(written, needed);
      copied += needed.size();
    }
    if (page.next().isPresent()) {
      next = page.next().get();
      return true;
    }
    log.closeGap(gap, floors);
    log.sync();
    return false;
  }

  /** The number of entries so far. */
  long copied() {
    return copied;
  }

  /**
   * Encrypts the history anew: replaces each segment (a file of history) by a copy that is
   * encrypted with the region's current encryption key. Nothing else may use the history.
   *
   * @throws IOException if an old file remains
   */
  public static void rewrite(HistoryLog log) throws IOException {
    for (Segment old : log.allSegments()) {
      try {
        Segment copy = null;
        for (SegmentIndex.Block block : log.segments().index(old).blocks()) {
          copy = log.write(copy, log.segments().read(old, block));
        }
        log.dropCopied(old);
      } catch (Segments.DamagedException e) {
        log.onDamaged(e);
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
      log.sync();
    }
    log.segments().requireOnly(log.allSegments());
  }
}
