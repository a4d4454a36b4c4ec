package dev.isochrone.wire.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.v1.ControllerStatus;
import dev.isochrone.api.v1.PartitionStatus;
import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Origin;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.OriginPartition;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.RefusalWire;
import dev.isochrone.wire.cluster.ReplicaStatus.Arrived;
import dev.isochrone.wire.cluster.ReplicaStatus.Leadership;
import dev.isochrone.wire.cluster.ReplicaStatus.Link;
import dev.isochrone.wire.cluster.ReplicaStatus.Outbox;
import dev.isochrone.wire.cluster.ReplicaStatus.Progress;
import dev.isochrone.wire.cluster.ReplicaStatus.Queue;
import dev.isochrone.wire.cluster.ReplicaStatus.RowCache;
import dev.isochrone.wire.cluster.ReplicaStatus.RowCount;
import dev.isochrone.wire.cluster.ReplicaStatus.StandingStill;
import dev.isochrone.wire.cluster.ReplicaStatus.Storage;
import dev.isochrone.wire.grpc.Address;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Converts the status of nodes to and from protobuf. */
public final class StatusWire {
  private StatusWire() {}

  public static StatusAnswer toProto(NodeStatus status) {
    StatusAnswer.Builder proto =
        StatusAnswer.newBuilder()
            .setRegion(status.region().name())
            .setNode(status.node().name())
            .setHlc(status.clock().packed());
    status.replicas().forEach(replica -> proto.addPartition(replica(replica)));
    NodeStatus.Around around = status.around();
    around.controllers().forEach(each -> proto.addController(controller(each)));
    proto.setFormatLevel(around.formatLevel());
    proto.setRegionKeysFailing(around.failingKeys().ofRegion());
    proto.setSubjectKeysFailing(around.failingKeys().ofSubjects());
    around.diskRefuses().ifPresent(lasted -> proto.setDiskRefusesMillis(lasted.toMillis()));
    around.certificateExpires().ifPresent(at -> proto.setCertificateExpires(at.getEpochSecond()));
    around
        .changesRefused()
        .map(refusal -> RefusalWire.toProto(refusal, /* requestId= */ ""))
        .ifPresent(proto::setChangesRefused);
    proto.addAllStalled(StallWire.toProto(around.stalls()));
    around.work().forEach(work -> proto.addWork(work.toProto()));
    MeasuredWire.put(around.measured(), proto);
    around.measured().suspected().forEach(node -> proto.addSuspected(node.name()));
    return proto.build();
  }

  public static Outcome<NodeStatus> fromProto(StatusAnswer answer) {
    return FieldPath.toOutcome(() -> {
      List<ReplicaStatus> replicas =
          FieldPath.of("partition").list(answer.getPartitionList(), StatusWire::replica);
      return new NodeStatus(
          FieldPath.of("region").region(answer.getRegion()),
          FieldPath.of("node").node(answer.getNode()),
          hlc(answer.getHlc(), FieldPath.of("hlc")),
          replicas,
          around(answer));
    });
  }

  private static NodeStatus.Around around(StatusAnswer answer) throws RefusedException {
    return new NodeStatus.Around(
        FieldPath.of("controller").list(answer.getControllerList(), StatusWire::controller),
        answer.hasDiskRefusesMillis()
            ? Optional.of(FieldPath.of("disk_refuses_millis").millis(answer.getDiskRefusesMillis()))
            : Optional.empty(),
        MeasuredWire.read(answer)
            .suspecting(
                FieldPath.of("suspected")
                    .list(answer.getSuspectedList(), (name, path) -> path.node(name))),
        answer.hasCertificateExpires()
            ? Optional.of(
                instant(FieldPath.of("certificate_expires"), answer.getCertificateExpires()))
            : Optional.empty(),
        FieldPath.of("format_level").nonNegative(answer.getFormatLevel()),
        answer.hasChangesRefused()
            ? Optional.of(RefusalWire.fromProto(answer.getChangesRefused()))
            : Optional.empty(),
        new NodeStatus.FailingKeys(
            answer.getRegionKeysFailing(),
            FieldPath.of("subject_keys_failing").nonNegative(answer.getSubjectKeysFailing())),
        StallWire.read(answer.getStalledList()),
        answer.getWorkList().stream().map(WorkStatus::read).toList());
  }

  private static ControllerStatus controller(NodeStatus.Controller controller) {
    ControllerStatus.Builder proto =
        ControllerStatus.newBuilder()
            .setHost(controller.at().host())
            .setPort(controller.at().port())
            .setSilentMillis(controller.silent().toMillis())
            .addAllStalled(StallWire.toProto(controller.stalls()));
    controller.votes().forEach(votes -> proto.addVotes(VotesWire.toProto(votes)));
    controller
        .certificateExpires()
        .ifPresent(at -> proto.setCertificateExpires(at.getEpochSecond()));
    return proto.build();
  }

