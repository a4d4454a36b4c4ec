package dev.isochrone.backup.restore;

import com.google.common.collect.Range;
import dev.isochrone.backup.archive.BackupException;
import dev.isochrone.backup.archive.Chain;
import dev.isochrone.backup.archive.SavedRows;
import dev.isochrone.backup.archive.SubjectCipher;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.encryption.WrappingKeyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the saved rows of a table from the files of its chain, as of the restore's moment. A
 * <b>chain</b> is a full copy of the table in a backup, followed by its later changes. A
 * <b>part</b> is one table that the restore has selected, with its chain. This class decrypts the
 * rows of subjects. Not thread-safe.
 *
 * <p>{@code read} gives the rows to write, without what is erased. The {@code forEach} methods show
 * each version, also erased ones, for the searches of {@link ErasurePlan}.
 */
final class PartReader {
  /**
   * The last versions that one file has of its rows.
   *
   * @param rows without documents for a deletion
   * @param erased the number of versions that were left out
   * @param isLast whether later files have nothing up to the moment
   */
  record Batch(Map<Key, List<Document>> rows, int erased, boolean isLast) {}

  /**
   * A version of a row in a table with homes. Its large values are replaced by nulls. A deletion
   * has no document, and the document of an erased subject has no fields.
   */
  record Version(
      Key key, HlcTimestamp time, Optional<Document> document, boolean isOfErasedSubject) {}

  private final HlcTimestamp moment;

  /**
   * Hides the later versions of rows that are restored to an earlier moment, because their home was
   * away.
   */
  private final OlderRows older;

  private final SavedSubjects subjects;
  private final SubjectCipher cipher;

  PartReader(HlcTimestamp moment, OlderRows older, SavedSubjects subjects, SubjectCipher cipher) {
    this.moment = moment;
    this.older = older;
    this.subjects = subjects;
    this.cipher = cipher;
  }

  /**
   * Reads one file of a part's chain. The caller goes through the files in their order, until a
   * batch is the last one. Versions after the moment, and those that {@code older} hides, are
   * skipped.
   *
   * <p>A version is left out as erased if its subject is erased, or if {@code erasedRows} covers
   * it. A chunk, a further row with a piece of a large value, is also left out if all versions of
   * its row are. While any version of the row stays, the chunk stays too, because that version may
   * use it. Erased deletions are not counted.
   */
  Batch read(Selection.Part part, String file, ErasedRows erasedRows)
      throws IOException, FormatException {
    SavedRows saved = part.backup().archive().readRows(file);
    TableSpec table = part.table().spec();
    // A multi-master table without history has no feed, so its chain is one scan of the present.
    // That scan stands for the moment as a whole, whatever the times of its rows.
    HlcTimestamp last = part.chain().isScanOf(table) ? HlcTimestamp.MAX : moment;
    Map<Key, List<Document>> rows = new LinkedHashMap<>();
    int erased = 0;
    for (SavedRows.Row row : saved.rows()) {
      if (row.time().isAfter(last)) {
        continue;
      }
      Key key = KeyTuple.decode(row.key());
      if (older.hides(table, key, row.time())) {
        continue;
      }
      Optional<Subject> subject = subjects.find(table, key, row);
      if (subject.filter(subjects::isErased).isPresent()
          || erasedRows.contains(key, row.time())
          || (Chunks.isChunk(table, key) && erasedRows.containsLast(Chunks.rowOf(table, key)))) {
        erased += row.payloads().isEmpty() ? 0 : 1;
      } else {
        rows.put(key, documents(table, row, subject));
      }
    }
    return new Batch(rows, erased, !last.isAfter(saved.upTo()));
  }

  /** The rows of erased subjects, each with whether it exists at the moment. */
  Map<Key, Boolean> rowsOfErasedSubjects(Selection.Part part) throws IOException, FormatException {
    Map<Key, Boolean> rows = new HashMap<>();
    if (subjects.hasErasedRows(part.table().spec())) {
      forEach(
          part,
          version -> {
            if (version.isOfErasedSubject()) {
              rows.put(version.key(), version.document().isPresent());
            }
          });
    }
    return rows;
  }

  /** Shows all versions up to the moment, also erased ones. */
  void forEach(Selection.Part part, Consumer<Version> action) throws IOException, FormatException {
    forEach(
        part,
        part.chain(),
        Range.closed(HlcTimestamp.MIN, moment),
        version -> {
          if (!older.hides(part.table().spec(), version.key(), version.time())) {
            action.accept(version);
          }
        });
  }

  /**
   * Shows the versions of a chain whose times are in this range, without chunks. A version of an
   * erased subject is not decrypted. The files are read until one says, by its {@code upTo}, that
   * later files have nothing in the range.
   */
  private void forEach(
      Selection.Part part, Chain chain, Range<HlcTimestamp> times, Consumer<Version> action)
      throws IOException, FormatException {
    TableSpec table = part.table().spec();
    for (String file : chain.fileNames()) {
      SavedRows saved = part.backup().archive().readRows(file);
      for (SavedRows.Row row : saved.rows()) {
        if (times.contains(row.time())) {
          Key key = KeyTuple.decode(row.key());
          Optional<Subject> subject = subjects.find(table, key, row);
          if (!Chunks.isChunk(table, key)) {
            boolean isErased = subject.filter(subjects::isErased).isPresent();
            List<Document> documents =
                isErased
                    ? Collections.nCopies(row.payloads().size(), Document.EMPTY)
                    : documents(table, row, subject);
            action.accept(
                new Version(
                    key,
                    row.time(),
                    documents.stream().findFirst().map(Chunks::withNulls),
                    isErased));
          }
        }
      }
      if (!times.upperEndpoint().isAfter(saved.upTo())) {
        return;
      }
    }
  }

  /**
   * Like {@link #forEach}, but goes on past the moment and through the table's later chains. Chains
   * overlap, so versions after the moment can be shown twice.
   */
  void forEachEver(Selection.Part part, Consumer<Version> action)
      throws IOException, FormatException {
    forEach(part, part.chain(), Range.closed(HlcTimestamp.MIN, HlcTimestamp.MAX), action);
    for (Chain later : part.table().chains()) {
      if (later.id() > part.chain().id() && later.hasBase()) {
        forEach(part, later, Range.openClosed(moment, HlcTimestamp.MAX), action);
      }
    }
  }

  private List<Document> documents(TableSpec table, SavedRows.Row row, Optional<Subject> subject)
      throws FormatException, BackupException {
    List<Document> documents = new ArrayList<>(row.payloads().size());
    try {
      for (Bytes payload : row.payloads()) {
        documents.add(
            DocumentCodec.fromVerifiedRecord(
                subject.isEmpty() ? payload : cipher.open(subject.get(), table, row, payload)));
      }
    } catch (WrappingKeyException e) {
      String name = subject.orElseThrow().name();
      throw new BackupException(
          "the rows of subject %s can't be read, because %s. If it was erased, add --erased-subject %s"
              .formatted(name, e.getMessage(), name));
    }
    return documents;
  }
}
