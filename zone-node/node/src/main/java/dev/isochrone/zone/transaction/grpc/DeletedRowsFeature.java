package dev.isochrone.zone.transaction.grpc;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.EraseDeletedAnswer;
import dev.isochrone.api.internal.v1.EraseDeletedRequest;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.internal.v1.FindConflictsAnswer;
import dev.isochrone.api.internal.v1.FindLastVersionsRequest;
import dev.isochrone.api.internal.v1.ListDeletedAnswer;
import dev.isochrone.api.internal.v1.ListDeletedRequest;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.server.Services;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.zone.erasure.grpc.ErasureFeature;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.transaction.participant.DeletedRows;
import dev.isochrone.zone.transaction.participant.LastVersions;
import dev.isochrone.zone.transaction.protocol.HomesVersion;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/**
 * Serves the steps of an erasure that follow its transaction. That transaction finds only live
 * rows. These steps find and erase the rows that were deleted earlier, whose content is still in
 * history. Only servers make these calls.
 */
public record DeletedRowsFeature(NodeParts node, DeletedRows deleted) implements NodeFeature {
  @Override
  public void bind(MeterRegistry registry) {
    FunctionCounter.builder(
            "isochrone_erasures_examined_rows", deleted.examinedRows(), LongAdder::sum)
        .description(
            "Rows and index entries that erasures have read at this node to find deleted ones")
        .register(registry);
  }

  @Override
  public void serve(Services clients, Services servers) {
    servers.add(
        ErasureStepsGrpc.getFindConflictsMethod(),
        request ->
            deleted.findConflicts(
                request.getTableIdList(), new Slot(request.getFirstSlot()), request.getSlots()),
        ids -> FindConflictsAnswer.newBuilder().addAllTableId(ids).build());
    servers.add(
        ErasureStepsGrpc.getListDeletedMethod(), this::listDeleted, DeletedRowsFeature::toAnswer);
    servers.add(
        ErasureStepsGrpc.getFindLastVersionsMethod(),
        this::findLastVersions,
        DeletedRowsFeature::toAnswer);
    servers.add(
        ErasureStepsGrpc.getEraseDeletedMethod(),
        this::eraseDeleted,
        count -> EraseDeletedAnswer.newBuilder().setKeys(count).build());
  }

  private CompletableFuture<Outcome<DeletedRows.Page>> listDeleted(ListDeletedRequest request)
      throws RefusedException {
    ScanRange range = bound(request.getPrefix()).map(ScanRange::of).orElse(ScanRange.ALL);
    List<ScanRange> parts = new ArrayList<>();
    for (ListDeletedRequest.Range part : request.getRangeList()) {
      parts.add(new ScanRange(bound(part.getPrefix()), bound(part.getFrom()), bound(part.getTo())));
    }
    var query =
        new DeletedRows.Query(
            request.getTableId(),
            range,
            parts,
            new HlcTimestamp(request.getHlc()),
            new HomesVersion(request.getHomeVersion(), request.getRemovals()),
            request.getVersionsMax(),
            request.getWantsPast(),
            Set.copyOf(request.getFieldList()));
    return deleted.list(
        query,
        ErasureFeature.resumeToken(request.getResumeToken(), query.tableId(), range),
        CallDeadlines.of(node.ticker()));
  }

  private static Optional<Key> bound(ByteString tuple) throws RefusedException {
    return tuple.isEmpty()
        ? Optional.empty()
        : Optional.of(FieldPath.of("bound").decode(tuple, KeyTuple::decode));
  }

  private static ListDeletedAnswer toAnswer(DeletedRows.Page page) {
    ListDeletedAnswer.Builder answer = ListDeletedAnswer.newBuilder();
    page.rows()
        .forEach((key, row) ->
            answer
                .addRowBuilder()
                .setKey(ProtoBytes.toProto(key.tuple()))
                .setIsComplete(row.isComplete())
                .addAllDocument(Iterables.transform(row.documents(), ProtoBytes::toProto)));
    page.next().ifPresent(next -> answer.setNext(ProtoBytes.toProto(next.encode())));
    return answer.build();
  }

  private CompletableFuture<Outcome<DeletedRows.Page>> findLastVersions(
      FindLastVersionsRequest request) throws RefusedException {
    return new LastVersions(
            deleted,
            request.getTableId(),
            new HlcTimestamp(request.getHlc()),
            Set.copyOf(request.getFieldList()))
        .find(decode(request.getKeyList()));
  }

  private CompletableFuture<Outcome<Integer>> eraseDeleted(EraseDeletedRequest request)
      throws RefusedException {
    return deleted.erase(
        request.getTableId(), decode(request.getKeyList()), CallDeadlines.of(node.ticker()));
  }

  private static List<Key> decode(List<ByteString> tuples) throws RefusedException {
    List<Key> keys = new ArrayList<>();
    for (ByteString tuple : tuples) {
      keys.add(FieldPath.of("key").decode(tuple, KeyTuple::decode));
    }
    return keys;
  }
}
