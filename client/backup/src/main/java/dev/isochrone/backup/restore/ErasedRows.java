package dev.isochrone.backup.restore;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.EntryCodec;
import dev.isochrone.sql.store.StoreTransaction;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The versions of one table's rows that a restore leaves out because of erasures.
 *
 * <p>Usually a row's key tells whether it is erased, and the tests in {@code byKey} decide. The
 * entries of an index, and rows that got another key in a later rewrite, must be searched for in an
 * extra pass over their files. The {@code add} methods do so, and note their results in {@code
 * found}. Not thread-safe.
 */
final class ErasedRows {
  /** The moment to which the backup is restored. */
  private final HlcTimestamp moment;

  /** One test for each erasure: whether it covers the version with this key and time. */
  private final List<BiPredicate<Key, HlcTimestamp>> byKey;

  /**
   * The rows that a search has found, each with the time up to which all its versions are left out.
   * MAX means all versions. Leaving out only the erased version would bring back the one that it
   * has replaced.
   */
  private final Map<Key, HlcTimestamp> found = new HashMap<>();

  /** Whether all rows of the table are left out. */
  private boolean hasAll;

  ErasedRows(HlcTimestamp moment, List<BiPredicate<Key, HlcTimestamp>> byKey) {
    this.moment = moment;
    this.byKey = byKey;
  }

  boolean contains(Key key, HlcTimestamp time) {
    if (isEmpty()) {
      return false;
    }
    HlcTimestamp upTo = found.get(key);
    return hasAll
        || (upTo != null && !time.isAfter(upTo))
        || byKey.stream().anyMatch(prefixes -> prefixes.test(key, time));
  }

  /**
   * Whether a search has found that all versions of a row are left out. Only then may the chunks of
   * the row's large values be left out too, because a version that stays may use older chunks.
   */
  boolean containsLast(Key key) {
    return HlcTimestamp.MAX.equals(found.get(key));
  }

  boolean isEmpty() {
    return !hasAll && found.isEmpty() && byKey.isEmpty();
  }

  /** Leaves out all versions of some rows. Returns whether any of them is new here. */
  boolean addRows(Collection<Key> keys) {
    boolean hasNew = !keys.stream().allMatch(this::containsLast);
    keys.forEach(key -> found.put(key, HlcTimestamp.MAX));
    return hasNew;
  }

  /** Leaves out all rows of the table. */
  void addAll() {
    hasAll = true;
  }

  /**
   * Leaves out the entries of an index that point to certain rows.
   *
   * @param rows tests the key of the row to which an entry points, and the entry's time
   */
  void addEntries(PartReader reader, Selection.Part index, BiPredicate<Key, HlcTimestamp> rows)
      throws IOException, FormatException {
    reader.forEach(
        index,
        version ->
            add(
                version,
                version
                    .document()
                    .map(entry -> EntryCodec.rowOf(new StoreTransaction.Row(version.key(), entry)))
                    .filter(row -> rows.test(row, version.time()))
                    .isPresent()));
  }

  /**
   * Finds the rows that were erased under a key that a later rewrite gave them. For example, the
   * table was keyed by {@code id} at the restore's moment, then by {@code email}, and the erasure
   * names an email address.
   *
   * <p>It follows each row to its deletion or to the rewrite, because the columns of the later key
   * may have been filled or changed after the moment. A later version with a known later key
   * decides whether the row is left out.
   *
   * @return false if the later key of any row is unknown
   */
  boolean addByLaterKey(
      PartReader reader, Selection.Part part, LaterKey laterKey, ErasedPrefixes prefixes)
      throws IOException, FormatException {
    // This pass notes its results in own first, because a later version can take them back. The set
    // unknown has the rows whose later key is not known so far, and ended has those that were
    // deleted after the moment.
    ErasedRows own = new ErasedRows(moment, List.of());
    Set<Key> unknown = new HashSet<>();
    Set<Key> ended = new HashSet<>();
    reader.forEachEver(
        part,
        version -> {
          Key key = version.key();
          Optional<Key> later = version.document().flatMap(row -> laterKey.of(key, row));
          boolean isErased = later.filter(it -> prefixes.contains(it, version.time())).isPresent();
          boolean isLater = version.time().isAfter(moment);
          // The row's last version up to the moment is the one that is restored. If it has no later
          // key, the row is unknown until a further version has one, deletes the row, or is of an
          // erased subject.
          if (later.isPresent() || version.document().isEmpty() || version.isOfErasedSubject()) {
            unknown.remove(key);
          } else if (!isLater) {
            unknown.add(key);
          }
          // A version up to the moment is hidden or not by its own later key. A version after the
          // moment is never restored, but tells which key the row got: if that key is erased, all
          // versions are left out, and if it is not, an earlier verdict to leave out all of them is
          // taken back.
          if (!isLater) {
            own.add(version, isErased);
          } else if (version.document().isEmpty()) {
            ended.add(key); // Further versions belong to another row.
          } else if (isErased && !ended.contains(key)) {
            own.found.put(key, HlcTimestamp.MAX);
          } else if (later.isPresent() && !ended.contains(key)) {
            own.found.remove(key, HlcTimestamp.MAX);
          }
        });
    own.found.forEach((key, upTo) -> found.merge(key, upTo, HlcTimestamp::max));
    return unknown.isEmpty();
  }

  /**
   * Notes the next version of a row. An erased version hides the whole row, until a version follows
   * that is not erased. Then only the earlier versions stay hidden. If that next version is a
   * deletion, it is hidden too, because its key may have erased values.
   */
  private void add(PartReader.Version version, boolean isErased) {
    if (isErased) {
      found.put(version.key(), HlcTimestamp.MAX);
    } else {
      // The last hidden time: that of a deletion, or else the time just before this version.
      long upTo = version.time().packed() - (version.document().isEmpty() ? 0 : 1);
      found.replace(version.key(), HlcTimestamp.MAX, new HlcTimestamp(upTo));
    }
  }
}
