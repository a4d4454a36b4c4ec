package dev.isochrone.zone.transaction.recovery;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.model.table.Cut;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.placement.Succession;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.wire.failover.CutAnswer;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.homes.LostVersions;
import dev.isochrone.zone.partition.homes.Ownership;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.partition.rows.CompletedWrites;
import dev.isochrone.zone.partition.rows.Mutation;
import dev.isochrone.zone.partition.rows.Rewrite;
import dev.isochrone.zone.partition.transaction.TransactionCommand;
import dev.isochrone.zone.scan.Scan;
import dev.isochrone.zone.store.record.KeyedRow;
import dev.isochrone.zone.store.record.PartitionIdentity;
import dev.isochrone.zone.store.record.PartitionMetadata;
import dev.isochrone.zone.store.record.StoredRow;
import dev.isochrone.zone.transaction.participant.Homes;
import dev.isochrone.zone.transaction.participant.Participant;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Reply;
import dev.isochrone.zone.transaction.protocol.Routes;
import dev.isochrone.zone.transaction.protocol.Step;
import dev.isochrone.zone.transaction.protocol.TransactionEnvironment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An heir's work for the cut of a failover, in one partition. It may be interrupted and repeated at
 * any point. Never blocks.
 *
 * <ol>
 *   <li>It learns which of the partition's intents have committed. A commit over several regions
 *       leaves a copy of each region's writes, an <b>intent</b>, with that region's standby, so
 *       that the commit survives a failover.
 *   <li>It takes the inherited rows of transactional tables back to the cut. The undone versions
 *       become conflict records, unless the next step writes them again.
 *   <li>It completes the committed intents by writing their rows.
 * </ol>
 */
