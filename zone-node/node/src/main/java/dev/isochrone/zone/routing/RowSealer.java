package dev.isochrone.zone.routing;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.server.subject.SubjectKeys;
import dev.isochrone.zone.partition.DroppedTable;
import dev.isochrone.zone.partition.replica.WriteLimits;
import java.time.Duration;
import java.util.Optional;

/**
 * Encrypts the documents of subjects, which is called <b>sealing</b>, before they reach a log, and
 * opens them for readers. Everything in between handles only ciphertext. So destroying a subject's
 * key makes all copies unreadable, and replicas can still replay their logs. Thread-safe; never
 * blocks.
 */
public record RowSealer(SubjectKeys keys) {
  public static final RowSealer NONE = new RowSealer(SubjectKeys.NONE);

  private static final Refusal ERASED =
      Refusal.of(RefusalCode.SUBJECT_ERASED, "the row belongs to a subject that was erased");
  private static final Refusal SUBJECT_NOT_KNOWN_YET =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this node's directory does not have the row's subject yet",
          Duration.ofMillis(200));

  /** Returns the payload to store for an encoded document. */
  public Outcome<Bytes> seal(StoredKey row, Bytes document) {
    Optional<Subject> subject;
    Subjects subjects = keys.subjects();
    if (subjects.lacksTable(row.tableId())) {
      return Outcome.refused(DroppedTable.REFUSAL); // Since the row was located.
    }
    try {
      subject = subjects.ofRow(row);
    } catch (FormatException e) {
      throw new IllegalArgumentException("the gateway has encoded this key itself", e);
    }
    if (subject.isEmpty()) {
      return Outcome.done(document);
    } else if (subject.get().isErased()) {
      return Outcome.refused(ERASED);
    }
    int bytesMax = WriteLimits.DEFAULT.documentBytesMax() - SealedPayload.OVERHEAD;
    if (document.length() > bytesMax) {
      return Outcome.refused(
          Refusal.of(
              RefusalCode.TOO_LARGE,
              "the document has "
                  + document.length()
                  + " bytes; the maximum for a subject's row is "
                  + bytesMax));
    }
    return keys.key(subject.get()).map(key -> key.seal(row, document).encode());
  }

  /**
   * Returns the encoded document of a version; empty if it is a deletion, or its subject is erased.
   *
   * @throws RefusedException this node does not have the key yet
   */
  public Optional<Bytes> open(StoredKey row, RowVersion version)
      throws FormatException, RefusedException {
    return version.tombstone() ? Optional.empty() : open(row, version.payload());
  }

  private Optional<Bytes> open(StoredKey row, Bytes payload)
      throws FormatException, RefusedException {
    if (!SealedPayload.isSealed(payload)) {
      return isErased(row) ? Optional.empty() : Optional.of(payload);
    }
    SealedPayload sealed = SealedPayload.decode(payload);
    Subject subject =
        keys.subjects().withId(sealed.subject()).orElseThrow(SUBJECT_NOT_KNOWN_YET::asException);
    return subject.isErased()
        ? Optional.empty()
        : Optional.of(keys.key(subject).orThrow().open(row, sealed));
  }

  /**
   * Whether the row belongs to an erased subject. That also hides a row that was written before its
   * subject was created, and so is not sealed.
   */
  public boolean isErased(StoredKey row) throws FormatException {
    return keys.subjects().ofRow(row).filter(Subject::isErased).isPresent();
  }

  /** Like {@code open}, but returns the decoded document. */
  public Optional<Document> document(StoredKey row, RowVersion version)
      throws FormatException, RefusedException {
    return decode(open(row, version));
  }

  /** Opens and decodes a payload that is not stored yet. */
  public Optional<Document> document(StoredKey row, Bytes payload)
      throws FormatException, RefusedException {
    return decode(open(row, payload));
  }

  private static Optional<Document> decode(Optional<Bytes> bytes) throws FormatException {
    return bytes.isEmpty()
        ? Optional.empty()
        : Optional.of(DocumentCodec.fromVerifiedRecord(bytes.get()));
  }

  /**
   * Opens the current row that the refusal of a failed condition contains. The replica that refuses
   * has no keys, so it sends a sealed row wrapped in a placeholder document. If the row can't be
   * opened, the refusal loses it.
   *
   * @param anyRow any key of the write; its rows share their partition key, and so their subject
   */
  public Refusal openCurrentRow(StoredKey anyRow, Refusal refusal) {
    Optional<Document> shown = refusal.current().flatMap(Refusal.CurrentRow::document);
    if (shown.isEmpty()) {
      return refusal;
    }
    try {
      Optional<SealedPayload.OfRow> sealed = SealedPayload.fromPlaceholder(shown.get());
      if (sealed.isPresent()) {
        shown = decode(open(sealed.get().key(), sealed.get().payload()));
      } else if (isErased(anyRow)) {
        shown = Optional.empty();
      } else {
        return refusal;
      }
      return refusal.withCurrentRow(
          new Refusal.CurrentRow(refusal.current().orElseThrow().version(), shown));
    } catch (FormatException | RefusedException e) {
      return Refusal.of(refusal.code(), refusal.message());
    }
  }
}
