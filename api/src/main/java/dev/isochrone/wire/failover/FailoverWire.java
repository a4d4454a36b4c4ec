package dev.isochrone.wire.failover;

import dev.isochrone.api.v1.CountRevertedAnswer;
import dev.isochrone.api.v1.CountRevertedRequest;
import dev.isochrone.api.v1.CountUnreceivedAnswer;
import dev.isochrone.api.v1.CountUnreceivedRequest;
import dev.isochrone.api.v1.FailBackAnswer;
import dev.isochrone.api.v1.FailOverAnswer;
import dev.isochrone.api.v1.FailOverRequest;
import dev.isochrone.api.v1.TableHeir;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.FieldPath;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Converts the messages of {@code isochrone.v1.Failovers}. */
public final class FailoverWire {
  private FailoverWire() {}

  public static FailOverRequest toProto(FailoverRequest request) {
    FailoverOrder order = request.order();
    FailOverRequest.Builder proto =
        FailOverRequest.newBuilder()
            .setRegion(order.region().name())
            .setHeir(order.heir().map(Region::name).orElse(""))
            .setIsolated(order.isIsolated())
            .setKeepAll(order.keepsAll())
            .setDryRun(request.isDryRun());
    request.plannedAt().ifPresent(proto::setPlannedAt);
    order.previewedHeirs().map(FailoverWire::heirs).ifPresent(proto::setPreviewedHeirs);
    return proto.build();
  }

  public static FailOverAnswer toProto(FailoverPlan plan) {
    FailOverAnswer.Builder answer =
        FailOverAnswer.newBuilder()
            .setStage(FailOverAnswer.Stage.valueOf(plan.stage().name()))
            .setHomeVersion(plan.homeVersion())
            .setControllerAnswers(plan.isControllerAnswering());
    plan.cutWaitsFor().ifPresent(answer::setCutWaitsFor);
    plan.lease().ifPresent(lease -> answer.setLeaseMillis(Math.toIntExact(lease.toMillis())));
    for (FailoverPlan.TableHeir table : plan.tables()) {
      answer
          .addTableBuilder()
          .setTable(table.table().toString())
          .setHeir(table.heir().map(Region::name).orElse(""))
          .setStaysBecause(table.staysBecause());
    }
    return answer.build();
  }

  public static CountUnreceivedRequest toProto(UnreceivedQuery query) {
    CountUnreceivedRequest.Builder request =
        CountUnreceivedRequest.newBuilder().setPartition(query.partition());

    for (UnreceivedQuery.Heir heir : query.heirs()) {
      request
          .addHeirBuilder()
          .setRegion(heir.region().name())
          .addAllTableId(heir.tables())
          .putAllAppliedSequence(heir.positions());
    }
    return request.build();
  }

  public static CountUnreceivedAnswer toProto(UnreceivedWrites unreceived) {
    CountUnreceivedAnswer.Builder answer =
        CountUnreceivedAnswer.newBuilder().setComplete(unreceived.isComplete());
    unreceived.byTable().forEach((table, writes) -> answer.addWrites(writes(table, writes)));
    unreceived.commits().forEach(commit -> answer.addCommit(commit(commit)));
    return answer.build();
  }

  public static CountRevertedRequest toProto(RevertedQuery query) {
    return CountRevertedRequest.newBuilder()
        .setHeir(query.heir().name())
        .setPartition(query.partition())
        .setCut(CutWire.toProto(query.cut()))
        .addAllTableId(query.tables())
        .setApplied(query.applied())
        .build();
  }

  public static CountRevertedAnswer toProto(RevertedWrites reverted) {
    return CountRevertedAnswer.newBuilder()
        .addAllCommit(reverted.commits().stream().map(FailoverWire::commit).toList())
        .addAllCompleted(reverted.completed())
        .setComplete(reverted.isComplete())
        .build();
  }

  public static FailBackAnswer toProto(Failback failback) {
    return FailBackAnswer.newBuilder()
        .setHomeVersion(failback.homeVersion())
        .addAllTable(failback.tables().stream().map(TableName::toString).toList())
        .build();
  }

  public static Outcome<FailoverRequest> fromProto(FailOverRequest request) {
    return FieldPath.toOutcome(() ->
        new FailoverRequest(
            new FailoverOrder(
                FieldPath.of("region").region(request.getRegion()),
                FieldPath.of("heir").optional(request.getHeir(), Region::new),
                request.getIsolated(),
                FieldPath.of("previewed_heirs").construct(() -> previewedHeirs(request)),
                request.getKeepAll()),
            request.getDryRun(),
            request.hasPlannedAt()
                ? OptionalInt.of(FieldPath.of("planned_at").nonNegative(request.getPlannedAt()))
                : OptionalInt.empty()));
  }

