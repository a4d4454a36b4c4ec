package dev.isochrone.region.votes.grpc;

import dev.isochrone.api.internal.v1.AuditRestoreRequest;
import dev.isochrone.api.internal.v1.DirectoriesGrpc;
import dev.isochrone.api.internal.v1.FetchAnswer;
import dev.isochrone.api.internal.v1.FetchRequest;
import dev.isochrone.api.internal.v1.ReadableFormatsRequest;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Endpoint;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.NodeCopy;
import dev.isochrone.region.format.GlobalStateCodec;
import dev.isochrone.region.format.RegionStateCodec;
import dev.isochrone.server.access.InternalCaller;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.Channels;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the calls to nodes that a restore of the controllers' directories needs. Each node has a
 * copy of the global directory and of its region's, which the restore reads back. Thread-safe;
 * never blocks.
 */
public record NodeCopyReader(Channels channels) {
  private static final GlobalStateCodec GLOBAL_STATES = new GlobalStateCodec();
  private static final RegionStateCodec REGION_STATES = new RegionStateCodec();

  /** The copy of one node. Refused if it has none, or one from the first release. */
  public CompletableFuture<Outcome<NodeCopy>> read(Endpoint node, ClusterId cluster) {
    return new ControllerClient(channels, List.of(Address.of(node)))
        .callAny(
            DirectoriesGrpc.getFetchMethod(),
            FetchRequest.newBuilder().setClusterId(cluster.hex()).build())
        .thenApply(answer -> answer.flatMap(NodeCopyReader::decode));
  }

  /** Whether a node says that it can read this format level. */
  public CompletableFuture<Boolean> canRead(Endpoint node, int formatLevel) {
    return new ControllerClient(channels, List.of(Address.of(node)))
        .callAny(
            DirectoriesGrpc.getReadableFormatsMethod(), ReadableFormatsRequest.getDefaultInstance())
        .thenApply(answer ->
            answer.fold(formats -> formats.getNewestFormatLevel() >= formatLevel, why -> false));
  }

  /** Appends a step of a restore to a node's audit log, and returns whether it is on the disk. */
  public CompletableFuture<Boolean> audit(
      Endpoint node, ClusterId cluster, InternalCaller caller, String detail, boolean isDone) {
    return new ControllerClient(channels, List.of(Address.of(node)))
        .callAny(
            DirectoriesGrpc.getAuditRestoreMethod(),
            AuditRestoreRequest.newBuilder()
                .setClusterId(cluster.hex())
                .setPrincipal(caller.principal())
                .setAddress(caller.address())
                .setDetail(detail)
                .setDone(isDone)
                .build())
        .thenApply(answer -> answer instanceof Outcome.Done<?>);
  }

  /**
   * Decodes both directories. If the format level allows it, the global one comes in three parts,
   * which are joined here: its core, its tables, and its annex with the moved homes, the access
   * policy and the subjects.
   */
  private static Outcome<NodeCopy> decode(FetchAnswer answer) {
    try {
      GlobalDirectoryState global =
          GLOBAL_STATES.decode(ProtoBytes.fromProto(answer.getGlobalState()));
      return Outcome.done(
          new NodeCopy(
              FormatFeature.TABLES_APART.isOn(global.formatLevel())
                  ? global
                      .with(FetchedDirectoryWire.readTables(answer))
                      .withAnnexOf(
                          GLOBAL_STATES.decode(ProtoBytes.fromProto(answer.getAnnexState())))
                  : global,
              REGION_STATES.decode(Bytes.wrap(answer.getRegionState().toByteArray()))));
    } catch (FormatException | RefusedException e) {
      return Outcome.refused(Refusal.of(RefusalCode.NEWER_FORMAT, String.valueOf(e.getMessage())));
    }
  }
}
