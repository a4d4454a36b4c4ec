package dev.isochrone.zone.erasure.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.v1.EraseAnswer;
import dev.isochrone.api.v1.EraseRequest;
import dev.isochrone.api.v1.ErasureGrpc;
import dev.isochrone.api.v1.TablesGrpc;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.scan.ResumeToken;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Departure;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.server.LongWork;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.RequestWire;
import dev.isochrone.wire.ScanWire;
import dev.isochrone.wire.cluster.TableAttributesWire;
import dev.isochrone.zone.erasure.RowEraser;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.CallDeadlines;
import dev.isochrone.zone.grpc.Permissions;
import dev.isochrone.zone.routing.TableLookup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * {@code isochrone.v1.Erasure/Erase}: erases one <b>slice</b> of the rows with a key prefix. A
 * slice is a bounded number of rows of one partition, and the answer has the token for the next
 * one. Other nodes make the same call as a <b>step</b> of a larger erasure, which also covers
 * related rows. Only a step may erase in a table that has indexes, foreign keys or views.
 */
public record ErasureFeature(NodeParts node, RowEraser eraser) implements NodeFeature {
  @Override
  public void declare(Permissions permissions) {
    permissions.declareAll(
        ErasureGrpc.getEraseMethod(),
        (rows, q) ->
            Stream.of(Action.SCHEMA, Action.DELETE)
                .map(action ->
                    Demand.toChange(action).on(rows.tableIfCurrent(q.getTable(), q.getTableId())))
                .toList());
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        ErasureGrpc.getEraseMethod(),
        request -> erase(request, /* isStep= */ false),
        answer -> answer);
    servers.add(
        ErasureStepsGrpc.getErasePrefixMethod(),
        request -> erase(request, /* isStep= */ true),
        answer -> answer);
  }

  /**
   * Erases one slice. It first marks the table's dropped relatives, so that no undrop brings the
   * rows back. An internal table, such as an index, is always refused. A table with indexes,
   * children or views is refused unless the call is a step, because only the larger erasure takes
   * those along.
   */
  private CompletableFuture<Outcome<EraseAnswer>> erase(EraseRequest request, boolean isStep)
      throws RefusedException {
    Directory directory = eraser.gateway().directory();
    var routedBy = new RequestHeader.RoutedBy(request.getTableId(), 0, 0);
    TableSpec table =
        TableLookup.find(
                directory,
                eraser.gateway().localRegion(),
                RequestWire.table(request.getTable()),
                Optional.of(routedBy))
            .orThrow();
    Optional<Refusal> refusal =
        table.checkChangeable().or(() -> checkSettled(node, directory, table));
    if (refusal.isPresent()) {
      throw refusal.get().asException();
    } else if (table.attributes().links().isInternal()
        || (!isStep && directory.sqlTables().hasDependents(table))) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "this call would bypass the indexes, foreign keys or views of %s; use a client of this release, with grants on all of them"
                  .formatted(table.label()))
          .asException();
    }
    FieldPath path = FieldPath.of("prefix");
    Key prefix =
        ScanWire.bound(request.getPrefix(), path)
            .orElseThrow(() -> path.refused(RefusalCode.INVALID_REQUEST, "is required"));
    // Only checks that the prefix fits the table.
    var unusedCheck =
        RangePlacement.place(directory, table, ScanRange.of(prefix), eraser.gateway().localRegion())
            .orThrow();
    Optional<ResumeToken> resume =
        resumeToken(request.getResumeToken(), table.id(), ScanRange.of(prefix));
    TimeLimit deadline = CallDeadlines.of(node.ticker());
    // Relatives are the tables that stem from the same original table, for example through
    // restores; each restored table is called a copy. Dropped relatives may still have the erased
    // rows, so they are marked first. Other copies that are in use are spared, and so are the
    // dropped tables that they have replaced.
    List<TableSpec> relatives =
        Ancestry.relativesOf(node.cluster(), table, directory.tables().values());
    List<Long> spared = Ancestry.sparedBy(table, relatives);
    return markDropped(node, relatives, spared)
        .thenCompose(failure ->
            failure.isPresent()
                ? CompletableFuture.completedFuture(
                    Outcome.<RowEraser.Erased>refused(failure.get()))
                : eraser.erase(directory, table, prefix, resume, deadline))
        .thenApply(outcome ->
            outcome.map(erased -> toProto(isStep ? erased : show(table, erased), spared)));
  }

  /**
   * Adds a slice to the progress that {@code status} shows. Unlike other long work, an erasure need
   * not pause for requests: the caller asks for each slice, and each slice waits for all regions.
   */
  private RowEraser.Erased show(TableSpec table, RowEraser.Erased slice) {
    LongWork.Task task = node.work().resume("erasure in " + table.label(), "rows");
    task.add(slice.rows());
    if (slice.next().isEmpty()) {
      task.close();
    }
    return slice;
  }

  public static Optional<ResumeToken> resumeToken(ByteString encoded, int tableId, ScanRange range)
      throws RefusedException {
    if (encoded.isEmpty()) {
      return Optional.empty();
    }
    FieldPath path = FieldPath.of("resume_token");
    ResumeToken token = path.decode(encoded, ResumeToken::decode);
    path.require(
        token.matches(tableId, range) && token.slot().isPresent(), "belongs to other rows");
    return Optional.of(token);
  }

  /**
   * Marks the dropped tables among the relatives as having erased rows, which prevents their
   * undrop. Marks one table after the other, and returns the first refusal.
   *
   * @param spared the copy ids, as in {@link Ancestry}, of tables that stay unmarked
   */
  public static CompletableFuture<Optional<Refusal>> markDropped(
      NodeParts node, List<TableSpec> relatives, List<Long> spared) {
    CompletableFuture<Optional<Refusal>> all = CompletableFuture.completedFuture(Optional.empty());
    for (TableSpec table : relatives) {
      Ancestry ancestry = table.attributes().ancestry();
      if (table.dropped().isPresent()
          && !ancestry.hasErasedRows()
          && !spared.contains(ancestry.copy())) {
        all =
            all.thenCompose(failure ->
                failure.isPresent()
                    ? CompletableFuture.completedFuture(failure)
                    : mark(node, table));
      }
    }
    return all;
  }

  private static CompletableFuture<Optional<Refusal>> mark(NodeParts node, TableSpec kept) {
    return node.controllers()
        .callLeader(
            Relays.methodFor(TablesGrpc.getSetAttributesMethod()),
            Relays.wrap(
                node.cluster(),
                TableAttributesWire.markErasedRows(kept, /* hasErasedRows= */ true)),
            "this cluster has no controllers")
        .thenApply(outcome ->
            outcome.fold(
                done -> Optional.empty(),
                refusal ->
                    Optional.of(
                        Refusal.later(
                            RefusalCode.NOT_READY,
                            "the dropped table %s could not be marked as having erased rows: %s; erase again"
                                .formatted(kept.id(), refusal.message()),
                            Duration.ofMillis(100)))));
  }

  /**
   * Refuses an erasure if the format level is too low, or during a relocation, a removal of a
   * region, or a failover of a holder. A region may then have versions that would come back after
   * the erasure, as conflict records or copies.
   */
  public static Optional<Refusal> checkSettled(
      NodeParts node, Directory directory, TableSpec table) {
    if (!FormatFeature.ERASURES.isOn(node.formatLevel())) {
      return Optional.of(
          Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              node.controllers().hasControllers()
                  ? "servers may still go back to 0.2.0, which can't erase rows. Upgrade all servers, then run 'isochrone upgrade finalize'"
                  : "a cluster without controllers can't erase rows; move the data to one that has them"));
    }
    boolean isChanging =
        directory.relocation(table).isPresent()
            || directory.departures().stream().anyMatch(Departure::isPending)
            || directory.overrides().versions().failovers().keySet().stream()
                .anyMatch(failed -> directory.mayHold(table, failed));
    return isChanging
        ? Optional.of(
            Refusal.of(
                RefusalCode.REGION_BUSY,
                "a failover, a relocation or the removal of a region is under way, so copies of the rows may return; erase them when 'isochrone status' shows the end"))
        : Optional.empty();
  }

  private static EraseAnswer toProto(RowEraser.Erased erased, List<Long> spared) {
    return EraseAnswer.newBuilder()
        .addAllSparedCopy(spared)
        .setRows(erased.rows())
        .setHlc(erased.at().packed())
        .setHomeVersion(erased.homeVersion())
        .setNext(ProtoBytes.toProto(erased.next().map(ResumeToken::encode).orElse(Bytes.EMPTY)))
        .build();
  }
}
