package dev.isochrone.wire.relocation;

import com.google.common.collect.Maps;
import dev.isochrone.api.internal.v1.RelocateScopesRequest;
import dev.isochrone.api.v1.RelocateRequest;
import dev.isochrone.api.v1.RelocationAnswer;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.home.HomesWire;
import dev.isochrone.wire.home.ScopeMove;
import dev.isochrone.wire.relocation.RelocationStatus.Rows;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Converts relocations to and from protobuf. */
public final class RelocationWire {
  private RelocationWire() {}

  /**
   * Turns an operator's request into the request for the controllers, which has tokens (keyed
   * hashes) instead of keys.
   */
  public static RelocateScopesRequest resolve(RelocateRequest request, Directory directory)
      throws RefusedException {
    ClusterId cluster = directory.cluster().id();
    RelocateScopesRequest.Builder resolved =
        RelocateScopesRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setRequest(request.toBuilder().clearMove());
    if (request.hasMove()) {
      resolved.setMove(
          HomesWire.toProto(cluster, HomesWire.resolve(request.getMove(), directory).orThrow()));
    }
    return resolved.build();
  }

  public static RelocationOrder read(RelocateScopesRequest resolved) throws RefusedException {
    RelocateRequest request = resolved.getRequest();
    if (resolved.hasMove()) {
      ScopeMove move = HomesWire.fromProto(resolved.getMove()).orThrow();
      return new RelocationOrder.OfScope(
          move.table(), move.tableId(), move.path(), move.to(), request.getLeaveDomain());
    } else if (request.hasDomain()) {
      return FieldPath.of("domain")
          .construct(() ->
              new RelocationOrder.OfDomain(
                  new ResidencyDomain(
                      new DomainName(request.getDomain().getName()),
                      new TreeSet<>(regions(request.getDomain().getRegionList())))));
    }
    FieldPath.of("change").require(request.hasTable(), "missing");
    RelocateRequest.OfTable table = request.getTable();
    return FieldPath.of("table")
        .construct(() ->
            new RelocationOrder.OfTable(
                TableName.parse(table.getTable()),
                new TreeMap<>(Maps.transformValues(table.getHomesMap(), Region::new)),
                region(table.getPinned()),
                Optional.of(table.getCopies()).filter(text -> !text.isEmpty()).map(Copies::parse),
                request.getLeaveDomain()));
  }

  public static RelocationAnswer toProto(RelocationStatus status) {
    RelocationAnswer.Builder answer =
        RelocationAnswer.newBuilder()
            .setId(status.id())
            .setChange(status.change())
            .setStageValue(status.stage().number())
            .setGivenUp(status.isGivenUp())
            .addAllWaitsFor(names(status.waitsFor()));
    for (Rows rows : status.rows()) {
      answer
          .addRowsBuilder()
          .setTable(rows.table().toString())
          .setScope(rows.scope())
          .setFrom(rows.from().map(Region::name).orElse(""))
          .setTo(rows.to().map(Region::name).orElse(""))
          .addAllCopiedTo(names(rows.copiedTo()))
          .addAllForgottenBy(names(rows.forgottenBy()));
    }
    return answer.build();
  }

  public static Outcome<RelocationStatus> fromProto(RelocationAnswer answer) {
    return FieldPath.toOutcome(() ->
        FieldPath.of("relocation")
            .construct(() ->
                new RelocationStatus(
                    answer.getId(),
                    answer.getChange(),
                    stage(answer.getStageValue()),
                    answer.getGivenUp(),
                    regions(answer.getWaitsForList()),
                    answer.getRowsList().stream().map(RelocationWire::read).toList())));
  }

  private static Rows read(RelocationAnswer.Rows rows) {
    return new Rows(
        TableName.parse(rows.getTable()),
        rows.getScope(),
        region(rows.getFrom()),
        region(rows.getTo()),
        regions(rows.getCopiedToList()),
        regions(rows.getForgottenByList()));
  }

  public static dev.isochrone.api.v1.Relocation toProto(Relocation relocation) {
    var proto =
        dev.isochrone.api.v1.Relocation.newBuilder()
            .setStageValue(relocation.stage().number())
            .setHomeVersion(relocation.homeVersion());
    relocation
        .others()
        .forEach((table, scopes) ->
            scopes.forEach((token, regions) ->
                proto
                    .addOthersBuilder()
                    .setTableId(table)
                    .setToken(ProtoBytes.toProto(token))
                    .addAllRegion(names(regions))));
    return proto.build();
  }

  /** Throws {@link IllegalArgumentException} if a stage or a name is invalid. */
  public static Relocation read(dev.isochrone.api.v1.Relocation proto) {
    SortedMap<Integer, SortedMap<Bytes, SortedSet<Region>>> others = new TreeMap<>();
    for (var holders : proto.getOthersList()) {
      others
          .computeIfAbsent(holders.getTableId(), table -> new TreeMap<>())
          .put(
              Bytes.wrap(holders.getToken().toByteArray()),
              new TreeSet<>(regions(holders.getRegionList())));
    }
    return new Relocation(stage(proto.getStageValue()), proto.getHomeVersion(), others);
  }

  private static Relocation.Stage stage(int number) {
    return Stream.of(Relocation.Stage.values())
        .filter(stage -> stage.number() == number)
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("unknown stage " + number));
  }

  private static Optional<Region> region(String name) {
    return name.isEmpty() ? Optional.empty() : Optional.of(new Region(name));
  }

  private static List<Region> regions(List<String> names) {
    return names.stream().map(Region::new).toList();
  }

  private static List<String> names(Collection<Region> regions) {
    return regions.stream().map(Region::name).toList();
  }
}
