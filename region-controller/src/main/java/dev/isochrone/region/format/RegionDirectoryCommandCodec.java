package dev.isochrone.region.format;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.placement.Move;
import dev.isochrone.region.access.SetKeys;
import dev.isochrone.region.directory.InstanceId;
import dev.isochrone.region.directory.RegionBinding;
import dev.isochrone.region.directory.RegionDirectoryCommand;
import dev.isochrone.region.directory.RegisteredNode;
import dev.isochrone.region.nodes.LayoutCommand;
import dev.isochrone.region.store.Codec;
import dev.isochrone.server.encryption.RegionKeys;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Encodes the commands of a region directory's Raft log. That directory has one region's nodes and
 * the layout of its partitions. A command is the format number, the number of its kind, and its
 * fields. The static methods also encode parts of the directory's state.
 */
public final class RegionDirectoryCommandCodec implements Codec<RegionDirectoryCommand> {
  private static final int FORMAT = 1;

  private static final int BIND = 1;
  private static final int REGISTER = 2;
  private static final int PLACE = 3;
  private static final int RECORD_LOGS = 4;
  private static final int START_MOVE = 5;
  private static final int END_MOVE = 6;
  private static final int REMOVE_NODE = 7;
  private static final int RESTORE = 8;
  private static final int SET_LEAVING = 9;
  private static final int DIVIDE_LOG = 10;
  private static final int SPLIT_PARTITION = 11;
  private static final int MERGE_PARTITION = 12;
  private static final int SET_KEYS = 13;
  private static final int COPY_FIRST = 14;
  private static final int FORK = 15;

  /**
   * This and the next two constants are flags of a {@link Move}, a change of the nodes that store a
   * Raft log. They are stored in the high bits of that log's number. {@code FOR_MERGE}: the log's
   * partition merges into another when the move ends. {@code WITH_COPY}: the move is a split or
   * merge, and the partitions that give and take the slots follow. {@code WITH_FORK}: the taker
   * begins in the giver's log, with the giver's files instead of a copy of the rows.
   */
  private static final int FOR_MERGE = 1 << 30;

  private static final int WITH_COPY = 1 << 29;
  private static final int WITH_FORK = 1 << 28;

  @Override
  public Bytes encode(RegionDirectoryCommand command) {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    switch (command) {
      case RegionDirectoryCommand.Bind bind -> binding(out.u8(BIND), bind.binding());
      case LayoutCommand.Register register -> node(out.u8(REGISTER), register.node());
      case RegionDirectoryCommand.Place place ->
          TopologyCodecs.partitions(out.u8(PLACE), place.partitions());
      case LayoutCommand.RecordLogs record -> logs(out.u8(RECORD_LOGS), record.logs());
      case LayoutCommand.StartMove start -> nodes(out.u8(START_MOVE).u32(start.log()), start.to());
      case LayoutCommand.EndMove end -> out.u8(END_MOVE).u32(end.log()).u64(end.version());
      case LayoutCommand.RemoveNode remove -> out.u8(REMOVE_NODE).string(remove.node().name());
      case LayoutCommand.DivideLog divide -> {
        out.u8(DIVIDE_LOG).u32(divide.log());
        CodecSupport.<Integer>list(out, divide.partitions(), ByteWriter::u32);
      }
      case LayoutCommand.SplitPartition split ->
          out.u8(SPLIT_PARTITION).u32(split.partition()).u64(split.number());
      case LayoutCommand.MergePartition merge -> out.u8(MERGE_PARTITION).u32(merge.partition());
      case LayoutCommand.SetLeaving set ->
          out.u8(SET_LEAVING).string(set.node().name()).u8(set.isLeaving() ? 1 : 0);
      case RegionDirectoryCommand.Restore restore ->
          out.u8(RESTORE).bytes(new RegionStateCodec().encode(restore.copy()));
      case LayoutCommand.CopyFirst wrapped -> out.u8(COPY_FIRST).raw(encode(wrapped.command()));
      case LayoutCommand.Fork fork ->
          out.u8(FORK).u32(fork.split().partition()).u64(fork.split().number());
      case SetKeys set -> out.u8(SET_KEYS).bytes(set.keys().encode());
      default -> throw new AssertionError(command);
    }
    return out.toBytes();
  }

  @Override
  public RegionDirectoryCommand decode(Bytes bytes) throws FormatException {
    return CodecSupport.decode(
        bytes, "region command", FORMAT, RegionDirectoryCommandCodec::command);
  }

