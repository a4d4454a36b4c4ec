package dev.isochrone.backup.restore;

import com.google.common.collect.Maps;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.write.ReferenceReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the <b>orphans</b> of one foreign key: the saved child rows that refer to erased parents.
 * That includes children which were deleted before the restore's <b>moment</b>, the time to which
 * it restores, because a restore writes their versions, too. Not thread-safe.
 *
 * <p>{@link #readParents} collects the referenced values of the erased parents, and then {@code
 * readChildren} finds the rows with these values. A {@code Selection.Part} is a part of the backup
 * with versions of a table's rows.
 */
final class Orphans {
  private static final long USUAL_PARENTS = 1_000_000;

  private final PartReader reader;
  private final Reference reference;
  private final ReferenceReader values;
  private final Selection.Part children;
  private final HlcTimestamp moment;

  /** The referenced values whose last parent is erased. Another parent may take a value over. */
  private final Set<List<Object>> gone = new HashSet<>();

  /** The keys of the orphans, each with whether the row exists at the moment. */
  private final Map<Key, Boolean> found = new HashMap<>();

  Orphans(PartReader reader, Reference reference, Selection.Part children, HlcTimestamp moment) {
    this.reader = reader;
    this.reference = reference;
    this.values = new ReferenceReader(reference);
    this.children = children;
    this.moment = moment;
  }

  /**
   * Counts the parents that the backup lacks as erased, because an erasure can remove a row from
   * the history before the backup has read it. It adds to {@code gone} each value that a child
   * refers to and no saved parent has.
   *
   * <p>Call it before {@link #readParents}. This method compares values by their texts, so it can
   * miss a saved parent whose equal value has another text. {@code readParents} compares exactly,
   * and removes such a value from {@code gone} again.
   */
  void findUnsavedParents(List<Selection.Part> parents) throws IOException, FormatException {
    SeenValues saved = new SeenValues(USUAL_PARENTS);
    for (Selection.Part part : parents) {
      reader.forEach(
          part, version -> ofParent(version).map(Object::toString).ifPresent(saved::add));
    }
    reader.forEach(
        children,
        version ->
            ofChild(version).filter(each -> !saved.contains(each.toString())).ifPresent(gone::add));
  }

  /**
   * Goes through the saved versions of the parents. An erased version adds its referenced value to
   * {@code gone}, and any other version removes its value. So the last version with a value
   * decides.
   */
  void readParents(Selection.Part parents, ErasedRows erased) throws IOException, FormatException {
    reader.forEach(
        parents,
        version ->
            ofParent(version)
                .ifPresent(
                    erased.contains(version.key(), version.time()) ? gone::add : gone::remove));
  }

  /**
   * Goes through the saved versions of the children up to the moment. The last version of each row
   * decides:
   *
   * <ul>
   *   <li>After a deletion, a row that was an orphan stays one, but no longer exists at the moment.
   *   <li>A version that refers to an erased parent makes the row an orphan, unless that version is
   *       erased itself, and so is left out of the restore anyway.
   *   <li>After any other version, the row is no orphan.
   * </ul>
   *
   * @param erased the erased rows of the child table
   */
  void readChildren(ErasedRows erased) throws IOException, FormatException {
    if (gone.isEmpty()) {
      return;
    }
    reader.forEach(
        children,
        version -> {
          if (version.document().isEmpty()) {
            found.replace(version.key(), false);
          } else if (isOrphan(version) && !erased.contains(version.key(), version.time())) {
            found.put(version.key(), true);
          } else {
            found.remove(version.key());
          }
        });
  }

  /**
   * Forgets the living orphans that got another parent after the moment. The parent's erasure has
   * not taken these rows, so the restore must keep them.
   *
   * <p>Such a row has a version after the moment that is no deletion, and does not refer to an
   * erased parent. A version of an erased subject proves nothing, because its fields can't be read.
   * A new parent can also give the row another home, which is part of its key. So the key is
   * removed with each of the table's homes.
   */
  void removeAdopted() throws IOException, FormatException {
    if (living().isEmpty()) {
      return;
    }
    Table child = reference.child();
    reader.forEachEver(
        children,
        version -> {
          if (version.time().isAfter(moment)
              && version.document().isPresent()
              && !version.isOfErasedSubject()
              && !isOrphan(version)) {
            found.remove(version.key(), true);
            child
                .homes()
                .forEach(home -> found.remove(HomeKeys.withHome(version.key(), home), true));
          }
        });
  }

  private boolean isOrphan(PartReader.Version version) {
    return ofChild(version).filter(gone::contains).isPresent();
  }

  private Optional<List<Object>> ofParent(PartReader.Version version) {
    return version
        .document()
        .map(row -> values.ofParent(reference.parent().codec().decode(version.key(), row)))
        .filter(each -> !each.isEmpty());
  }

  private Optional<List<Object>> ofChild(PartReader.Version version) {
    return version
        .document()
        .map(row -> values.ofChild(reference.child().codec().decode(version.key(), row)))
        .filter(each -> !each.isEmpty());
  }

  Set<Key> keys() {
    return found.keySet();
  }

  /** The orphans that exist at the moment. */
  Set<Key> living() {
    return Maps.filterValues(found, exists -> exists).keySet();
  }
}
