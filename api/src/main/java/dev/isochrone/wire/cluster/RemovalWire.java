package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.ListRemovalsAnswer;
import dev.isochrone.api.v1.RemoveRegionAnswer;
import dev.isochrone.api.v1.RemoveRegionRequest;
import dev.isochrone.api.v1.TableSuccession;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.table.TableName;
import dev.isochrone.wire.FieldPath;
import java.util.List;
import java.util.Optional;

/** Converts the messages of {@code isochrone.v1.Regions}. */
public final class RemovalWire {
  private RemovalWire() {}

  public static RemoveRegionRequest toProto(RemovalOrder order, boolean isDryRun) {
    return RemoveRegionRequest.newBuilder()
        .setRegion(order.region().name())
        .setHeir(order.heir().map(Region::name).orElse(""))
        .setLost(order.isLost())
        .setDryRun(isDryRun)
        .build();
  }

  public static RemoveRegionAnswer toProto(RemovalPreview preview) {
    RemoveRegionAnswer.Builder answer =
        RemoveRegionAnswer.newBuilder()
            .setAlreadyRemoved(preview.isAlreadyRemoved())
            .addAllVoter(names(preview.voters()));
    for (RemovalPreview.TableChange change : preview.tables()) {
      TableSuccession.Builder table =
          answer
              .addTableBuilder()
              .setTable(change.table().toString())
              .addAllNewHome(names(change.newHomes()))
              .setInheritedRowsMax(change.inheritedRowsMax());
      change.rows().ifPresent(table::setRows);
      change.lostAfter().map(HlcTimestamp::packed).ifPresent(table::setLostAfter);
    }
    return answer.build();
  }

  public static ListRemovalsAnswer toProto(PendingRemovals pending) {
    return ListRemovalsAnswer.newBuilder()
        .addAllRegion(names(pending.regions()))
        .setWaitsFor(pending.waitsFor())
        .build();
  }

  public static Outcome<RemovalOrder> fromProto(RemoveRegionRequest request) {
    return FieldPath.toOutcome(() ->
        new RemovalOrder(
            FieldPath.of("region").region(request.getRegion()),
            FieldPath.of("heir").optional(request.getHeir(), Region::new),
            request.getLost()));
  }

  public static Outcome<RemovalPreview> fromProto(RemoveRegionAnswer answer) {
    return FieldPath.toOutcome(() ->
        new RemovalPreview(
            answer.getAlreadyRemoved(),
            FieldPath.of("table")
                .construct(() -> answer.getTableList().stream().map(RemovalWire::change).toList()),
            FieldPath.of("voter").construct(() -> regions(answer.getVoterList()))));
  }

  public static Outcome<PendingRemovals> fromProto(ListRemovalsAnswer answer) {
    return FieldPath.toOutcome(
        "region", () -> new PendingRemovals(regions(answer.getRegionList()), answer.getWaitsFor()));
  }

  private static RemovalPreview.TableChange change(TableSuccession table) {
    return new RemovalPreview.TableChange(
        TableName.parse(table.getTable()),
        regions(table.getNewHomeList()),
        table.hasRows() ? Optional.of(table.getRows()) : Optional.empty(),
        table.getInheritedRowsMax(),
        table.hasLostAfter()
            ? Optional.of(new HlcTimestamp(table.getLostAfter()))
            : Optional.empty());
  }

  private static List<String> names(List<Region> regions) {
    return regions.stream().map(Region::name).toList();
  }

  private static List<Region> regions(List<String> names) {
    return names.stream().map(Region::new).toList();
  }
}