  private static RegionDirectoryCommand command(ByteReader in) throws FormatException {
    int kind = in.u8();
    return switch (kind) {
      case BIND -> new RegionDirectoryCommand.Bind(binding(in));
      case REGISTER -> new LayoutCommand.Register(node(in));
      case PLACE -> new RegionDirectoryCommand.Place(TopologyCodecs.partitions(in));
      case RECORD_LOGS -> new LayoutCommand.RecordLogs(logs(in));
      case START_MOVE -> new LayoutCommand.StartMove(in.nonNegativeInt("log"), nodes(in));
      case END_MOVE ->
          new LayoutCommand.EndMove(in.nonNegativeInt("log"), in.nonNegativeLong("version"));
      case REMOVE_NODE -> new LayoutCommand.RemoveNode(new NodeId(in.string()));
      case DIVIDE_LOG ->
          new LayoutCommand.DivideLog(
              in.nonNegativeInt("log"),
              CodecSupport.set(in, from -> from.nonNegativeInt("partition")));
      case SPLIT_PARTITION -> split(in);
      case FORK -> new LayoutCommand.Fork(split(in));
      case MERGE_PARTITION -> new LayoutCommand.MergePartition(in.nonNegativeInt("partition"));
      case SET_LEAVING ->
          new LayoutCommand.SetLeaving(new NodeId(in.string()), CodecSupport.flag(in));
      case RESTORE -> new RegionDirectoryCommand.Restore(new RegionStateCodec().decode(in.bytes()));
      case SET_KEYS -> new SetKeys(RegionKeys.decode(in.bytes()));
      case COPY_FIRST -> copyFirst(in);
      default ->
          throw new FormatException(
              FormatException.Problem.NEWER_FORMAT, "region command of kind " + kind);
    };
  }

  private static LayoutCommand.SplitPartition split(ByteReader in) throws FormatException {
    return new LayoutCommand.SplitPartition(
        in.nonNegativeInt("partition"), in.nonNegativeLong("number of the split"));
  }

  /**
   * Reads the command that {@code COPY_FIRST} wraps, which follows whole, with its own format
   * number. The wrapper says that its split or merge copies the rows before their slots change
   * hands.
   */
  private static RegionDirectoryCommand copyFirst(ByteReader in) throws FormatException {
    if (in.u8() == FORMAT && command(in) instanceof LayoutCommand wrapped) {
      return new LayoutCommand.CopyFirst(wrapped);
    }
    throw FormatException.malformed("a command that begins no split or merge");
  }

  static void binding(ByteWriter out, RegionBinding binding) {
    CodecSupport.id(out, binding.cluster().hex());
    out.string(binding.region().name()).origin(binding.origin()).u8(binding.role().number());
    TopologyCodecs.topology(out, binding.topology());
  }

  static RegionBinding binding(ByteReader in) throws FormatException {
    return new RegionBinding(
        new ClusterId(CodecSupport.id(in)),
        TopologyCodecs.region(in),
        in.origin(),
        TopologyCodecs.role(in),
        TopologyCodecs.topology(in));
  }

  /**
   * Writes, by node and partition, the last log position that the node is known to have had on
   * disk.
   */
  static void logs(ByteWriter out, SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs) {
    out.varint(logs.size());
    logs.forEach((node, positions) -> {
      out.string(node.name()).varint(positions.size());
      positions.forEach((partition, last) -> out.u32(partition).u64(last.term()).u64(last.index()));
    });
  }

  static SortedMap<NodeId, SortedMap<Integer, LogPosition>> logs(ByteReader in)
      throws FormatException {
    return CodecSupport.map(
        in,
        TopologyCodecs::nodeId,
        of ->
            CodecSupport.map(
                of,
                from -> from.nonNegativeInt("partition"),
                from ->
                    new LogPosition(from.nonNegativeLong("term"), from.nonNegativeLong("index"))));
  }

  static void moves(ByteWriter out, SortedMap<Integer, Move> moves) {
    out.varint(moves.size());
    moves.forEach((log, move) -> {
      int flags =
          (move.isForMerge() ? FOR_MERGE : 0)
              | (move.copy().isPresent() ? WITH_COPY : 0)
              | (move.copy().filter(Move.Transfer::isFork).isPresent() ? WITH_FORK : 0);
      out.u32(log | flags).u64(move.version());
      nodes(out, move.to());
      nodes(out, move.hosts());
      move.copy().ifPresent(copy -> out.u32(copy.giver()).u32(copy.taker()));
    });
  }

  static SortedMap<Integer, Move> moves(ByteReader in) throws FormatException {

    return CodecSupport.ascending(CodecSupport.list(in, RegionDirectoryCommandCodec::move));
  }

  private static Map.Entry<Integer, Move> move(ByteReader in) throws FormatException {
    int log = in.nonNegativeInt("log");
    if ((log & (WITH_COPY | WITH_FORK)) == WITH_FORK) {
      throw FormatException.malformed("a fork without a parent and a child");
    }
    return Map.entry(
        log & ~(FOR_MERGE | WITH_COPY | WITH_FORK),
        new Move(
            in.nonNegativeLong("version"),
            nodes(in),
            nodes(in),
            (log & FOR_MERGE) != 0,
            (log & WITH_COPY) == 0
                ? Optional.empty()
                : Optional.of(
                    new Move.Transfer(
                        in.nonNegativeInt("giver"),
                        in.nonNegativeInt("taker"),
                        (log & WITH_FORK) != 0))));
  }

  static void nodes(ByteWriter out, Collection<NodeId> nodes) {
    CodecSupport.<NodeId>list(out, nodes, (to, node) -> to.string(node.name()));
  }

  static List<NodeId> nodes(ByteReader in) throws FormatException {
    return List.copyOf(CodecSupport.set(in, TopologyCodecs::nodeId));
  }

  static void node(ByteWriter out, RegisteredNode node) {
    TopologyCodecs.node(out, node.entry());
    CodecSupport.id(out, node.instance().hex());
  }

  static RegisteredNode node(ByteReader in) throws FormatException {
    return new RegisteredNode(TopologyCodecs.node(in), new InstanceId(CodecSupport.id(in)));
  }
}
