package dev.isochrone.zone.conflicts;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.FormatLevel;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.RequestHeader;
import dev.isochrone.model.row.ConflictId;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Placement;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.placement.RowPlace;
import dev.isochrone.wire.conflict.Conflict;
import dev.isochrone.wire.conflict.ConflictQuery;
import dev.isochrone.wire.conflict.ConflictResult;
import dev.isochrone.wire.conflict.SettleOrder;
import dev.isochrone.zone.gateway.Gateway;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.RowCommand;
import dev.isochrone.zone.routing.FencedAnswers;
import dev.isochrone.zone.routing.LocalNode;
import dev.isochrone.zone.routing.LocalReplicas;
import dev.isochrone.zone.routing.LocatedRow;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Settles conflict records at an operator's request, for rows whose partitions this node leads. A
 * record holds a version that has lost. To settle the record is to drop that version, or to replay
 * it, that is, to write it again; see {@link Settlement}.
 *
 * <p>Usually one command in the partition's log writes the row and marks the record as settled. If
 * SQL defines the table and its rows have homes, a replay instead runs as a transaction, so that
 * constraints and indexes hold.
 *
 * <p>Thread-safe; may block on the disk.
 *
 * @param formatLevel the cluster's format level; 0 if this node has not learned it yet
 */
public record ConflictSettler(
    LocalNode localNode,
    Gateway gateway,
    ConflictView view,
    LocalReplicas replicas,
    IntSupplier formatLevel) {
  private static final Refusal NOT_FINALIZED =
      Refusal.of(
          RefusalCode.NOT_SUPPORTED,
          "servers of 0.1.0 can't read settled conflicts; run 'isochrone upgrade finalize' or, without controllers, configure limits of the outbox");

  private static final Refusal NOT_TRANSACTIONAL =
      Refusal.of(
          RefusalCode.NOT_SUPPORTED,
          "only a transactional table can keep its constraints in a replay");

  private static final Refusal LEVEL_UNKNOWN =
      Refusal.of(
          RefusalCode.NOT_READY, "this node has not heard from a controller since its start");

  /** Replays a row as a transaction. Answers false if the record is unknown. Never blocks. */
  @FunctionalInterface
  public interface Replay {
    CompletableFuture<Outcome<Boolean>> run(
        ConflictId id, HlcTimestamp committedAt, Settlement how);
  }

  /**
   * Settles a conflict. Answers with the settled record, or without a record if this region has
   * none with that id. Idempotent.
   *
   * @param defined runs the replay if SQL defines the table and its rows have homes
   */
  public CompletableFuture<Outcome<ConflictResult>> settle(SettleOrder order, Replay defined) {
    try {
      ConflictQuery query = order.conflict();
      TableSpec table = view.table(query.table());
      ConflictId id = ConflictPageToken.decodeId(query.id(), table.id());
      LocatedRow row = locate(table, id);
      PartitionReplica leader = leader(row, query.header());
      ConflictResult found = view.show(query).orThrow();
      if (found.conflict().isEmpty()) {
        return CompletableFuture.completedFuture(Outcome.done(found));
      }
      Conflict settled = found.conflict().get().settledBy(order.settlement());
      if (table.attributes().hasDefinition()
          && table.placement().locality().isHomed()
          && order.settlement() != Settlement.DROP) {
        HlcTimestamp committedAt =
            settled.committedAt().orElseThrow(NOT_TRANSACTIONAL::asException);
        Function<Boolean, ConflictResult> toResult =
            isFound ->
                new ConflictResult(found.header(), Optional.of(settled).filter(any -> isFound));
        return defined
            .run(id, committedAt, order.settlement())
            .thenApply(outcome -> outcome.map(toResult));
      }
      // The entry names the versions by which this node has found the row's home, as the entry of
      // any write does.
      checkWhole(row, leader, order.settlement());
      Mutation.RoutedBy routedBy =
          new Mutation.RoutedBy(row.home().ruleVersion(), row.home().epoch(), row.homeVersion());
      return leader
          .propose(new RowCommand.Settle(id, order.settlement(), routedBy))
          .thenApply(outcome ->
              outcome.map(done -> new ConflictResult(found.header(), Optional.of(settled))));
    } catch (RefusedException e) {
      return CompletableFuture.completedFuture(Outcome.refused(e.refusal()));
    }
  }

  /**
   * Refuses to overwrite a deleted row of a SQL table whose policy merges fields. The record has
   * only the fields that lost, and these alone would make a row without its other columns.
   */
  private static void checkWhole(LocatedRow row, PartitionReplica leader, Settlement settlement)
      throws RefusedException {
    if (settlement == Settlement.OVERWRITE
        && row.table().placement().isMerging()
        && row.table().attributes().hasDefinition()
        && leader
            .store()
            .newest(row.place().key())
            .filter(stored -> !RecordCodec.isTombstone(stored.record()))
            .isEmpty()) {
      throw Refusal.of(
              RefusalCode.CONDITION_FAILED,
              "the row is deleted; insert it first, or drop the conflict")
          .asException();
    }
  }

  private LocatedRow locate(TableSpec table, ConflictId id) throws RefusedException {
    Directory directory = gateway.directory();
    RegionEntry region = localNode.region();
    try {
      RowPlace place =
          Placement.place(directory, table, KeyTuple.decode(id.key().tuple()), region.region())
              .orThrow();
      return new LocatedRow(directory, table, place, region.layout().owner(place.slot()));
    } catch (FormatException e) {
      throw Refusal.of(RefusalCode.INVALID_REQUEST, "id: " + e.getMessage()).asException();
    }
  }

  /**
   * Returns this node's leader of the row's partition. Refuses if the format level does not allow
   * settlements yet, and redirects if another region is the row's home or another node leads. It
   * also refuses if the row can't be written here and now: the leader or the table takes no writes,
   * the region may not serve this row at present ({@code checkOwned}), or the node's region lease
   * does not allow it ({@code FencedAnswers}).
   */
  private PartitionReplica leader(LocatedRow row, RequestHeader header) throws RefusedException {
    Region region = localNode.region().region();
    int partition = row.partition().id();
    int level = formatLevel.getAsInt();
    // The node may not know the format level yet. But a home version above 0 shows that homes have
    // moved, which proves a sufficient level.
    if (!FormatFeature.SETTLED_CONFLICTS.isOn(level) && row.homeVersion() == 0) {
      throw (level == FormatLevel.UNKNOWN ? LEVEL_UNKNOWN : NOT_FINALIZED).asException();
    } else if (!row.home().region().equals(region)) {
      throw redirect(Refusal.notHome(row.home().region(), row.home().epoch()), row, header);
    }
    PartitionReplica leader =
        replicas
            .findLeader(partition)
            .orElseThrow(() -> redirect(gateway.notLeader(partition), row, header));
    Checks.require(
        leader
            .checkWritable()
            .or(() -> row.checkOwned(leader))
            .or(row.table()::checkWritable)
            .or(() -> new FencedAnswers(region, localNode.fence()).check(row)));
    return leader;
  }

  /** Names the node to ask next. A settlement is never forwarded, whatever its header says. */
  private RefusedException redirect(Refusal refusal, LocatedRow row, RequestHeader header) {
    return gateway
        .redirects()
        .complete(refusal, header.withoutForwarding(), row.home().region(), row.place().slot())
        .asException();
  }
}