record CutRevert(
    PartitionReplica leader,
    Homes homes,
    Routes routes,
    Cut cut,
    Verdicts verdicts,
    TransactionEnvironment environment) {
  /** The inherited rows of an intent, with the commit time of their transaction. */
  private record Redo(TransactionId id, HlcTimestamp at, List<Mutation> writes) {}

  /** Runs the revert for a partition with these slots. */
  Step<CutAnswer> run(List<SlotRange> slots) {
    return Step.run(this::findCommitted)
        .then(redos -> revertAll(redos).then(any -> complete(redos)))
        .then(any -> answer(slots));
  }

  /** The committed intents with inherited rows, in the order of their commits. */
  private Step<List<Redo>> findCommitted() {
    PartitionIdentity own = leader.metadata().identity().orElseThrow();
    return Step.all(leader.transactions().intents().stream().map(each -> findCommitted(own, each)))
        .map(all ->
            all.stream().flatMap(Optional::stream).sorted(Comparator.comparing(Redo::at)).toList());
  }

  /**
   * Asks whether an intent's transaction has committed, if the intent has inherited rows of this
   * partition. Empty if it has none, or has aborted. Refused while the transaction is undecided.
   */
  private Step<Optional<Redo>> findCommitted(
      PartitionIdentity own, TransactionCommand.Intent intent) {
    List<Mutation> writes =
        intent.mutations().stream()
            .filter(write -> own.contains(write.key()) && isInherited(write.key()))
            .toList();
    if (writes.isEmpty()) {
      return Step.done(Optional.empty());
    }
    return verdicts
        .ask(own.self(), intent, /* isOverdue= */ false)
        .then(verdict -> {
          if (verdict instanceof Reply.Waiting) {
            return Step.refused(
                Refusal.of(
                    RefusalCode.NOT_READY, "transaction " + intent.id() + " is not decided yet"));
          }
          return Step.done(
              verdict instanceof Reply.Done done
                  ? Optional.of(new Redo(intent.id(), done.at(), writes))
                  : Optional.empty());
        });
  }

  /**
   * Reverts the inherited rows of each transactional table, one table and home after the other. The
   * versions of the failed region after the cut are <b>lost</b>. {@code completed} names the
   * commits of the redos, whose writes {@code complete} makes again.
   */
  private Step<Step.Ok> revertAll(List<Redo> redos) {
    // With a cut at MAX, the operator keeps all that the heirs have.
    if (cut.at().orElseThrow().equals(HlcTimestamp.MAX)) {
      return Step.OK;
    }
    Set<RowVersion.CauseOf> completed =
        redos.stream().map(redo -> redo.id().committedAt(redo.at())).collect(Collectors.toSet());
    Origin failed = routes.region(cut.region()).origin();
    Step<Step.Ok> previous = Step.OK;
    for (TableSpec table : routes.directory().tables().values()) {
      if (table.attributes().isTransactional()) {
        for (Home home : TableHomes.of(routes.directory(), table)) {
          if (isInherited(home)) {
            LostVersions lost =
                new LostVersions(
                    leader.store().history(), table.id(), failed, cut, this::isInherited);
            previous =
                previous
                    .then(any -> revert(home, lost, completed))
                    .mapRefusal(refusal -> explain(table, refusal));
          }
        }
      }
    }
    return previous;
  }

  /** Logs one command after another, until no lost version is left. */
  private Step<Step.Ok> revert(Home home, LostVersions lost, Set<RowVersion.CauseOf> completed)
      throws RefusedException {
    // A row may have moved to the failed region shortly before the failover. If all its versions
    // from there are lost, it goes back to the last write of its earlier home. So the check refuses
    // until the last writes of the former homes have arrived.
    Checks.require(new Ownership(home.region(), routes.directory(), leader.metadata()).check(home));
    return Step.on(environment.disk(), () -> Step.done(nextCommand(lost, completed)))
        .then(command ->
            command.isEmpty()
                ? Step.OK
                : log(command.get(), HlcTimestamp.MIN).then(any -> revert(home, lost, completed)));
  }

  /**
   * The command for the next lost versions; empty at the end. It undoes each row whose newest
   * version is lost, and records every lost version whose commit is not among the completed ones.
   */
  private Optional<TransactionCommand.Revert> nextCommand(
      LostVersions lost, Set<RowVersion.CauseOf> completed) throws RefusedException {
    List<Rewrite> rewrites = new ArrayList<>();
    List<KeyedRow> recorded = new ArrayList<>();
    for (long bytes = 0; bytes < TransactionCommand.Part.BYTES_MAX; ) {
      Optional<KeyedRow> next = lost.next();
      if (next.isEmpty()) {
        break;
      }
      StoredKey key = next.get().key();
      StoredRow version = next.get().row();
      if (leader.store().newest(key).equals(Optional.of(version))) {
        Rewrite undo =
            Rewrite.undo(key, version, lost.kept(key), Routes.routedBy(routes.locate(key)));
        rewrites.add(undo);
        bytes += undo.mutation().bytesMax();
      }
      if (!completed.contains(causeOf(next.get()))) {
        recorded.add(next.get());
        bytes += key.bytes().length() + version.record().length();
      }
    }
    return rewrites.isEmpty() && recorded.isEmpty()
        ? Optional.empty()
        : Optional.of(new TransactionCommand.Revert(rewrites, recorded));
  }

  private Step<Step.Ok> complete(List<Redo> redos) {
    Step<Step.Ok> previous = Step.OK;
    for (Redo redo : redos) {
      previous = previous.then(any -> Step.on(environment.disk(), () -> complete(redo)));
    }
    return previous;
  }

  /**
   * Writes the rows of an intent, unless they already have this content or a later one. It also
   * stores a <b>receipt</b> for each write, a note that the heir has completed it. The failed
   * region's own versions of these writes arrive later. Without receipts they would count as lost,
   * and a replay of them could destroy newer writes.
   *
   * <p>A receipt is stored like a version of the row, whose stamp is the commit time. A write that
   * is skipped gets its receipt only if the row's newest version is greater than that.
   */
  private Step<Step.Ok> complete(Redo redo) throws RefusedException {
    boolean hasReceipts = FormatFeature.EXACT_LOSSES.isOn(environment.formatLevel());
    Stamp committed = new Stamp(redo.at(), routes.region(cut.region()).origin());
    List<Rewrite> rewrites = new ArrayList<>();
    List<KeyedRow> receipts = new ArrayList<>();
    for (Mutation write : redo.writes()) {
      Mutation.RoutedBy routedBy = Routes.routedBy(routes.locate(write.key()));
      Optional<StoredRow> newest = leader.store().newest(write.key());
      Optional<Rewrite> rewrite = Rewrite.redo(write, redo.id(), redo.at(), newest, routedBy);
      rewrite.ifPresent(rewrites::add);
      KeyedRow receipt = CompletedWrites.receiptOf(write, redo.id(), committed);
      if (hasReceipts
          && (rewrite.isPresent()
              || newest.orElseThrow().version().compareTo(receipt.row().version()) > 0)) {
        receipts.add(receipt);
      }
    }
    return rewrites.isEmpty() && receipts.isEmpty()
        ? Step.OK
        : log(new TransactionCommand.Revert(rewrites, List.of(), receipts), redo.at());
  }

  /** Logs a command unless the cut has changed, as when an operator has decided to keep all. */
  private Step<Step.Ok> log(TransactionCommand.Revert command, HlcTimestamp after) {
    return homes.routes().versions().openCuts().contains(cut)
        ? Participant.logged(leader.log(command, after)).map(any -> Step.Ok.OK)
        : Step.refused(Refusals.OTHER_DIRECTORY);
  }

  /**
   * Reports that the partition is done, with a time after all that it has written for the cut.
   * Refused if a split or merge has changed its slots meanwhile.
   */
  private Step<CutAnswer> answer(List<SlotRange> slots) {
    PartitionMetadata metadata = leader.metadata();
    return metadata.identity().orElseThrow().slots().equals(slots)
        ? Step.done(new CutAnswer(slots, metadata.time().closed()))
        : Step.refused(OwnSlots.SPLITTING);
  }

  /** False for a row of a dropped table. */
  private boolean isInherited(StoredKey key) {
    return routes
        .directory()
        .table(key.tableId())
        .flatMap(table -> Succession.locate(routes.directory(), table, key))
        .filter(this::isInherited)
        .isPresent();
  }

  /**
   * Whether this region is the rows' home now, and the failed region has lost them in this failover
   * or later.
   */
  private boolean isInherited(Home home) {
    return home.region().equals(homes.gateway().localRegion()) && cut.hasTaken(home.former());
  }

  private static RowVersion.CauseOf causeOf(KeyedRow version) throws RefusedException {
    try {
      return RecordCodec.decode(version.key(), version.row().record()).cause();
    } catch (FormatException e) {
      throw Scan.corrupt().asException();
    }
  }

  private Refusal explain(TableSpec table, Refusal refusal) {
    return refusal.code() != RefusalCode.HISTORY_GONE
        ? refusal
        : Refusal.of(
            RefusalCode.NOT_READY,
            "the history of %s does not reach back to the cut. To keep parts of transactions, run 'isochrone region failover %s --keep-all'"
                .formatted(table.label(), cut.region()));
  }
}
