package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.DescribeAnswer;
import dev.isochrone.api.v1.WhereAnswer;
import dev.isochrone.api.v1.WhereRequest;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.Region;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader.HomeOf;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ColumnView;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.HeaderWire;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.RequestWire;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Converts cluster descriptions and row locations to and from protobuf; for the status of nodes see
 * {@link StatusWire}.
 */
public final class ClusterWire {
  private ClusterWire() {}

  public static DescribeAnswer toProto(ClusterDescription description) {
    return toProto(description, ClusterWire::describe);
  }

  /**
   * Converts a directory, and adds the names of SQL's columns where they differ from the stored
   * fields, for callers that can't read definitions. A dropped column has an empty name.
   */
  public static dev.isochrone.api.v1.Directory describe(Directory directory) {
    var proto = DirectoryWire.toProto(directory).toBuilder();
    for (var table : proto.getTableBuilderList()) {
      directory
          .table(table.getId())
          .filter(spec -> spec.attributes().hasDefinition())
          .map(ClusterWire::columnNames)
          .ifPresent(table::putAllColumnName);
    }
    return proto.build();
  }

  private static Map<String, String> columnNames(TableSpec table) {
    ColumnView view = ColumnView.of(table);
    Map<String, String> names = new TreeMap<>();
    Stream.concat(
            table.key().stream().map(KeyColumn::name), table.columns().stream().map(Column::name))
        .forEach(field -> names.put(field, view.nameOf(field).orElse("")));
    names.entrySet().removeIf(name -> name.getKey().equals(name.getValue()));
    return names;
  }

  /**
   * Converts a description with this function for its directory, which may return a cached message.
   */
  public static DescribeAnswer toProto(
      ClusterDescription description,
      Function<Directory, dev.isochrone.api.v1.Directory> directories) {
    DescribeAnswer.Builder proto =
        DescribeAnswer.newBuilder()
            .setNode(EndpointWire.toProto(description.node()))
            .setRegion(description.region().name());
    description.suspected().forEach(node -> proto.addSuspected(node.name()));
    description.directory().map(directories).ifPresent(proto::setDirectory);
    return proto.build();
  }

  public static Outcome<ClusterDescription> fromProto(DescribeAnswer answer) {
    return FieldPath.toOutcome(() -> {
      Optional<Directory> directory =
          answer.hasDirectory()
              ? Optional.of(DirectoryWire.read(answer.getDirectory(), FieldPath.of("directory")))
              : Optional.empty();
      return new ClusterDescription(
          directory,
          EndpointWire.read(answer.getNode(), FieldPath.of("node")),
          FieldPath.of("region").region(answer.getRegion()),
          FieldPath.of("suspected")
              .list(answer.getSuspectedList(), (name, path) -> path.node(name)));
    });
  }

  public static WhereRequest toProto(RowLocationQuery query) {
    return WhereRequest.newBuilder()
        .setHeader(HeaderWire.toProto(query.header()))
        .setTable(query.table().toString())
        .setKey(KeyWire.toProto(query.key()))
        .build();
  }

  public static Outcome<RowLocationQuery> fromProto(
      WhereRequest request, Supplier<String> requestIds) {
    return FieldPath.toOutcome(() ->
        new RowLocationQuery(
            HeaderWire.read(request.getHeader(), FieldPath.of("header"), requestIds),
            RequestWire.table(request.getTable()),
            KeyWire.read(request.getKey(), FieldPath.of("key"))));
  }

  public static WhereAnswer toProto(Whereabouts whereabouts) {
    WhereAnswer.Builder proto =
        WhereAnswer.newBuilder()
            .setHomeRegion(whereabouts.home().region().name())
            .setHomeEpoch(whereabouts.home().epoch())
            .setSlot(whereabouts.slot().number())
            .setPartition(whereabouts.partition());
    whereabouts.leader().map(EndpointWire::toProto).ifPresent(proto::setLeader);
    for (RegionCopy copy : whereabouts.copies()) {
      WhereAnswer.Copy.Builder entry =
          proto.addCopyBuilder().setRegion(copy.region().name()).setPartition(copy.partition());
      copy.replicas().forEach(replica -> entry.addReplica(EndpointWire.toProto(replica)));
    }
    return proto.build();
  }

  public static Outcome<Whereabouts> fromProto(WhereAnswer answer) {
    return FieldPath.toOutcome(() -> {
      HomeOf home =
          new HomeOf(
              FieldPath.of("home_region").region(answer.getHomeRegion()),
              FieldPath.of("home_epoch").nonNegative(answer.getHomeEpoch()));
      Slot slot = FieldPath.of("slot").construct(() -> new Slot(answer.getSlot()));
      Optional<Endpoint> leader =
          answer.hasLeader()
              ? Optional.of(EndpointWire.read(answer.getLeader(), FieldPath.of("leader")))
              : Optional.empty();
      List<RegionCopy> copies = FieldPath.of("copy").list(answer.getCopyList(), ClusterWire::copy);
      return FieldPath.of("partition")
          .construct(() -> new Whereabouts(home, slot, answer.getPartition(), leader, copies));
    });
  }

  private static RegionCopy copy(WhereAnswer.Copy copy, FieldPath path) throws RefusedException {
    Region region = path.field("region").region(copy.getRegion());
    List<Endpoint> replicas = path.field("replica").list(copy.getReplicaList(), EndpointWire::read);
    return path.field("partition")
        .construct(() -> new RegionCopy(region, copy.getPartition(), replicas));
  }
}
