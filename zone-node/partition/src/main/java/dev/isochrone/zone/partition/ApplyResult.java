package dev.isochrone.zone.partition;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Version;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.row.RecordCodec;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.zone.store.record.Cursor;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.Optional;

/** The result of applying one command; identical on every replica. */
public sealed interface ApplyResult {

  /** The write was applied and created this version. */
  record Written(Version version) implements ApplyResult {}

  /**
   * The command was not applied and never will be.
   *
   * @param conditionRow the row that a failed condition was checked against; empty for every other
   *     refusal
   */
  record Refused(Refusal refusal, Optional<ConditionRow> conditionRow) implements ApplyResult {
    /** A refusal without a row. */
    public Refused(Refusal refusal) {
      this(refusal, Optional.empty());
    }

    /** The refusal for the client. If a condition failed, it includes the current row. */
    Refusal toRefusal() {
      if (conditionRow.isEmpty()) {
        return refusal;
      }
      try {
        return refusal.withCurrentRow(conditionRow.get().current());
      } catch (FormatException e) {
        return refusal; // The row is damaged, but the condition did fail.
      }
    }
  }

  /**
   * The row that a failed condition was checked against. Its checksum is not verified until it is
   * decoded for the client.
   *
   * @param mutationIndex index of the mutation whose condition failed, from 0
   * @param newest empty if the row was never written
   */
  record ConditionRow(int mutationIndex, StoredKey key, Optional<StoredRow> newest) {
    /**
     * Decodes the row as a refusal shows it. A multi-master row, which has the home epoch 0, may
     * store <b>elements</b> instead of a document: with the policy {@code merge}, these are the
     * single values from which the document is computed. Any other row is decoded from its record.
     */
    private Refusal.CurrentRow current() throws FormatException {
      if (newest.isEmpty()) {
        return new Refusal.CurrentRow(Optional.empty(), Optional.empty());
      }
      if (newest.get().version().homeEpoch() == 0) { // A multi-master row.
        SiblingSet siblings = SiblingCodec.decode(key, newest.get().record());
        if (Elements.isIn(siblings)) {
          return new Refusal.CurrentRow(
              Optional.of(newest.get().version()), Elements.document(siblings));
        }
      }
      RowVersion row = RecordCodec.decode(key, newest.get().record());
      Optional<Document> document =
          row.tombstone() ? Optional.empty() : Optional.of(document(row.payload()));
      return new Refusal.CurrentRow(Optional.of(newest.get().version()), document);
    }

    /**
     * Decodes a payload. A <b>sealed</b> payload is encrypted with the key of its subject, which
     * the partition lacks. A placeholder document carries such a payload to the gateway.
     */
    private Document document(Bytes payload) throws FormatException {
      return SealedPayload.isSealed(payload)
          ? SealedPayload.toPlaceholder(key, payload)
          : DocumentCodec.decode(payload);
    }
  }

  /**
   * The cursor of the origin partition after a remote batch. If changes were missing before the
   * batch, none of it was applied, and the cursor is below the batch's end.
   */
  record Received(Cursor cursor) implements ApplyResult {}

  /** A step of a transaction took effect at this time, or had taken effect before. */
  record At(HlcTimestamp time) implements ApplyResult {}

  /** The command was applied, or ignored as a duplicate. */
  enum Acknowledged implements ApplyResult {
    NOTED
  }

  /** A refusal without a row and without a time to retry. */
  static ApplyResult refused(RefusalCode code, String message) {
    return new Refused(Refusal.of(code, message));
  }

  /**
   * The refusal of a command that comes before the log's INIT command, which gives the partition
   * its identity.
   */
  static ApplyResult notInitialized() {
    return refused(RefusalCode.NOT_READY, "the partition is not initialized yet");
  }

  /** The outcome of a write. */
  default Outcome<Version> toVersion() {
    return this instanceof Written written
        ? Outcome.done(written.version())
        : Outcome.refused(((Refused) this).toRefusal());
  }
}
