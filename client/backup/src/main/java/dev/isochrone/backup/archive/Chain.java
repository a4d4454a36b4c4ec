package dev.isochrone.backup.archive;

import com.google.common.collect.Range;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableSpec;
import java.util.List;

/**
 * A table's data in a backup: its rows as of one moment, the <b>base</b>, followed by their changes
 * in the order of their times. Replaying the files up to a moment gives the table as of that
 * moment. A chain goes through these stages:
 *
 * <pre>
 *   COPYING    the base is being scanned; nothing can be restored yet
 *   FOLLOWING  the base is complete, and the table's feed continues at the token
 *   ENDED      a newer chain has taken over, the feed has ended, or the table is gone
 * </pre>
 *
 * <p>A multi-master table without history has no feed. Its base is a scan of the present, and
 * stands for all moments from the end of that scan until the end of the next one.
 *
 * @param id unique in its backup
 * @param from the moment of the base
 * @param upTo the files have all changes up to this time. MAX for a chain without a feed, until it
 *     ends
 * @param lastChange the time of the last change in the files; MIN if there is none. A chain of a
 *     multi-master table that has a feed sets it to {@code from} when the base is complete, so
 *     there MIN marks a chain without a feed
 * @param resume continues the scan of the base
 * @param token continues the feed; empty if the feed begins at {@code from}
 */
public record Chain(
    int id,
    Stage stage,
    HlcTimestamp from,
    HlcTimestamp upTo,
    HlcTimestamp lastChange,
    Bytes resume,
    Bytes token,
    ChainFiles files) {

  public enum Stage {
    COPYING,
    FOLLOWING,
    ENDED
  }

  public static Chain startingAt(int id, HlcTimestamp moment) {
    return new Chain(
        id,
        Stage.COPYING,
        moment,
        HlcTimestamp.MIN,
        HlcTimestamp.MIN,
        Bytes.EMPTY,
        Bytes.EMPTY,
        ChainFiles.NONE);
  }

  /** The chain of a table that had no rows at this moment. */
  public static Chain emptyAt(int id, HlcTimestamp moment) {
    return startingAt(id, moment).following(Bytes.EMPTY, moment, HlcTimestamp.MIN);
  }

  public Chain copying(Bytes scanToken, Bytes feedToken) {
    return new Chain(id, Stage.COPYING, from, upTo, lastChange, scanToken, feedToken, files);
  }

  /**
   * Returns the chain with a complete base, after reading its feed up to {@code time}.
   *
   * @param change the time of the last change that was read; MIN if there was none
   */
  public Chain following(Bytes feedToken, HlcTimestamp time, HlcTimestamp change) {
    return new Chain(
        id,
        Stage.FOLLOWING,
        from,
        time.max(from).max(upTo),
        lastChange.max(change),
        Bytes.EMPTY,
        feedToken,
        files);
  }

  /** The chain of a multi-master table whose scan has ended by this time. */
  public Chain scanned(HlcTimestamp time) {
    return new Chain(
        id, Stage.FOLLOWING, time, HlcTimestamp.MAX, lastChange, Bytes.EMPTY, Bytes.EMPTY, files);
  }

  /** The ended chain. It stands for no moment after the given time. */
  public Chain endedBy(HlcTimestamp time) {
    return new Chain(
        id,
        Stage.ENDED,
        from,
        upTo.min(time).max(from),
        lastChange,
        Bytes.EMPTY,
        Bytes.EMPTY,
        files);
  }

  public Chain with(ChainFiles other) {
    return new Chain(id, stage, from, upTo, lastChange, resume, token, other);
  }

  /** Whether its base is complete, and is a scan of the present that no feed continues. */
  public boolean isScanOf(TableSpec table) {
    return hasBase() && table.isMultiMaster() && lastChange.equals(HlcTimestamp.MIN);
  }

  public boolean hasBase() {
    return stage != Stage.COPYING;
  }

  /** The moments that it can restore. */
  public Range<HlcTimestamp> moments() {
    HlcTimestamp end = upTo.equals(HlcTimestamp.MAX) ? upTo : upTo.next();
    return Range.closedOpen(from, hasBase() ? end : from);
  }

  public List<String> fileNames() {
    return files.names(id);
  }
}
