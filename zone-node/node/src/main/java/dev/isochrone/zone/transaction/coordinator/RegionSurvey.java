package dev.isochrone.zone.transaction.coordinator;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Origin;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.zone.transaction.protocol.Call;
import dev.isochrone.zone.transaction.protocol.Call.Moment.Covers;
import dev.isochrone.zone.transaction.protocol.Calls;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Asks the leaders of all partitions of a region, and checks that the replies together name all
 * slots. They may not if a split or merge has outdated this node's directory.
 *
 * <p>{@code ask} gets times that cover the leaders' acknowledged writes. Partitions that share a
 * Raft log have one time, so one request for each log suffices. {@code askEach} sends any call to
 * each partition.
 *
 * @param trips sends the calls, and counts the round trips to other regions
 */
record RegionSurvey(Calls calls, RoundTrips trips) {
  /**
   * How long {@code ask} waits. That is enough for an election, and no more, because the caller may
   * never need the log that is silent.
   */
  private static final Duration TIME_MAX = Duration.ofSeconds(3);

  /** A get without keys, which serves only to fetch the leader's time. */
  private static final Call NO_ROWS =
      new Call.Get(List.of(), new Call.Moment(HlcTimestamp.MIN, Covers.NOTHING), HlcTimestamp.MIN);

  /**
   * For each region, in this order, replies that cover all its slots. A region's list is empty if
   * some slots have not answered in time.
   */
  Step<List<List<Reply.Rows>>> ask(List<Origin> regions) {
    TimeLimit deadline = calls.in(TIME_MAX);
    return trips.together(
        regions.stream()
            .map(region ->
                calls
                    .repeat(Refusals::isTransientUnlessAway, deadline, () -> ask(region, deadline))
                    .orElse(refusal -> Step.done(List.of()))));
  }

  private Step<List<Reply.Rows>> ask(Origin region, TimeLimit deadline) {
    return send(toLogs(partitionsOf(region), calls.routes()), deadline);
  }

  /** Sends a call to each partition of a region. Refused unless the replies name all slots. */
  Step<Map<OriginPartition, Reply.Rows>> askEach(Origin region, Call call, TimeLimit deadline) {
    List<OriginPartition> all = partitionsOf(region).toList();
    return send(Lists.transform(all, each -> new RoundTrips.Request(each, call)), deadline)
        .map(replies -> Maps.toMap(all, each -> replies.get(all.indexOf(each))));
  }

  private Stream<OriginPartition> partitionsOf(Origin region) {
    return calls.routes().directory().origin(region).stream()
        .flatMap(entry -> entry.layout().partitions().stream())
        .map(partition -> new OriginPartition(region, partition.id()));
  }

  private Step<List<Reply.Rows>> send(List<RoundTrips.Request> requests, TimeLimit deadline) {
    return trips
        .sendAll(requests, deadline)
        .map(replies -> Lists.transform(replies, reply -> (Reply.Rows) reply))
        .then(replies ->
            haveAllSlots(replies) ? Step.done(replies) : Step.refused(Refusals.OTHER_DIRECTORY));
  }

  private static boolean haveAllSlots(List<Reply.Rows> replies) {
    return FirstTimes.areAll(
        replies.stream().flatMap(reply -> reply.confirmed().slots().stream()).toList());
  }

  /** A request for the time to one of these partitions in each log. */
  static List<RoundTrips.Request> toLogs(Stream<OriginPartition> partitions, Routes routes) {
    Map<OriginPartition, RoundTrips.Request> byLog = new TreeMap<>();
    partitions.forEach(partition ->
        byLog.putIfAbsent(routes.log(partition), new RoundTrips.Request(partition, NO_ROWS)));
    return List.copyOf(byLog.values());
  }
}
