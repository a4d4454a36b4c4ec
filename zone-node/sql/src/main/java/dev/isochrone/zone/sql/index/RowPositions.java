package dev.isochrone.zone.sql.index;

import dev.isochrone.conflict.merge.Elements;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingCodec;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.sql.schema.CopyIndex;
import dev.isochrone.zone.routing.RowSealer;
import dev.isochrone.zone.store.record.StoredRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Computes the <b>positions</b> of a stored multi-master row in an index, which are the encoded
 * values of the indexed columns. Such an index has no hidden table: each replica derives the
 * entries from its own rows. A row with siblings can have several positions. A chunk, which is a
 * piece of another row's large value, has none. Thread-safe.
 *
 * @param sealer decrypts the documents of subjects
 */
record RowPositions(CopyIndex index, RowSealer sealer) {
  /** One position for each document that a scan shows: the merged one, or each sibling. */
  Set<Bytes> of(StoredKey key, StoredRow row) throws FormatException, RefusedException {
    Set<Bytes> positions = new HashSet<>();
    if (!row.isRemoved() && !key.isChunk()) {
      for (Bytes document : documents(key, SiblingCodec.decode(key, row.record()))) {
        index.position(key.tuple(), document).ifPresent(positions::add);
      }
    }
    return positions;
  }

  private List<Bytes> documents(StoredKey key, SiblingSet set)
      throws FormatException, RefusedException {
    // With the policy merge, the versions hold values of single fields, which form one document.
    if (Elements.isIn(set)) {
      return List.of(DocumentCodec.encode(Elements.of(set).toDocument()));
    }
    List<Bytes> documents = new ArrayList<>();
    for (RowVersion version : set.versions().values()) {
      sealer.open(key, version).ifPresent(documents::add);
    }
    return documents;
  }

  /**
   * The number of erased subjects, or 0 if the table has no subject. When it changes, the index
   * must be filled again: the rows of an erased subject lose their positions, although no stored
   * row changes.
   */
  long erasedSubjects() {
    Subjects subjects = sealer.keys().subjects();
    return subjects.covers(index.table())
        ? subjects.all().stream().filter(Subject::isErased).count()
        : 0;
  }
}
