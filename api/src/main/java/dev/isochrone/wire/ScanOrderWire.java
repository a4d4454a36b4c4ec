package dev.isochrone.wire;

import dev.isochrone.api.internal.v1.ForwardedScan;
import dev.isochrone.api.v1.ScanPage;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.StoredKeyRange;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRequest;
import java.util.Optional;

/**
 * Converts the order of scans to and from protobuf. A scan in the order of the primary key needs
 * one node that merges the rows of several partitions. That node asks each partition for a
 * <b>part</b>: one page of the table's keys in the partition's slots.
 */
public final class ScanOrderWire {
  private ScanOrderWire() {}

  public static ScanDirection direction(boolean isDescending) {
    return isDescending ? ScanDirection.DESCENDING : ScanDirection.ASCENDING;
  }

  public static ForwardedScan.Order toProto(ScanRequest.Order order) {
    var proto =
        ForwardedScan.Order.newBuilder()
            .setDescending(order.direction() == ScanDirection.DESCENDING);
    if (order.part().isPresent()) {
      var part = proto.getPartBuilder().setPartition(order.part().get().partition());
      for (StoredKeyRange keys : order.part().get().keys()) {
        part.addKeysBuilder()
            .setFrom(ProtoBytes.toProto(keys.from()))
            .setTo(ProtoBytes.toProto(keys.to()));
      }
    }
    return proto.build();
  }

  public static Optional<ScanRequest.Order> order(ForwardedScan scan) {
    ForwardedScan.Order order = scan.getOrder();
    Optional<ScanRequest.Part> part =
        order.hasPart() ? Optional.of(part(order.getPart())) : Optional.empty();
    return scan.hasOrder()
        ? Optional.of(new ScanRequest.Order(direction(order.getDescending()), part))
        : Optional.empty();
  }

  private static ScanRequest.Part part(ForwardedScan.Part part) {
    return new ScanRequest.Part(
        part.getPartition(),
        part.getKeysList().stream()
            .map(keys ->
                new StoredKeyRange(
                    ProtoBytes.fromProto(keys.getFrom()), ProtoBytes.fromProto(keys.getTo())))
            .toList());
  }

  /** The encoded key, by which rows are ordered. */
  public static Bytes tuple(ScanPage.Row row) throws RefusedException {
    return row.getKey().hasPacked()
        ? ProtoBytes.fromProto(row.getKey().getPacked())
        : KeyTuple.encode(KeyWire.components(row.getKey().getComponents(), FieldPath.of("key")));
  }
}
