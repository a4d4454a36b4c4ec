package dev.isochrone.region.format;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.store.Codec;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes the state of a region directory. The first byte is a format number. Each format adds one
 * part to those of all lower formats, and a state is written in the lowest format that can hold it.
 */
public final class RegionStateCodec implements Codec<RegionDirectoryState> {
  private static final String FORM = "region directory";

  /** Format of a directory without recorded logs. */
  private static final int PLAIN = 1;

  /** Format with recorded logs of at least one node, so that the encoding is unique. */
  private static final int WITH_LOGS = 2;

  /** Format with at least one moving log. */
  private static final int WITH_MOVES = 3;

  /** Format with at least one node that leaves or was removed. */
  private static final int WITH_FORMER = 4;

  /** Format with keys. */
  private static final int WITH_KEYS = 5;

  @Override
  public Bytes encode(RegionDirectoryState state) {
    int format = format(state);
    ByteWriter out = new ByteWriter(1_024).u8(format).u64(state.version());
    CodecSupport.optional(out, state.binding(), RegionDirectoryCommandCodec::binding);
    CodecSupport.list(out, state.nodes().values(), RegionDirectoryCommandCodec::node);
    CodecSupport.optional(out, state.layout(), TopologyCodecs::layout);
    if (format != PLAIN) {
      RegionDirectoryCommandCodec.logs(out, state.logs());
    }
    if (format >= WITH_MOVES) {
      RegionDirectoryCommandCodec.moves(out, state.moves());
    }
    if (format >= WITH_FORMER) {
      RegionDirectoryCommandCodec.nodes(out, state.leaving());
      out.varint(state.former().size());
      state.former().forEach((node, disk) -> CodecSupport.id(out.string(node.name()), disk.hex()));
    }
    state.keys().ifPresent(keys -> out.bytes(keys.encode()));
    return out.toBytes();
  }

  private static int format(RegionDirectoryState state) {
    if (state.keys().isPresent()) {
      return WITH_KEYS;
    } else if (!state.former().isEmpty() || !state.leaving().isEmpty()) {
      return WITH_FORMER;
    } else if (!state.moves().isEmpty()) {
      return WITH_MOVES;
    }
    return state.logs().isEmpty() ? PLAIN : WITH_LOGS;
  }

  @Override
  public RegionDirectoryState decode(Bytes bytes) throws FormatException {
    int first = bytes.isEmpty() ? PLAIN : bytes.at(0);
    // An unknown number counts as PLAIN, so that the check of the format byte rejects it.
    int format = first >= WITH_LOGS && first <= WITH_KEYS ? first : PLAIN;
    return CodecSupport.decode(bytes, FORM, format, in -> state(in, format));
  }

  private static RegionDirectoryState state(ByteReader in, int format) throws FormatException {
    RegionDirectoryState state =
        new RegionDirectoryState(
            in.nonNegativeLong("version"),
            CodecSupport.optional(in, RegionDirectoryCommandCodec::binding),
            CodecSupport.byName(
                in, RegionDirectoryCommandCodec::node, (RegisteredNode node) -> node.entry().id()),
            CodecSupport.optional(in, TopologyCodecs::layout),
            format == PLAIN ? new TreeMap<>() : RegionDirectoryCommandCodec.logs(in),
            format >= WITH_MOVES ? RegionDirectoryCommandCodec.moves(in) : new TreeMap<>(),
            format >= WITH_FORMER
                ? new TreeSet<>(RegionDirectoryCommandCodec.nodes(in))
                : new TreeSet<>(),
            format >= WITH_FORMER ? former(in) : new TreeMap<>(),
            format == WITH_KEYS ? Optional.of(RegionKeys.decode(in.bytes())) : Optional.empty());
    if (format != format(state)) {
      throw FormatException.malformed(FORM + " lacks what its format requires");
    }
    return state;
  }

  private static SortedMap<NodeId, InstanceId> former(ByteReader in) throws FormatException {
    return CodecSupport.map(
        in, TopologyCodecs::nodeId, from -> new InstanceId(CodecSupport.id(from)));
  }
}