  private static NodeStatus.Controller controller(ControllerStatus status, FieldPath path)
      throws RefusedException {
    return new NodeStatus.Controller(
        path.construct(() -> new Address(status.getHost(), status.getPort())),
        path.field("silent_millis").millis(status.getSilentMillis()),
        status.hasCertificateExpires()
            ? Optional.of(
                instant(path.field("certificate_expires"), status.getCertificateExpires()))
            : Optional.empty(),
        VotesWire.read(status.getVotesList(), path.field("votes")),
        StallWire.read(status.getStalledList()));
  }

  private static Instant instant(FieldPath path, long epochSecond) throws RefusedException {
    long second = path.nonNegative(epochSecond);
    return Instant.ofEpochSecond(Math.min(second, Instant.MAX.getEpochSecond()));
  }

  private static PartitionStatus replica(ReplicaStatus replica) {
    PartitionStatus.Builder proto =
        PartitionStatus.newBuilder()
            .setPartition(replica.partition())
            .setTerm(replica.leadership().term())
            .setLeads(replica.leadership().leads())
            .setAppliedTerm(replica.progress().appliedTerm())
            .setAppliedIndex(replica.progress().appliedIndex())
            .setStoredIndex(replica.progress().storedIndex())
            .setClosed(replica.closed().packed())
            .setOutboxLast(replica.outbox().last())
            .setOutboxTrimmed(replica.outbox().trimmed())
            .setRowCacheHits(replica.rowCache().hits())
            .setRowCacheMisses(replica.rowCache().misses())
            .setRowCacheBytes(replica.rowCache().bytes())
            .setQueuedCommands(replica.queue().commands())
            .setQueuedBytes(replica.queue().bytes())
            .setEntriesInFlight(replica.queue().entriesInFlight())
            .setDigest(UnsafeByteOperations.unsafeWrap(replica.digest().shared()));
    setStorage(proto, replica.storage());
    replica.sessionDigest().ifPresent(proto::setSessionDigest);
    replica.leadership().leader().map(EndpointWire::toProto).ifPresent(proto::setLeader);
    proto.setLeaderlessMillis(replica.leadership().leaderless().toMillis());
    replica
        .leadership()
        .writesRefused()
        .map(refusal -> RefusalWire.toProto(refusal, /* requestId= */ ""))
        .ifPresent(proto::setWritesRefused);
    for (ReplicaStatus.Silent silent : replica.leadership().silent()) {
      proto
          .addSilentBuilder()
          .setNode(silent.node().name())
          .setLastedMillis(silent.lasted().toMillis());
    }
    for (StandingStill still : replica.progress().standingStill()) {
      proto
          .addStandingStillBuilder()
          .setNode(still.node().name())
          .setLastedMillis(still.lasted().toMillis());
    }
    for (Arrived arrived : replica.arrived()) {
      proto
          .addOriginBuilder()
          .setRegion(arrived.region().name())
          .setOrigin(arrived.origin().origin().number())
          .setOriginPartition(arrived.origin().partition())
          .setAppliedSequence(arrived.sequence())
          .setFrontier(arrived.frontier().packed())
          .setLagMillis(arrived.lag().toMillis())
          .setReceivedFreeze(arrived.receivedFreeze())
          .setFreezeWithheld(arrived.isFreezeWithheld())
          .setResolved(arrived.resolved().packed());
    }
    for (RowCount rows : replica.rows()) {
      proto
          .addRowsBuilder()
          .setTable(rows.table().toString())
          .setOriginRegion(rows.origin().name())
          .setLive(rows.live());
    }
    replica.outbox().links().forEach(link -> proto.addLink(LinkWire.toProto(link)));
    return proto.build();
  }

  private static void setStorage(PartitionStatus.Builder proto, ReplicaStatus.Storage storage) {
    proto
        .setLogBytes(storage.logBytes())
        .setLogDirectoryUsedPermille(storage.diskUsedPermille())
        .setCheckpointIndex(storage.checkpointIndex())
        .setMemoryBytes(storage.memoryBytes())
        .setFlushOverdueMillis(storage.overdue().flush().toMillis())
        .setCheckpointOverdueMillis(storage.overdue().checkpoint().toMillis())
        .setPurgeOverdueMillis(storage.overdue().purge().toMillis())
        .setStoredBytes(storage.content().storedBytes())
        .setReceivedBytes(storage.content().receivedBytes())
        .setReceivingMillis(storage.content().receiving().toMillis())
        .setIsReceiving(storage.content().isReceiving());
  }

