package dev.isochrone.wire.cluster;

import com.google.protobuf.UnsafeByteOperations;
import dev.isochrone.api.v1.ControllerStatus;
import dev.isochrone.api.v1.PartitionStatus;
import dev.isochrone.api.v1.StatusAnswer;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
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
import java.util.ArrayList;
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
    status.around().controllers().forEach(each -> proto.addController(controller(each)));
    proto.setFormatLevel(status.around().formatLevel());
    proto.setRegionKeysFailing(status.around().failingKeys().ofRegion());
    proto.setSubjectKeysFailing(status.around().failingKeys().ofSubjects());
    status
        .around()
        .diskRefuses()
        .ifPresent(lasted -> proto.setDiskRefusesMillis(lasted.toMillis()));
    status
        .around()
        .certificateExpires()
        .ifPresent(at -> proto.setCertificateExpires(at.getEpochSecond()));
    status
        .around()
        .changesRefused()
        .map(refusal -> RefusalWire.toProto(refusal, /* requestId= */ ""))
        .ifPresent(proto::setChangesRefused);
    MeasuredWire.put(status.around().measured(), proto);
    return proto.build();
  }

  public static Outcome<NodeStatus> fromProto(StatusAnswer answer) {
    return FieldPath.toOutcome(
        () -> {
          List<ReplicaStatus> replicas = new ArrayList<>();
          for (PartitionStatus partition : answer.getPartitionList()) {
            replicas.add(replica(partition, FieldPath.of("partition").element(replicas.size())));
          }
          return new NodeStatus(
              FieldPath.of("region").construct(() -> new Region(answer.getRegion())),
              FieldPath.of("node").construct(() -> new NodeId(answer.getNode())),
              hlc(answer.getHlc(), FieldPath.of("hlc")),
              replicas,
              around(answer));
        });
  }

  private static NodeStatus.Around around(StatusAnswer answer) throws RefusedException {
    return new NodeStatus.Around(
        controllers(answer.getControllerList(), FieldPath.of("controller")),
        answer.hasDiskRefusesMillis()
            ? Optional.of(
                millis(FieldPath.of("disk_refuses_millis"), answer.getDiskRefusesMillis()))
            : Optional.empty(),
        MeasuredWire.read(answer),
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
            FieldPath.of("subject_keys_failing").nonNegative(answer.getSubjectKeysFailing())));
  }

  private static List<NodeStatus.Controller> controllers(
      List<ControllerStatus> statuses, FieldPath path) throws RefusedException {
    List<NodeStatus.Controller> controllers = new ArrayList<>();
    for (ControllerStatus status : statuses) {
      controllers.add(controller(status, path.element(controllers.size())));
    }
    return controllers;
  }

  private static ControllerStatus controller(NodeStatus.Controller controller) {
    ControllerStatus.Builder proto =
        ControllerStatus.newBuilder()
            .setHost(controller.at().host())
            .setPort(controller.at().port())
            .setSilentMillis(controller.silent().toMillis());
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
        millis(path.field("silent_millis"), status.getSilentMillis()),
        status.hasCertificateExpires()
            ? Optional.of(
                instant(path.field("certificate_expires"), status.getCertificateExpires()))
            : Optional.empty(),
        VotesWire.read(status.getVotesList(), path.field("votes")));
  }

  private static Instant instant(FieldPath path, long epochSecond) throws RefusedException {
    long second = path.nonNegative(epochSecond);
    return Instant.ofEpochSecond(Math.min(second, Instant.MAX.getEpochSecond()));
  }

  private static Duration millis(FieldPath path, long count) throws RefusedException {
    return Duration.ofMillis(path.nonNegative(count));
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
          .setFreezeWithheld(arrived.isFreezeWithheld());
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
    List<StandingStill> standingStill = new ArrayList<>();
    for (PartitionStatus.StandingStill still : status.getStandingStillList()) {
      standingStill.add(
          standingStill(still, path.field("standing_still").element(standingStill.size())));
    }
    List<Arrived> arrived = new ArrayList<>();
    for (PartitionStatus.OriginStatus origin : status.getOriginList()) {
      arrived.add(arrived(origin, path.field("origin").element(arrived.size())));
    }
    List<RowCount> rows = new ArrayList<>();
    for (PartitionStatus.RowCount count : status.getRowsList()) {
      rows.add(rows(count, path.field("rows").element(rows.size())));
    }
    List<Link> links = new ArrayList<>();
    for (PartitionStatus.LinkStatus link : status.getLinkList()) {
      links.add(LinkWire.fromProto(link, path.field("link").element(links.size())));
    }
    return path.field("partition")
        .construct(
            () ->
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
        millis(path.field("flush_overdue_millis"), status.getFlushOverdueMillis()),
        millis(path.field("checkpoint_overdue_millis"), status.getCheckpointOverdueMillis()),
        millis(path.field("purge_overdue_millis"), status.getPurgeOverdueMillis()));
  }

  private static Leadership leadership(
      PartitionStatus status, Optional<Endpoint> leader, FieldPath path) throws RefusedException {
    List<ReplicaStatus.Silent> silent = new ArrayList<>();
    for (PartitionStatus.SilentMember member : status.getSilentList()) {
      FieldPath memberPath = path.field("silent").element(silent.size());
      silent.add(
          new ReplicaStatus.Silent(
              memberPath.field("node").construct(() -> new NodeId(member.getNode())),
              millis(memberPath.field("lasted_millis"), member.getLastedMillis())));
    }
    return new Leadership(
        status.getTerm(),
        status.getLeads(),
        leader,
        millis(path.field("leaderless_millis"), status.getLeaderlessMillis()),
        silent,
        status.hasWritesRefused()
            ? Optional.of(RefusalWire.fromProto(status.getWritesRefused()))
            : Optional.empty());
  }

  private static StandingStill standingStill(PartitionStatus.StandingStill status, FieldPath path)
      throws RefusedException {
    return new StandingStill(
        path.field("node").construct(() -> new NodeId(status.getNode())),
        Duration.ofMillis(path.field("lasted_millis").nonNegative(status.getLastedMillis())));
  }

  private static Arrived arrived(PartitionStatus.OriginStatus status, FieldPath path)
      throws RefusedException {
    Origin origin = path.field("origin").construct(() -> new Origin(status.getOrigin()));
    return new Arrived(
        path.field("region").construct(() -> new Region(status.getRegion())),
        path.field("origin_partition")
            .construct(() -> new OriginPartition(origin, status.getOriginPartition())),
        path.field("applied_sequence").nonNegative(status.getAppliedSequence()),
        hlc(status.getFrontier(), path.field("frontier")),
        Duration.ofMillis(path.field("lag_millis").nonNegative(status.getLagMillis())),
        path.field("received_freeze").nonNegative(status.getReceivedFreeze()),
        status.getFreezeWithheld());
  }

  private static RowCount rows(PartitionStatus.RowCount count, FieldPath path)
      throws RefusedException {
    return new RowCount(
        path.field("table").construct(() -> TableName.parse(count.getTable())),
        path.field("origin_region").construct(() -> new Region(count.getOriginRegion())),
        path.field("live").nonNegative(count.getLive()));
  }

  private static HlcTimestamp hlc(long packed, FieldPath path) throws RefusedException {
    return path.construct(() -> new HlcTimestamp(packed));
  }
}
