package dev.isochrone.wire.traffic;

import dev.isochrone.api.internal.v1.PartitionLoad;
import dev.isochrone.api.internal.v1.PartitionLoadAnswer;
import dev.isochrone.api.internal.v1.UsageAnswer;
import dev.isochrone.api.internal.v1.WritersAnswer;
import dev.isochrone.api.internal.v1.WrittenRows;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.home.HomesWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the answers of {@code isochrone.internal.v1.Load} to and from protobuf. They tell the
 * controllers how busy a node is, and have nothing to do with the load that replaces a table's
 * rows.
 */
public final class LoadWire {
  private LoadWire() {}

  public static PartitionLoadAnswer toProto(NodeLoad load) {
    PartitionLoadAnswer.Builder answer =
        PartitionLoadAnswer.newBuilder().addAllLedLog(load.ledLogs());
    for (NodeLoad.PartitionLoad partition : load.partitions()) {
      answer.addPartition(
          PartitionLoad.newBuilder()
              .setPartition(partition.partition())
              .setRequestsPerSecond(partition.requests())
              .setBusiestKey(partition.busiestKey())
              .setLowerQuartileSlot(partition.lowerQuartile().number())
              .setUpperQuartileSlot(partition.upperQuartile().number()));
    }
    return answer.build();
  }

  public static WritersAnswer toProto(NodeWriters writers) {
    WritersAnswer.Builder answer =
        WritersAnswer.newBuilder()
            .setUntil(writers.until())
            .setComplete(writers.isComplete())
            .setLagging(writers.isLagging());
    for (NodeWriters.Writes writes : writers.writes()) {
      NodeWriters.Rows rows = writes.rows();
      WrittenRows.Builder proto =
          WrittenRows.newBuilder()
              .setTableId(rows.tableId())
              .setScope(HomesWire.toProto(rows.path().scope()))
              .setValueToken(ProtoBytes.toProto(rows.path().value().orElse(Bytes.EMPTY)))
              .setRuleHome(rows.path().ruleHome().map(Region::name).orElse(""))
              .setHome(rows.home().name())
              .setHomeEpoch(rows.epoch())
              .setTenant(rows.isTenant())
              .setCallerRegion(writes.caller().map(Region::name).orElse(""))
              .setObserved(writes.observed())
              .setEstimated(writes.estimated());
      answer.addRows(proto);
    }
    return answer.build();
  }

  public static UsageAnswer toProto(NodeUsage usage) {
    return UsageAnswer.newBuilder()
        .setProcessor(usage.processor())
        .setQueued(usage.queued())
        .setRoomBytes(usage.roomBytes())
        .putAllStoredBytes(usage.storedBytes())
        .setAwaitsPeers(usage.awaitsPeers())
        .build();
  }

  public static Outcome<NodeUsage> fromProto(UsageAnswer answer) {
    return Outcome.done(
        new NodeUsage(
            answer.getProcessor(),
            answer.getQueued(),
            answer.getRoomBytes(),
            answer.getStoredBytesMap(),
            answer.getAwaitsPeers()));
  }

  public static Outcome<NodeLoad> fromProto(PartitionLoadAnswer answer) {
    return FieldPath.toOutcome(
        "partition",
        () ->
            new NodeLoad(
                answer.getPartitionList().stream().map(LoadWire::read).toList(),
                Set.copyOf(answer.getLedLogList())));
  }

  public static Outcome<NodeWriters> fromProto(WritersAnswer answer) {
    return FieldPath.toOutcome(() -> {
      List<NodeWriters.Writes> writes = new ArrayList<>();
      for (WrittenRows rows : answer.getRowsList()) {
        ScopeId scope = HomesWire.scope(rows.getScope());
        writes.add(FieldPath.of("rows").construct(() -> read(rows, scope)));
      }
      return new NodeWriters(answer.getUntil(), answer.getComplete(), writes, answer.getLagging());
    });
  }

  private static NodeLoad.PartitionLoad read(PartitionLoad load) {
    return new NodeLoad.PartitionLoad(
        load.getPartition(),
        load.getRequestsPerSecond(),
        load.getBusiestKey(),
        new Slot(load.getLowerQuartileSlot()),
        new Slot(load.getUpperQuartileSlot()));
  }

  private static NodeWriters.Writes read(WrittenRows rows, ScopeId scope) {
    ScopePath path =
        new ScopePath(
            scope,
            Optional.of(ProtoBytes.fromProto(rows.getValueToken()))
                .filter(token -> !token.isEmpty()),
            region(rows.getRuleHome()));
    return new NodeWriters.Writes(
        new NodeWriters.Rows(
            rows.getTableId(),
            path,
            new Region(rows.getHome()),
            rows.getHomeEpoch(),
            rows.getTenant()),
        region(rows.getCallerRegion()),
        rows.getObserved(),
        rows.getEstimated());
  }

  private static Optional<Region> region(String name) {
    return name.isEmpty() ? Optional.empty() : Optional.of(new Region(name));
  }
}
