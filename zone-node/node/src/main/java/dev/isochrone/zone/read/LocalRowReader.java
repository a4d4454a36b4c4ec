package dev.isochrone.zone.read;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.AnswerHeader;
import dev.isochrone.model.request.ContextToken;
import dev.isochrone.model.request.ReadAnswer;
import dev.isochrone.model.request.ReadTime;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.HomeRefusals;
import dev.isochrone.zone.partition.OwnSlots;
import dev.isochrone.zone.partition.replica.PartitionReplica;
import dev.isochrone.zone.routing.LocatedRow;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a row from a replica and decodes it for the client.
 *
 * @param sealer decrypts the documents of subjects
 */
public record LocalRowReader(RowSealer sealer) {
  static final Refusal CORRUPT =
      Refusal.of(RefusalCode.CORRUPT, "the stored document is corrupt; read from another replica");

  /**
   * The decoded content of a row.
   *
   * @param version the greatest version of the row; empty if it was never written
   * @param document empty if the row is absent or deleted, or has siblings
   * @param context only for multi-master rows: names the versions that the reader has seen, so that
   *     its next write replaces exactly these
   */
  public record RowContent(
      Optional<Version> version,
      Optional<Document> document,
      List<Sibling> siblings,
      Optional<ContextToken> context) {
    static final RowContent NEVER_WRITTEN =
        new RowContent(Optional.empty(), Optional.empty(), List.of(), Optional.empty());

    ReadAnswer toAnswer(AnswerHeader header) {
      return new ReadAnswer(header, document, siblings, context);
    }
  }

  /**
   * Reads the row as the replica has applied it; refused with {@code CORRUPT} if it can't be
   * decoded. It is also refused if the table was dropped, or if the replica does not own the row's
   * slot or is still copying it.
   */
  Outcome<RowContent> read(LocatedRow row, PartitionReplica replica) {
    return read(row, replica, Optional.empty());
  }

  private Outcome<RowContent> read(
      LocatedRow row, PartitionReplica replica, Optional<ReadTime> at) {
    TableSpec table = row.table();
    StoredKey key = row.place().key();
    Optional<Refusal> refusal =
        DroppedTable.check(replica.metadata(), table.id())
            .or(() -> OwnSlots.checkCopied(replica, key));
    if (refusal.isPresent()) {
      return Outcome.refused(refusal.get());
    }
    try {
      RowContent content =
          table.placement().locality().isHomed()
              ? homedContent(key, version(key, replica, at))
              : multiMasterContent(table, key, replica.records().siblings(key).orThrow());
      // Check after the read that the replica still owns the row's slot: a split may have given it
      // away meanwhile.
      return OwnSlots.check(replica.metadata(), key)
          .<Outcome<RowContent>>map(Outcome::refused)
          .orElse(Outcome.done(content));
    } catch (RefusedException e) {
      return Outcome.refused(e.refusal());
    } catch (FormatException e) {
      return Outcome.refused(CORRUPT);
    }
  }

  /**
   * Reads a row for a strong read at its home. Refuses a version that a later home has written: a
   * region that was failed over can receive such versions before its directory shows the failover.
   *
   * @param hiddenAfter present while a staged commit is writing a patch into the table, row by row.
   *     No read may see a part of a patch, so the read then gets the row from history, without that
   *     patch
   */
  Outcome<RowContent> readAtHome(
      LocatedRow row, PartitionReplica leader, Optional<ReadTime> hiddenAfter) {
    Outcome<RowContent> read = read(row, leader, hiddenAfter);
    // If the replica's history begins after the patch did, it can't hide the patch. Name that cause
    // in place of the history's own refusal.
    if (hiddenAfter.isPresent() && read instanceof Outcome.Refused<RowContent> refused) {
      return Outcome.refused(
          Moments.checkPatchHidden(row.table(), leader).orElse(refused.refusal()));
    }
    // The caller has located the row, and chosen `hiddenAfter`, by a directory with the home
    // version `row.homeVersion()`. If the log has frozen a newer home version since the caller's
    // check, a staged commit may have begun to write a patch that this directory does not show.
    // This read would not hide that patch.
    boolean isOvertaken =
        row.isHomed() && leader.metadata().parts().freeze().homeVersion() > row.homeVersion();
    // A version with a higher epoch than the home that this node knows was written by a later home.
    // So this region is no longer the row's home.
    boolean hasMoved =
        read instanceof Outcome.Done<RowContent> done
            && done.value()
                .version()
                .filter(found -> found.homeEpoch() > row.home().epoch())
                .isPresent();
    return (hasMoved || isOvertaken) ? Outcome.refused(HomeRefusals.ROUTED_BEFORE_FREEZE) : read;
  }

  private static Optional<RowVersion> version(
      StoredKey key, PartitionReplica replica, Optional<ReadTime> at)
      throws FormatException, RefusedException {
    if (at.isEmpty()) {
      return replica.records().row(key).orThrow();
    }
    Optional<StoredRow> old =
        replica.store().history().asOf(key, replica.store().newest(key), at.get()).orThrow();
    return old.isEmpty()
        ? Optional.empty()
        : Optional.of(RecordCodec.decode(key, old.get().record()));
  }

  /** Decodes a row of the store or of history. */
  public RowContent decode(TableSpec table, StoredKey key, Optional<StoredRow> row)
      throws FormatException, RefusedException {
    if (row.isEmpty()) {
      return RowContent.NEVER_WRITTEN;
    }
    return table.placement().locality().isHomed()
        ? homedContent(key, Optional.of(RecordCodec.decode(key, row.get().record())))
        : multiMasterContent(table, key, Optional.of(SiblingCodec.decode(key, row.get().record())));
  }

  private RowContent homedContent(StoredKey key, Optional<RowVersion> version)
      throws FormatException, RefusedException {
    return version.isEmpty()
        ? RowContent.NEVER_WRITTEN
        : new RowContent(
            Optional.of(version.get().version()),
            sealer.document(key, version.get()),
            List.of(),
            Optional.empty());
  }

  private RowContent multiMasterContent(
      TableSpec table, StoredKey key, Optional<SiblingSet> siblingSet)
      throws FormatException, RefusedException {
    if (siblingSet.isEmpty()) {
      // Without a context, the reader's write would replace a version that it has not seen.
      ContextToken nothingSeen = ContextTokenCodec.encode(key, CausalContext.EMPTY);
      return new RowContent(
          Optional.empty(), Optional.empty(), List.of(), Optional.of(nothingSeen));
    }
    SiblingSet row = siblingSet.get();
    Optional<Version> newest = Optional.of(row.newest().version());
    Optional<ContextToken> context = Optional.of(ContextTokenCodec.encode(key, row.context()));
    if (table.placement().isMerging()) {
      return new RowContent(newest, Elements.document(row), List.of(), context);
    } else if (row.isSingle()) {
      return new RowContent(newest, sealer.document(key, row.newest()), List.of(), context);
    }
    List<Sibling> siblings = new ArrayList<>(row.versions().size());
    for (RowVersion version : row.versions().values()) {
      siblings.add(new Sibling(version.version(), sealer.document(key, version)));
    }
    return new RowContent(newest, Optional.empty(), siblings, context);
  }
}
