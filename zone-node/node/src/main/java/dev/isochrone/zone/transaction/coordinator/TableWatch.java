package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tells the holder of a table lock whether another transaction has written the table despite the
 * lock. Table locks are only leases in memory, so that can happen after a fault. The holder begins
 * a watch at the grant, and asks again before it commits. Thread-safe; never blocks.
 *
 * <p>The watch asks the confirmed leaders of all slots for the table's last write, and they answer
 * from what they have applied. So it depends neither on who knew the lock, nor on clocks: it
 * compares only times of one partition.
 */
public final class TableWatch {
  private final Calls calls;
  private final int tableId;

  /** For each partition, a time when the watch began, which none of its earlier writes exceeds. */
  private final Map<OriginPartition, HlcTimestamp> begin;

  private TableWatch(Calls calls, int tableId, Map<OriginPartition, HlcTimestamp> begin) {
    this.calls = calls;
    this.tableId = tableId;
    this.begin = begin;
  }

  /** Begins a watch, after waiting for the commits that have already prepared rows of the table. */
  public static Step<TableWatch> begin(
      Coordinator node, int tableId, Set<Origin> homes, TimeLimit deadline) {
    return ask(node.calls(), new Call.LastWrite(tableId, /* hasSkipped= */ false), homes, deadline)
        .map(replies ->
            new TableWatch(node.calls(), tableId, Maps.transformValues(replies, Reply.Rows::at)));
  }

  /**
   * Whether the table has been written since the watch began. In these replies, {@code since} is
   * the time of the partition's last write to the table.
   *
   * @param hasSkipped whether the lock was granted without the consent of a silent node. If a
   *     leader can't tell whether the table was written, because of a restart, split or merge, the
   *     table counts as written only if this is true
   */
  public Step<Boolean> isWritten(Set<Origin> homes, boolean hasSkipped, TimeLimit deadline) {
    return ask(calls, new Call.LastWrite(tableId, hasSkipped), homes, deadline)
        .map(replies ->
            replies.entrySet().stream()
                .anyMatch(each ->
                    each.getValue()
                        .since()
                        .isAfter(begin.getOrDefault(each.getKey(), HlcTimestamp.MIN))));
  }

  private static Step<Map<OriginPartition, Reply.Rows>> ask(
      Calls calls, Call call, Set<Origin> homes, TimeLimit deadline) {
    Map<OriginPartition, Reply.Rows> replies = new HashMap<>();
    RegionSurvey survey = new RegionSurvey(calls, new RoundTrips(calls));
    return Step.all(
            homes.stream()
                .map(home ->
                    calls.repeat(
                        Refusals::isTransient,
                        deadline,
                        () -> survey.askEach(home, call, deadline))))
        .map(byHome -> {
          byHome.forEach(replies::putAll);
          return replies;
        });
  }
}
