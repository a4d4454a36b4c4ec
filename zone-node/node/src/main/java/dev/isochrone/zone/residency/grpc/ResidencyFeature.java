package dev.isochrone.zone.residency.grpc;

import dev.isochrone.api.v1.CountAnswer;
import dev.isochrone.api.v1.CountRequest;
import dev.isochrone.api.v1.ResidencyGrpc;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Demand;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.zone.comparison.ComparisonThreads;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.replicas.ReplicaManager;
import dev.isochrone.zone.residency.StoredCounts;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.kv.StoreException;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Serves {@code isochrone.v1.Residency}, for a check that no region stores rows of another
 * residency domain. It counts what this node's replicas really store of a table (rows, tombstones
 * and conflict records), by domain. One call counts a bounded part of one replica, and returns the
 * position for the next call.
 */
public record ResidencyFeature(Gateway gateway, ReplicaManager replicas, ComparisonThreads threads)
    implements NodeFeature {
  /** Bounds the work of one call. */
  private static final int RECORDS_MAX = 50_000;

  @Override
  public void declare(Permissions permissions) {
    permissions.needs(ResidencyGrpc.getCountMethod(), Demand.toInspect(Action.MONITOR));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        ResidencyGrpc.getCountMethod(),
        request -> threads.read(() -> FieldPath.toOutcome(() -> count(request))),
        answer -> answer);
  }

  /**
   * Counts a part of the first replica on this node whose partition's id is at least that of the
   * request's position. The next position is a later slot of the same partition, or the first slot
   * of the next id. The answer has no next position once no replica is left.
   */
  private CountAnswer count(CountRequest request) throws RefusedException {
    Directory directory = gateway.directory();
    TableName name = RequestWire.table(request.getTable());
    TableSpec table =
        directory
            .table(name)
            .filter(found -> found.id() == request.getTableId())
            .orElseThrow(() ->
                Refusal.of(
                        RefusalCode.NO_SUCH_TABLE,
                        "this node knows no table " + name + " with id " + request.getTableId())
                    .asException());
    FieldPath.of("table")
        .require(!table.placement().domains().isEmpty(), name + " has no residency domain");
    replicas.requireReplayed();
    long layout = replicas.region().layout().version();
    Position from =
        request.getFrom().isEmpty()
            ? new Position(layout, 0, Slot.FIRST)
            : FieldPath.of("from").decode(request.getFrom(), Position::decode);
    if (from.layout() != layout) { // Rows may have passed to a partition that was counted before.
      throw Refusal.of(
              RefusalCode.REGION_BUSY,
              "the partitions have changed during the count; begin it again")
          .asException();
    }
    StoredCounts counts = new StoredCounts(directory, table, gateway.localRegion());
    SortedMap<Integer, PartitionReplica> left = replicas.byPartition().tailMap(from.partition());
    Optional<Position> next = Optional.empty();
    if (!left.isEmpty()) {
      int partition = left.firstKey();
      try {
        // A load or restore gives a table a new id. Rows under its earlier ids can still be on the
        // disk after their purge, and the count would miss them.
        if (counts.hasPurgedPast(left.values().iterator().next().store())) {
          throw Refusal.of(
                  RefusalCode.REGION_BUSY,
                  "this node is still removing purged tables, which may have former rows of "
                      + table.visibleName())
              .asException();
        }
        next =
            Optional.of(
                counts
                    .add(
                        left.values().iterator().next().store(),
                        partition == from.partition() ? from.slot() : Slot.FIRST,
                        RECORDS_MAX)
                    .map(slot -> new Position(layout, partition, slot))
                    .orElse(new Position(layout, partition + 1, Slot.FIRST)));
      } catch (StoreException e) {
        throw Scan.refusal(e).asException();
      }
    }
    CountAnswer.Builder answer = CountAnswer.newBuilder();
    counts.counts().forEach(count -> answer.addCount(count.toProto()));
    next.ifPresent(position -> answer.setNext(ProtoBytes.toProto(position.encode())));
    return answer.build();
  }

  /** Where a count continues. It has no key, because it goes to callers in any region. */
  private record Position(long layout, int partition, Slot slot) {
    Bytes encode() {
      return new ByteWriter().u64(layout).u32(partition).u16(slot.number()).toBytes();
    }

    static Position decode(Bytes bytes) throws FormatException {
      ByteReader in = new ByteReader(bytes);
      return new Position(
          in.u64(), in.nonNegativeInt("partition"), new Slot(in.u16() % Slot.COUNT));
    }
  }
}