  private static ReplicaStatus replica(PartitionStatus status, FieldPath path)
      throws RefusedException {
    Optional<Endpoint> leader =
        status.hasLeader()
            ? Optional.of(EndpointWire.read(status.getLeader(), path.field("leader")))
            : Optional.empty();
    Leadership leadership = leadership(status, leader, path);
    HlcTimestamp closed = hlc(status.getClosed(), path.field("closed"));
    ReplicaStatus.Overdue overdue = overdue(status, path);
    List<StandingStill> standingStill =
        path.field("standing_still").list(status.getStandingStillList(), StatusWire::standingStill);
    List<Arrived> arrived = path.field("origin").list(status.getOriginList(), StatusWire::arrived);
    List<RowCount> rows = path.field("rows").list(status.getRowsList(), StatusWire::rows);
    List<Link> links = path.field("link").list(status.getLinkList(), LinkWire::fromProto);
    return path.field("partition")
        .construct(() ->
            new ReplicaStatus(
                status.getPartition(),
                leadership,
                new Progress(
                    status.getAppliedTerm(),
                    status.getAppliedIndex(),
                    status.getStoredIndex(),
                    standingStill),
                closed,
                new Outbox(status.getOutboxLast(), status.getOutboxTrimmed(), links),
                arrived,
                rows,
                new Storage(
                    status.getLogBytes(),
                    status.getLogDirectoryUsedPermille(),
                    status.getCheckpointIndex(),
                    status.getMemoryBytes(),
                    overdue,
                    new ReplicaStatus.Content(
                        status.getStoredBytes(),
                        status.getReceivedBytes(),
                        Duration.ofMillis(status.getReceivingMillis()),
                        status.getIsReceiving())),
                new RowCache(
                    status.getRowCacheHits(),
                    status.getRowCacheMisses(),
                    status.getRowCacheBytes()),
                new Queue(
                    status.getQueuedCommands(),
                    status.getQueuedBytes(),
                    status.getEntriesInFlight()),
                Bytes.wrap(status.getDigest().toByteArray()),
                status.hasSessionDigest()
                    ? OptionalLong.of(status.getSessionDigest())
                    : OptionalLong.empty()));
  }

  private static ReplicaStatus.Overdue overdue(PartitionStatus status, FieldPath path)
      throws RefusedException {
    return new ReplicaStatus.Overdue(
        path.field("flush_overdue_millis").millis(status.getFlushOverdueMillis()),
        path.field("checkpoint_overdue_millis").millis(status.getCheckpointOverdueMillis()),
        path.field("purge_overdue_millis").millis(status.getPurgeOverdueMillis()));
  }

  private static Leadership leadership(
      PartitionStatus status, Optional<Endpoint> leader, FieldPath path) throws RefusedException {
    List<ReplicaStatus.Silent> silent =
        path.field("silent")
            .list(
                status.getSilentList(),
                (member, at) ->
                    new ReplicaStatus.Silent(
                        at.field("node").node(member.getNode()),
                        at.field("lasted_millis").millis(member.getLastedMillis())));
    return new Leadership(
        status.getTerm(),
        status.getLeads(),
        leader,
        path.field("leaderless_millis").millis(status.getLeaderlessMillis()),
        silent,
        status.hasWritesRefused()
            ? Optional.of(RefusalWire.fromProto(status.getWritesRefused()))
            : Optional.empty());
  }

  private static StandingStill standingStill(PartitionStatus.StandingStill status, FieldPath path)
      throws RefusedException {
    return new StandingStill(
        path.field("node").node(status.getNode()),
        path.field("lasted_millis").millis(status.getLastedMillis()));
  }

  private static Arrived arrived(PartitionStatus.OriginStatus status, FieldPath path)
      throws RefusedException {
    Origin origin = path.field("origin").construct(() -> new Origin(status.getOrigin()));
    return new Arrived(
        path.field("region").region(status.getRegion()),
        path.field("origin_partition")
            .construct(() -> new OriginPartition(origin, status.getOriginPartition())),
        path.field("applied_sequence").nonNegative(status.getAppliedSequence()),
        hlc(status.getFrontier(), path.field("frontier")),
        path.field("lag_millis").millis(status.getLagMillis()),
        path.field("received_freeze").nonNegative(status.getReceivedFreeze()),
        status.getFreezeWithheld(),
        hlc(status.getResolved(), path.field("resolved")));
  }

  private static RowCount rows(PartitionStatus.RowCount count, FieldPath path)
      throws RefusedException {
    return new RowCount(
        path.field("table").construct(() -> TableName.parse(count.getTable())),
        path.field("origin_region").region(count.getOriginRegion()),
        path.field("live").nonNegative(count.getLive()));
  }

  private static HlcTimestamp hlc(long packed, FieldPath path) throws RefusedException {
    return path.construct(() -> new HlcTimestamp(packed));
  }
}
