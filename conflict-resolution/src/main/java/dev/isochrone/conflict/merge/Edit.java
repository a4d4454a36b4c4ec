package dev.isochrone.conflict.merge;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.MergeType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A put or patch of a multi-master row with the policy {@code merge}, as the log has it. {@link
 * Edits} creates it, and apply turns it into the row's next {@link Elements}. Immutable.
 *
 * <p>Such a row is a set of <b>elements</b>, each a value with its field and the stamp of its
 * write. A field that is a set has elements for its members. A counter, maximum or minimum is
 * <b>running</b>: it has one element for each region. Any other field is <b>plain</b>, and shows
 * its element with the greatest stamp.
 *
 * <p>An edit is a list of changes, each of which can clear a field, remove values from it, and add
 * values. An assignment clears the field and adds the new value. Adding 2 to a counter only adds a
 * value.
 *
 * <p>In a table of SQL, each write also repeats the row's plain fields as <b>fallbacks</b>, which
 * show only if their field has no other element. Without them, an update that is concurrent with a
 * deletion would leave a row with only the updated columns.
 */
public final class Edit {
  /** Each write stores and sends the whole row, so sets must stay small. */
  public static final int MEMBERS_MAX = 1_000;

  private static final int FORMAT = 0x83;
  private static final int CHANGE_BYTES_MIN = 6;

  private static final int REPLACES_ROW = 1;
  private static final int HAS_FALLBACKS = 2;

  private final boolean replacesRow;
  private final boolean hasFallbacks;
  private final List<Change> changes;

  /**
   * A change of one field: it clears the field if {@code clears} is set, or else takes out the
   * {@code removed} values, and then adds the {@code added} values.
   */
  record Change(Field field, boolean clears, List<Value> removed, List<Value> added) {
    Change {
      removed = List.copyOf(removed);
      added = List.copyOf(added);
    }
  }

  /**
   * Creates an edit.
   *
   * @param replacesRow whether it first clears all fields but counters
   * @param hasFallbacks whether it gives the row fallbacks. Later edits keep them
   */
  Edit(boolean replacesRow, boolean hasFallbacks, List<Change> changes) {
    this.hasFallbacks = hasFallbacks;
    this.replacesRow = replacesRow;
    this.changes = List.copyOf(changes);
  }

  /**
   * The edit that writes the values of a conflict record again. They must not have a counter. A
   * plain field, which has no {@code type()}, is assigned its newest lost value, and other fields
   * get all their values added.
   */
  public static Edit repeating(Elements lost) {
    List<Change> changes = new ArrayList<>();
    lost.byField()
        .forEach((field, elements) ->
            changes.add(
                new Change(
                    field,
                    field.type().isEmpty(),
                    List.of(),
                    field.type().isEmpty()
                        ? List.of(elements.get(elements.size() - 1).value())
                        : elements.stream().map(Element::value).toList())));
    changes.sort(Comparator.comparing(Change::field, Field.ORDER));
    return new Edit(/* replacesRow= */ false, /* hasFallbacks= */ false, changes);
  }

  /**
   * The row after this edit; refused with {@code TOO_LARGE} if it adds to a full set.
   *
   * @param wasRead whether the writer knows the write with a stamp. Only such elements are cleared
   */
  public Outcome<Elements> applyTo(Elements row, Stamp stamp, Predicate<Stamp> wasRead) {
    Map<Field, List<Element>> fields = row.byField();
    if (replacesRow) {
      fields.forEach((field, elements) ->
          elements.removeIf(
              element -> !field.is(MergeType.COUNTER) && wasRead.test(element.stamp())));
    }
    for (Change change : changes) {
      List<Element> elements = fields.computeIfAbsent(change.field(), field -> new ArrayList<>());
      Set<Value> removed = new HashSet<>(change.removed());
      elements.removeIf(element ->
          change.clears() ? wasRead.test(element.stamp()) : removed.contains(element.value()));
      // A fallback that is left after the removal was written by a write that this writer has not
      // read. The writer's own fallback could then be outdated, and is left out.
      if (change.field().isFallback() && !elements.isEmpty()) {
        continue; // The row has a later value than the writer has read.
      }
      if (change.field().isRunning()) {
        addRunning(elements, change, stamp);
      } else if (!addEach(elements, change, stamp)) {
        return Outcome.refused(
            Refusal.of(
                RefusalCode.TOO_LARGE,
                change.field().name()
                    + ": a set has at most "
                    + MEMBERS_MAX
                    + " members; remove some, or give each member a row"));
      }
    }
    if (hasFallbacks || fields.keySet().stream().anyMatch(Field::isFallback)) {
      renewFallbacks(fields, stamp);
    }
    return Outcome.done(new Elements(fields.values().stream().flatMap(List::stream).toList()));
  }

