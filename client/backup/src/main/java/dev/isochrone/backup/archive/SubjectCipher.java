package dev.isochrone.backup.archive;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.subject.SealedPayload;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.encryption.WrappingKey;
import dev.isochrone.server.encryption.WrappingKeyException;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.subject.SubjectKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Seals (encrypts) the saved documents of a subject with the subject's own key, and opens them
 * again. So destroying that key makes the subject's rows unreadable in backups too. Not
 * thread-safe.
 */
public final class SubjectCipher {
  private final Function<WrappingKeyUri, WrappingKey> wrappingKeys;
  private final Map<Long, SubjectKey> keys = new HashMap<>();

  public SubjectCipher(Function<WrappingKeyUri, WrappingKey> wrappingKeys) {
    this.wrappingKeys = wrappingKeys;
  }

  /** The subject of a saved row. */
  public static Optional<Subject> subjectOf(Subjects subjects, TableSpec table, SavedRows.Row row)
      throws FormatException {
    return subjects.isEmpty() ? Optional.empty() : subjects.ofRow(keyOf(table, row));
  }

  /** Seals a row. A row of an erased subject becomes a deletion. */
  public SavedRows.Row seal(Subject subject, TableSpec table, SavedRows.Row row)
      throws WrappingKeyException {
    if (subject.isErased()) {
      keys.remove(subject.id());
      return new SavedRows.Row(row.key(), row.time(), List.of());
    }
    SubjectKey key = key(subject);
    return new SavedRows.Row(
        row.key(),
        row.time(),
        row.payloads().stream().map(plain -> key.seal(keyOf(table, row), plain).encode()).toList());
  }

  /**
   * Returns the encoded document of a payload. A payload that was saved before its row belonged to
   * a subject is not sealed, and is returned as it is.
   */
  public Bytes open(Subject subject, TableSpec table, SavedRows.Row row, Bytes payload)
      throws WrappingKeyException, FormatException {
    SubjectKey key = key(subject);
    return SealedPayload.isSealed(payload)
        ? key.open(keyOf(table, row), SealedPayload.decode(payload))
        : payload;
  }

  private SubjectKey key(Subject subject) throws WrappingKeyException {
    SubjectKey key = keys.get(subject.id());
    if (key == null) {
      key =
          SubjectKey.unwrap(
              subject.id(),
              subject.wrappedKey(),
              wrappingKeys.apply(WrappingKeyUri.parse(subject.wrappingKey())));
      keys.put(subject.id(), key);
    }
    return key;
  }

  /**
   * The key by which a row's subject is found, and to which its seal is bound. It has the table's
   * first id, which loads don't change, and a fixed slot.
   */
  private static StoredKey keyOf(TableSpec table, SavedRows.Row row) {
    return StoredKey.row(table.firstId(), Slot.FIRST, row.key());
  }
}
