package dev.isochrone.region.format;

import dev.isochrone.model.Coordinates;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.region.directory.PublishedRegion;
import dev.isochrone.region.directory.RegionRole;
import dev.isochrone.region.directory.RegionSpec;
import dev.isochrone.region.directory.RegionTopology;
import java.util.List;
import java.util.Optional;

/** Encodes regions, nodes, partitions and endpoints. */
final class TopologyCodecs {
  /**
   * A flag in a partition's number: it shares the log of an earlier partition, whose id is in bits
   * 16 to 29. The first release rejects a number with this bit, so it can't give the partition its
   * own log by mistake.
   */
  private static final int SHARED_LOG = 1 << 31;

  /** A flag in a partition's number: it was split from another partition, whose id follows. */
  private static final int CHILD = 1 << 30;

  /**
   * A flag in the id of a child's parent: the child was forked, so it began in its parent's log.
   */
  private static final int FORKED = 1 << 15;

  private TopologyCodecs() {}

  static void spec(ByteWriter out, RegionSpec spec) {
    out.string(spec.region().name()).u8(spec.role().number());
    CodecSupport.optional(
        out,
        spec.location(),
        (to, location) -> to.u32(location.latitude()).u32(location.longitude()));
    topology(out, spec.topology());
    controllers(out, spec.controllers());
  }

  static RegionSpec spec(ByteReader in) throws FormatException {
    Region region = region(in);
    RegionRole role = role(in);
    Optional<Coordinates> location =
        CodecSupport.optional(in, from -> new Coordinates(from.u32(), from.u32()));
    return new RegionSpec(region, role, location, topology(in), controllers(in));
  }

  static void region(ByteWriter out, Region region) {
    out.string(region.name());
  }

  static NodeId nodeId(ByteReader in) throws FormatException {
    return new NodeId(in.string());
  }

  static Region region(ByteReader in) throws FormatException {
    return new Region(in.string());
  }

  static RegionRole role(ByteReader in) throws FormatException {
    return CodecSupport.enumConstant(
        in, RegionRole.values(), RegionRole::number, "role of a region");
  }

  static void topology(ByteWriter out, RegionTopology topology) {
    out.u32(topology.partitions()).u32(topology.replicas()).u32(topology.nodes());
  }

  static RegionTopology topology(ByteReader in) throws FormatException {
    return new RegionTopology(in.u32(), in.u32(), in.u32());
  }

  static void controllers(ByteWriter out, List<Endpoint> controllers) {
    CodecSupport.list(
        out,
        controllers,
        (to, controller) -> {
          to.string(controller.node().name());
          address(to, controller);
        });
  }

  static List<Endpoint> controllers(ByteReader in) throws FormatException {
    return List.copyOf(
        CodecSupport.byName(in, from -> address(from, nodeId(from)), Endpoint::node).values());
  }

  static void published(ByteWriter out, PublishedRegion publishedRegion) {
    out.u64(publishedRegion.version());
    layout(out, publishedRegion.layout());
    CodecSupport.list(out, publishedRegion.nodes().values(), TopologyCodecs::node);
  }

  static PublishedRegion published(ByteReader in) throws FormatException {
    return new PublishedRegion(
        in.nonNegativeLong("version"),
        layout(in),
        CodecSupport.byName(in, TopologyCodecs::node, NodeEntry::id));
  }

  static void node(ByteWriter out, NodeEntry node) {
    out.string(node.id().name()).string(node.zone().name());
    address(out, node.client());
    address(out, node.internal());
    CodecSupport.optional(out, node.raft(), TopologyCodecs::address);
    out.u8(node.weight());
  }

  static NodeEntry node(ByteReader in) throws FormatException {
    NodeId id = nodeId(in);
    return new NodeEntry(
        id,
        new Zone(in.string()),
        address(in, id),
        address(in, id),
        CodecSupport.optional(in, from -> address(from, id)),
        in.u8());
  }

  static void layout(ByteWriter out, Layout layout) {
    out.u64(layout.version());
    partitions(out, layout.entries());
  }

  static Layout layout(ByteReader in) throws FormatException {
    return new Layout(in.nonNegativeLong("layout version"), partitions(in));
  }

  static void partitions(ByteWriter out, List<PartitionEntry> partitions) {
    CodecSupport.list(
        out,
        partitions,
        (to, partition) -> {
          boolean isAlone = partition.log() == partition.id();
          int number =
              isAlone ? partition.id() : SHARED_LOG | partition.log() << 16 | partition.id();
          if (partition.isChild()) {
            to.u32(number | CHILD).u16(partition.parent() | (partition.isForked() ? FORKED : 0));
          } else {
            to.u32(number);
          }
          CodecSupport.<SlotRange>list(
              to, partition.slots(), (at, slots) -> at.u16(slots.first()).u16(slots.last()));
          CodecSupport.<NodeId>list(to, partition.replicas(), (at, node) -> at.string(node.name()));
        });
  }

  /**
   * Reads partitions. Each begins with a 32-bit number: its id in the low 16 bits, and above them
   * the id of a shared log and the flags {@code CHILD} and {@code SHARED_LOG}. The latter is the
   * sign bit, so a negative number means a shared log. A log or parent must have a lower id than
   * the partition.
   */
  static List<PartitionEntry> partitions(ByteReader in) throws FormatException {
    return CodecSupport.list(
        in,
        from -> {
          int marked = from.u32();
          int number = marked & ~CHILD;
          int id = number & 0xffff;
          int upper = number >>> 16;
          // `number == marked` says that CHILD is not set. Such a partition is its own parent.
          int markedParent = number == marked ? id : from.u16();
          int parent = number == marked ? id : markedParent & ~FORKED;
          // Invalid are: upper bits without SHARED_LOG, a shared log whose id is not below the
          // partition's, and a child whose parent's id is not below its own.
          if (number > 0xffff
              || (number < 0 && (upper & 0x7fff) >= id)
              || (number != marked && parent >= id)) {
            throw FormatException.malformed("invalid number of a partition");
          }
          return new PartitionEntry(
              id,
              CodecSupport.<SlotRange>list(from, at -> new SlotRange(at.u16(), at.u16())),
              List.copyOf(CodecSupport.set(from, TopologyCodecs::nodeId)),
              number < 0 ? upper & 0x7fff : id,
              parent,
              parent != markedParent);
        });
  }

  private static void address(ByteWriter out, Endpoint endpoint) {
    out.string(endpoint.host()).u16(endpoint.port());
  }

  private static Endpoint address(ByteReader in, NodeId node) throws FormatException {
    return new Endpoint(node, in.string(), in.u16());
  }
}
