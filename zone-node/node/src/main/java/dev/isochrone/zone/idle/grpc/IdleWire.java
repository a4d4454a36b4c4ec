package dev.isochrone.zone.idle.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.IdleNotices;
import dev.isochrone.api.internal.v1.IdlePartition;
import dev.isochrone.api.internal.v1.RelayedNotices;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.zone.idle.IdleNotice;
import dev.isochrone.zone.idle.NoticeRelay;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts idle notices to and from protobuf. Invalid ones throw IllegalArgumentException.
 *
 * <p>In a notice, a leader says that partitions have had no writes between their last change
 * ({@code since}) and the time {@code until}. A later {@code since} only claims less, so the
 * encoding may round it up.
 */
public final class IdleWire {

  /**
   * The cap on the age that long-idle partitions share. A greater age would only take more bytes.
   */
  private static final long LONG_IDLE_MILLIS_MAX = 16_000;

  private IdleWire() {}

  /** The form that 0.2.0 reads, too. */
  public static IdleNotices toProto(IdleNotice notice) {
    return toProto(notice, HlcTimestamp.MIN);
  }

  public static IdleNotices toProto(NoticeRelay.Message message) {
    RelayedNotices.Builder relayed =
        RelayedNotices.newBuilder().setKind(RelayedNotices.Kind.valueOf("KIND_" + message.kind()));
    message.poller().ifPresent(poller -> relayed.setPoller(poller.name()));
    message.notices().forEach(notice -> relayed.addNotice(toProto(notice, notice.longAgo())));
    return IdleNotices.newBuilder().setRelayed(relayed).build();
  }

  /**
   * Encodes a notice. A partition whose last change is before {@code longAgo} takes only one bit.
   * Its exact time does not matter, because a replica uses a notice only if its own closed
   * timestamp is later than {@code longAgo}. With {@code MIN}, all partitions keep their exact
   * times.
   *
   * <p>All such long-idle partitions share one time, which is sent as its age in milliseconds
   * before {@code until}. It is at least the latest of their times, rounded up, so the notice stays
   * true for each of them.
   */
  private static IdleNotices toProto(IdleNotice notice, HlcTimestamp longAgo) {
    IdleNotices.Builder message =
        IdleNotices.newBuilder()
            .setOrigin(notice.origin().number())
            .setUntil(notice.until().packed());
    BitSet longIdle = new BitSet();
    long millis = LONG_IDLE_MILLIS_MAX;
    for (Map.Entry<Integer, HlcTimestamp> since : notice.since().entrySet()) {
      if (longAgo.isAfter(since.getValue())) {
        longIdle.set(since.getKey());
        // The decoded time has the logical counter 0. The "- 1" rounds up to the next millisecond,
        // so that this time is not before the real one.
        millis = Math.min(millis, notice.until().millis() - since.getValue().millis() - 1);
      } else {
        message
            .addPartitionBuilder()
            .setPartition(since.getKey())
            .setSince(since.getValue().packed());
      }
    }
    if (!longIdle.isEmpty()) {
      message
          .setLongIdle(ByteString.copyFrom(longIdle.toByteArray()))
          .setLongIdleMillis((int) millis);
    }
    return message.build();
  }

  public static IdleNotice notice(IdleNotices message) {
    HlcTimestamp until = new HlcTimestamp(message.getUntil());
    SortedMap<Integer, HlcTimestamp> since = new TreeMap<>();
    BitSet.valueOf(message.getLongIdle().asReadOnlyByteBuffer()).stream()
        .forEach(partition ->
            since.put(partition, HlcTimestamp.of(until.millis() - message.getLongIdleMillis(), 0)));
    for (IdlePartition partition : message.getPartitionList()) {
      since.put(partition.getPartition(), new HlcTimestamp(partition.getSince()));
    }
    return new IdleNotice(new Origin(message.getOrigin()), until, since);
  }

  public static NoticeRelay.Message message(RelayedNotices relayed) {
    return new NoticeRelay.Message(
        NoticeRelay.Kind.valueOf(relayed.getKind().name().replace("KIND_", "")),
        Optional.of(relayed.getPoller()).filter(name -> !name.isEmpty()).map(NodeId::new),
        relayed.getNoticeList().stream().map(IdleWire::notice).toList());
  }
}
