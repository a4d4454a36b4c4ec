package dev.isochrone.zone.feed;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.feed.FeedToken;
import dev.isochrone.model.feed.GroupRows.Position;
import dev.isochrone.model.feed.ReplacedRow;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Stalls;
import dev.isochrone.wire.cluster.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the consumer groups of feeds that have stopped advancing, so that {@code status} can report
 * them. A <b>consumer group</b> divides a feed into <b>shards</b>, which its members read, and
 * stores a position for each shard in a table of its own.
 *
 * <p>The group is <b>dead</b> if the feed can't be continued from its slowest position, for example
 * because the history has expired. It is <b>unattended</b> if that position just has not moved for
 * long. A node watches only the groups whose rows of positions it leads. Thread-safe.
 */
public final class GroupStalls {
  /**
   * After this time without progress, a group counts as unattended. Members commit about once a
   * second, even without changes, but may hold a batch this long.
   */
  private static final Duration UNMOVED_MAX = Duration.ofMinutes(5);

  /**
   * The position of a group's slowest shard, and when this node first saw it.
   *
   * @param upTo the time up to which the shard is read
   * @param row present while the shard reads the changes of a truncation or rewrite. These all have
   *     one time, so only the row shows progress
   */
  private record Seen(HlcTimestamp upTo, Optional<ReplacedRow> row, HlcTimestamp at) {}

  /** By the ids of the groups' tables. */
  private Map<Integer, Seen> seen = Map.of();

  private volatile List<Stall> stalls = List.of();

  public List<Stall> list() {
    return stalls;
  }

  /**
   * Takes the position of each group's slowest shard. A position that has not moved since the last
   * call keeps the time at which it was first seen. A group is reported as dead only once its
   * position has stood still for {@code Stalls.PATIENCE}, 30 seconds.
   */
  synchronized void update(Directory directory, Map<TableSpec, Position> groups, HlcTimestamp now) {
    Map<Integer, Seen> next = new HashMap<>();
    List<Stall> found = new ArrayList<>();
    groups.forEach((group, slowest) -> {
      Optional<ReplacedRow> row = slowest.findToken().flatMap(FeedToken::replaced);
      Seen first =
          Optional.ofNullable(seen.get(group.id()))
              .filter(last -> last.upTo().equals(slowest.upTo()) && last.row().equals(row))
              .orElse(new Seen(slowest.upTo(), row, now));
      next.put(group.id(), first);
      Duration unmoved = Duration.ofMillis(now.millis() - first.at().millis());
      Optional<String> gap = findGap(directory, slowest, now);
      if (gap.isPresent() && unmoved.compareTo(Stalls.PATIENCE) >= 0) {
        found.add(dead(group.name(), gap.get(), unmoved));
      } else if (unmoved.compareTo(UNMOVED_MAX) > 0) {
        found.add(unattended(group.name(), unmoved));
      }
    });
    seen = next;
    stalls = List.copyOf(found);
  }

  /**
   * Why no member can get past a position, as far as the directory shows it; empty if it shows no
   * such gap in the feed. Either the table is gone, or the position is older than the table's
   * history. A dropped table that is still kept does not count as gone if it was replaced, for
   * example by a load, in a way that lets the feed continue in its successor.
   */
  private static Optional<String> findGap(
      Directory directory, Position position, HlcTimestamp now) {
    FeedToken token = position.findToken().orElse(null);
    // A greater table id is one that this node's directory does not know yet.
    if (token == null || token.tableId() > directory.lastTableId()) {
      return Optional.empty();
    }
    Optional<TableSpec> table =
        directory
            .table(token.tableId())
            .filter(found -> found.dropped().isEmpty() || isContinued(directory, found));
    if (table.isEmpty()) {
      return Optional.of("its table was dropped, or replaced in a way that feeds can't follow");
    } else if (now.millis() - position.upTo().millis()
        > table.get().attributes().history().toMillis()) {
      return Optional.of(
          "its position is older than the history of " + table.get().undropped().name());
    }
    return Optional.empty();
  }

  /** Whether a dropped table has a successor in which its feeds can continue. */
  private static boolean isContinued(Directory directory, TableSpec kept) {
    return directory
        .table(kept.undropped().name())
        .flatMap(named -> ReplacedTable.findNext(directory, named, kept))
        .isPresent();
  }

  private static Stall dead(TableName group, String cause, Duration lasted) {
    return new Stall(
        group.toString(),
        "the consumer group %s has stopped: %s".formatted(group.table(), cause),
        lasted,
        "give its consumers a snapshot, then: isochrone feed reset %s --from MOMENT. Or drop the table %s"
            .formatted(group.table(), group),
        /* isFailure= */ true);
  }

  private static Stall unattended(TableName group, Duration lasted) {
    return new Stall(
        group.toString(),
        "the consumer group %s does not advance: it has no members, or they fail or wait"
            .formatted(group.table()),
        lasted,
        "start its consumers, or read their errors; 'isochrone feed list' counts them. Or drop the table "
            + group,
        /* isFailure= */ false);
  }
}