  /**
   * Repeats the value of each plain field as a fallback under this write's stamp. A concurrent
   * deletion has not seen that stamp, so the row that survives it still satisfies {@code NOT NULL}.
   *
   * <p>A field without elements of its own repeats its former fallback. Whichever of the two the
   * loop meets first, the field's own value wins.
   */
  private static void renewFallbacks(Map<Field, List<Element>> fields, Stamp stamp) {
    Map<Field, List<Element>> renewed = new HashMap<>();
    fields.forEach((field, elements) -> {
      Field fallback = field.fallback();
      if (!elements.isEmpty()
          && (field.isPlain() || (field.isFallback() && !renewed.containsKey(fallback)))) {
        Value newest = elements.get(elements.size() - 1).value();
        renewed.put(fallback, List.of(new Element(fallback, stamp, newest)));
      }
    });
    fields.putAll(renewed);
  }

  /**
   * Combines the added values with this region's element of a counter, maximum or minimum. Only a
   * region itself changes its element, so no addition counts twice.
   */
  private static void addRunning(List<Element> elements, Change change, Stamp stamp) {
    Field field = change.field();
    if (!change.added().isEmpty()) {
      Predicate<Element> isOwn = element -> element.stamp().origin().equals(stamp.origin());
      Value running =
          Stream.concat(
                  elements.stream().filter(isOwn).map(Element::value), change.added().stream())
              .reduce(field::combine)
              .orElseThrow();
      elements.removeIf(isOwn);
      elements.add(new Element(field, stamp, running));
    }
  }

  /**
   * Adds an element for each value. A set's member that is there already gets the new stamp, and so
   * survives a concurrent removal.
   *
   * <p>Returns false if a new member takes the set past its limit. A set that concurrent additions
   * have taken past the limit still accepts its present members.
   */
  private static boolean addEach(List<Element> elements, Change change, Stamp stamp) {
    Set<Value> members = new HashSet<>();
    elements.forEach(element -> members.add(element.value()));
    Set<Value> added = new HashSet<>(change.added());
    elements.removeIf(element -> added.contains(element.value()));
    added.forEach(value -> elements.add(new Element(change.field(), stamp, value)));
    // `addAll` is true only if a member is new.
    return !members.addAll(added) || members.size() <= MEMBERS_MAX;
  }

  public Bytes encode() {
    int flags = (replacesRow ? REPLACES_ROW : 0) | (hasFallbacks ? HAS_FALLBACKS : 0);
    ByteWriter out = new ByteWriter().u8(FORMAT).u8(flags).varint(changes.size());
    for (Change change : changes) {
      change.field().writeTo(out).u8(change.clears() ? 1 : 0);
      for (List<Value> values : List.of(change.removed(), change.added())) {
        out.varint(values.size());
        values.forEach(value -> Field.write(out, value));
      }
    }
    return out.toBytes();
  }

  public static Edit decode(Bytes bytes) throws FormatException {
    ByteReader in = new ByteReader(bytes);
    in.checkFormat(FORMAT, "edit");
    int flags = in.u8();
    Edit edit =
        new Edit(
            (flags & REPLACES_ROW) != 0,
            (flags & HAS_FALLBACKS) != 0,
            in.list(CHANGE_BYTES_MIN, Edit::change));
    in.checkEnd("edit");
    return edit;
  }

  private static Change change(ByteReader in) throws FormatException {
    return new Change(
        Field.read(in),
        in.u8() != 0,
        in.list(2, DocumentCodec::decodeValue),
        in.list(2, DocumentCodec::decodeValue));
  }
}
