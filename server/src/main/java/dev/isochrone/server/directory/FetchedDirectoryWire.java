package dev.isochrone.server.directory;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.LogMove;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.SharedMap;
import dev.isochrone.model.backup.TableSet;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Move;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.wire.EndpointWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.backup.CatalogWire;
import dev.isochrone.wire.cluster.DirectoryWire;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts fetched directories to and from protobuf, for calls and files. A fetched directory is
 * the form in which a node gets the directory from its controller.
 *
 * <p>It has three pieces. The tables and the <b>annex</b> (moved homes, the access policy and
 * subjects) can be large. The <b>core</b> is all the rest.
 */
public final class FetchedDirectoryWire {
  private FetchedDirectoryWire() {}

  /**
   * Encodes a whole directory. Raft endpoints and moves of replicas have fields of their own,
   * because the directory message, which clients receive too, does not include them.
   */
  public static FetchAnswer toProto(FetchedDirectory copy) {
    return coreToProto(copy).toBuilder()
        .mergeFrom(copy.annex().toProto())
        .setDirectory(DirectoryWire.toProto(copy.directory()))
        .setTableHistory(ProtoBytes.toProto(CatalogWire.encode(copy.history())))
        .build();
  }

  /** Omits the tables and the annex. */
  static FetchAnswer coreToProto(FetchedDirectory copy) {
    FetchAnswer.Builder proto =
        FetchAnswer.newBuilder()
            .setDirectory(DirectoryWire.coreToProto(copy.directory()))
            .setRegion(copy.region().name())
            .setGlobalVersion(copy.globalVersion())
            .setRegionVersion(copy.regionVersion())
            .setRegionState(ProtoBytes.toProto(copy.states().region()))
            .setGlobalState(ProtoBytes.toProto(copy.states().global()));

    copy.directory().region(copy.region()).stream()
        .flatMap(region -> region.nodes().values().stream())
        .flatMap(node -> node.raft().stream())
        .forEach(raft -> proto.addRaft(EndpointWire.toProto(raft)));
    copy.directory()
        .region(copy.region())
        .ifPresent(
            region -> region.moves().forEach((log, move) -> proto.addMove(toLogMove(log, move))));
    copy.keys().ifPresent(keys -> proto.setRegionKeys(ProtoBytes.toProto(keys.encode())));
    return proto.build();
  }

  private static LogMove toLogMove(int log, Move move) {
    LogMove.Builder proto =
        LogMove.newBuilder()
            .setLog(log)
            .setVersion(move.version())
            .addAllTo(move.to().stream().map(NodeId::name).toList())
            .addAllHost(move.hosts().stream().map(NodeId::name).toList());
    move.copy()
        .ifPresent(copy ->
            proto
                .getCopyBuilder()
                .setGiver(copy.giver())
                .setTaker(copy.taker())
                .setFork(copy.isFork()));
    return proto.build();
  }

  /** Empty if the answer says that the caller's directory is current. */
  public static Outcome<Optional<FetchedDirectory>> fromProto(FetchAnswer answer) {
    return FieldPath.toOutcome(() ->
        answer.hasDirectory()
            ? Optional.of(read(answer, readTables(answer), DirectoryAnnex.read(answer)))
            : Optional.empty());
  }

  /** The tables of an answer that has the whole directory. */
  public static TableSet readTables(FetchAnswer answer) throws RefusedException {
    return new TableSet(
        answer.getGlobalVersion(),
        SharedMap.copyOf(
            DirectoryWire.readTables(answer.getDirectory(), FieldPath.of("directory"))),
        FieldPath.of("table_history").decode(answer.getTableHistory(), CatalogWire::decodeHistory));
  }

  static FetchedDirectory read(FetchAnswer answer, TableSet tables, DirectoryAnnex annex)
      throws RefusedException {
    Region region = FieldPath.of("region").construct(() -> new Region(answer.getRegion()));
    SortedMap<NodeId, Endpoint> raft = new TreeMap<>();
    for (dev.isochrone.api.v1.Endpoint endpoint : answer.getRaftList()) {
      Endpoint read = EndpointWire.read(endpoint, FieldPath.of("raft").element(raft.size()));
      raft.put(read.node(), read);
    }
    SortedMap<Integer, Move> moves = new TreeMap<>();
    for (LogMove move : answer.getMoveList()) {
      moves.put(move.getLog(), move(move, FieldPath.of("move").element(moves.size())));
    }
    Directory directory =
        DirectoryWire.read(
            answer.getDirectory(), tables.byName(), annex.movedHomes(), FieldPath.of("directory"));

    Optional<RegionKeys> keys =
        answer.getRegionKeys().isEmpty()
            ? Optional.empty()
            : Optional.of(keys(answer.getRegionKeys()));
    return FieldPath.of("raft")
        .construct(() ->
            new FetchedDirectory(
                withOwnRegion(raft, moves, directory, region),
                region,
                answer.getGlobalVersion(),
                answer.getRegionVersion(),
                new FetchedDirectory.States(
                    ProtoBytes.fromProto(answer.getGlobalState()),
                    annex.state(),
                    ProtoBytes.fromProto(answer.getRegionState())),
                annex.access(),
                annex.subjects(),
                tables.history(),
                keys));
  }

  /** Reads keys that a message has in their stored form. */
  public static RegionKeys keys(ByteString encoded) throws RefusedException {
    try {
      return RegionKeys.decode(ProtoBytes.fromProto(encoded));
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "keys: " + e.getMessage()).asException();
    }
  }

  private static Move move(LogMove move, FieldPath path) throws RefusedException {
    return path.construct(() ->
        new Move(
            move.getVersion(),
            move.getToList().stream().map(NodeId::new).toList(),
            move.getHostList().stream().map(NodeId::new).toList(),
            /* isForMerge= */ false,
            move.hasCopy()
                ? Optional.of(
                    new Move.Transfer(
                        move.getCopy().getGiver(),
                        move.getCopy().getTaker(),
                        move.getCopy().getFork()))
                : Optional.empty()));
  }

  /** Adds what only the nodes of the region know. */
  private static Directory withOwnRegion(
      SortedMap<NodeId, Endpoint> raft,
      SortedMap<Integer, Move> moves,
      Directory directory,
      Region region) {
    RegionEntry regionEntry = directory.regions().get(region);
    if (regionEntry == null) {
      return directory;
    }
    SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
    regionEntry
        .nodes()
        .forEach((id, node) ->
            nodes.put(
                id,
                new NodeEntry(
                    id,
                    node.zone(),
                    node.client(),
                    node.internal(),
                    Optional.ofNullable(raft.get(id)),
                    node.weight())));
    SortedMap<Region, RegionEntry> regions = new TreeMap<>(directory.regions());
    regions.put(
        region,
        new RegionEntry(
            region,
            regionEntry.origin(),
            regionEntry.layout(),
            nodes,
            regionEntry.coordinates(),
            moves));
    return new Directory(
        directory.version(),
        directory.cluster(),
        regions,
        directory.tables(),
        directory.domains(),
        directory.overrides(),
        directory.lastTableId(),
        directory.departures(),
        directory.joinedLater(),
        directory.copyPlan(),
        directory.relocation());
  }
}