  public static Outcome<FailoverPlan> fromProto(FailOverAnswer answer) {
    return FieldPath.toOutcome(() ->
        new FailoverPlan(
            FieldPath.of("stage")
                .construct(() -> FailoverPlan.Stage.valueOf(answer.getStage().name())),
            FieldPath.of("table")
                .construct(() -> answer.getTableList().stream().map(FailoverWire::heir).toList()),
            answer.getControllerAnswers(),
            answer.hasLeaseMillis()
                ? Optional.of(Duration.ofMillis(answer.getLeaseMillis()))
                : Optional.empty(),
            answer.getHomeVersion(),
            Optional.of(answer.getCutWaitsFor()).filter(text -> !text.isEmpty())));
  }

  public static Outcome<Failback> fromProto(FailBackAnswer answer) {
    return FieldPath.toOutcome(
        "table",
        () ->
            new Failback(
                answer.getTableList().stream().map(TableName::parse).toList(),
                answer.getHomeVersion()));
  }

  public static Outcome<UnreceivedQuery> fromProto(CountUnreceivedRequest request) {
    return FieldPath.toOutcome(
        "heir",
        () ->
            new UnreceivedQuery(
                request.getPartition(),
                request.getHeirList().stream().map(FailoverWire::heir).toList()));
  }

  public static Outcome<UnreceivedWrites> fromProto(CountUnreceivedAnswer answer) {
    return FieldPath.toOutcome(
        "newest",
        () -> {
          Map<Integer, UnreceivedWrites.Writes> byTable = new HashMap<>();
          for (CountUnreceivedAnswer.Writes writes : answer.getWritesList()) {
            byTable.put(writes.getTableId(), writes(writes));
          }
          return new UnreceivedWrites(
              byTable, answer.getComplete(), commits(answer.getCommitList()));
        });
  }

  public static Outcome<RevertedQuery> fromProto(CountRevertedRequest request) {
    return FieldPath.toOutcome(() -> {
      Region heir = FieldPath.of("heir").region(request.getHeir());
      return FieldPath.of("cut")
          .construct(() ->
              new RevertedQuery(
                  heir,
                  request.getPartition(),
                  CutWire.read(request.getCut()),
                  Set.copyOf(request.getTableIdList()),
                  request.getApplied()));
    });
  }

  public static Outcome<RevertedWrites> fromProto(CountRevertedAnswer answer) {
    return FieldPath.toOutcome(
        "commit",
        () ->
            new RevertedWrites(
                commits(answer.getCommitList()),
                Set.copyOf(answer.getCompletedList()),
                answer.getComplete()));
  }

  private static CountUnreceivedAnswer.Writes writes(int tableId, UnreceivedWrites.Writes writes) {
    return CountUnreceivedAnswer.Writes.newBuilder()
        .setTableId(tableId)
        .setCount(writes.count())
        .setNewest(writes.newest().packed())
        .build();
  }

  private static UnreceivedWrites.Writes writes(CountUnreceivedAnswer.Writes writes) {
    return new UnreceivedWrites.Writes(writes.getCount(), new HlcTimestamp(writes.getNewest()));
  }

  private static dev.isochrone.api.v1.CommitWrites commit(CommitWrites commit) {
    return dev.isochrone.api.v1.CommitWrites.newBuilder()
        .setCommit(commit.commit())
        .setWrites(writes(commit.tableId(), commit.writes()))
        .build();
  }

  private static List<CommitWrites> commits(List<dev.isochrone.api.v1.CommitWrites> commits) {
    return commits.stream()
        .map(each ->
            new CommitWrites(
                each.getCommit(), each.getWrites().getTableId(), writes(each.getWrites())))
        .toList();
  }

  private static FailOverRequest.Heirs heirs(Map<TableName, Region> heirs) {
    FailOverRequest.Heirs.Builder proto = FailOverRequest.Heirs.newBuilder();
    heirs.forEach((table, heir) -> proto.putByTable(table.toString(), heir.name()));
    return proto.build();
  }

  private static Optional<Map<TableName, Region>> previewedHeirs(FailOverRequest request) {
    Map<TableName, Region> heirs = new HashMap<>();
    request
        .getPreviewedHeirs()
        .getByTableMap()
        .forEach((table, heir) -> heirs.put(TableName.parse(table), new Region(heir)));
    return request.hasPreviewedHeirs() ? Optional.of(heirs) : Optional.empty();
  }

  private static FailoverPlan.TableHeir heir(TableHeir table) {
    return new FailoverPlan.TableHeir(
        TableName.parse(table.getTable()),
        optionalRegion(table.getHeir()),
        table.getStaysBecause());
  }

  private static UnreceivedQuery.Heir heir(CountUnreceivedRequest.Heir heir) {
    return new UnreceivedQuery.Heir(
        new Region(heir.getRegion()),
        Set.copyOf(heir.getTableIdList()),
        heir.getAppliedSequenceMap());
  }

  private static Optional<Region> optionalRegion(String name) {
    return name.isEmpty() ? Optional.empty() : Optional.of(new Region(name));
  }
}
