package dev.isochrone.conflict.merge;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.row.CausalContext;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.model.row.SiblingSet;
import dev.isochrone.model.table.MergeType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The content of a multi-master row with the policy {@code merge}, as a set of elements. Immutable.
 *
 * <p>An element is a value with its field and the stamp of its write. A field that is a set has an
 * element for each addition of a member. A counter, maximum or minimum has one for each region: if
 * eu-west has added 1 and us-east 2, the counter has two elements and reads as 3. Any other field
 * is <b>plain</b>, and shows its element with the greatest stamp.
 *
 * <p>In a table of SQL, each write also repeats the row's plain fields as <b>fallbacks</b>, which
 * show only if their field has no other element. Without them, an update that is concurrent with a
 * deletion would leave a row with only the updated columns.
 *
 * <p>Each version has all elements that its region had. An element survives among concurrent
 * versions unless one of them has seen it and lacks it. This is the observed-remove set without
 * tombstones of Bieniusa et al., "An optimized conflict-free replicated set" (2012). The result
 * depends only on the set of versions, so regions converge.
 */
public final class Elements {
  public static final Elements NONE = new Elements(List.of());

  private static final int FORMAT = 0x82;
  private static final int ELEMENT_BYTES_MIN = 5;

  private final NavigableSet<Element> all;

  Elements(Collection<Element> all) {
    this.all = Collections.unmodifiableNavigableSet(new TreeSet<>(all));
  }

  /** The elements that survive in a row. */
  public static Elements of(SiblingSet row) throws FormatException {
    if (row.isSingle()) {
      return of(row.newest());
    }
    List<RowVersion> versions = List.copyOf(row.versions().values());
    List<Elements> contents = new ArrayList<>();
    NavigableSet<Element> surviving = new TreeSet<>();
    for (RowVersion version : versions) {
      contents.add(of(version));
    }
    contents.forEach(content -> surviving.addAll(content.all));
    for (int i = 0; i < versions.size(); i++) {
      CausalContext seen = versions.get(i).context();
      Set<Element> kept = contents.get(i).all;
      surviving.removeIf(element -> seen.covers(element.stamp()) && !kept.contains(element));
    }
    return new Elements(withoutEarlierTotals(surviving));
  }

  /**
   * Keeps only the newest element of each region in each counter. Such an element is the total of
   * all that its region has added. A region that has returned on older disks can have two, which
   * continue from a common start. Their sum would count that start twice. The elements of a field
   * are sorted by stamp, so a descending walk meets the newest first.
   */
  private static List<Element> withoutEarlierTotals(NavigableSet<Element> elements) {
    Set<Map.Entry<Field, Origin>> totals = new HashSet<>();
    List<Element> kept = new ArrayList<>();
    for (Element element : elements.descendingSet()) {
      if (!element.field().is(MergeType.COUNTER)
          || totals.add(Map.entry(element.field(), element.stamp().origin()))) {
        kept.add(element);
      }
    }
    return kept;
  }

  /** The elements of one version; none if it is a deletion. */
  public static Elements of(RowVersion version) throws FormatException {
    if (version.tombstone()) {
      return NONE;
    }
    ByteReader in = new ByteReader(version.payload());
    in.checkFormat(FORMAT, "mergeable row");
    List<Element> read = new ArrayList<>();
    Element previous = null;
    for (int left = in.count(ELEMENT_BYTES_MIN); left > 0; left--) {
      Element next = new Element(Field.read(in), in.stamp(), DocumentCodec.decodeValue(in));
      // A fallback that follows its field's element is stored without the value; see encode.
      read.add(
          (previous != null && next.isFallbackOf(previous))
              ? new Element(next.field(), next.stamp(), previous.value())
              : next);
      previous = next;
    }
    in.checkEnd("mergeable row");
    return new Elements(read);
  }

  /** Whether the row has elements instead of documents. A deleted row has neither. */
  public static boolean isIn(SiblingSet row) {
    return row.versions().values().stream()
        .map(RowVersion::payload)
        .anyMatch(payload -> !payload.isEmpty() && payload.at(0) == FORMAT);
  }

  /** What readers get of a row; empty if it is deleted. */
  public static Optional<Document> document(SiblingSet row) throws FormatException {
    return row.isTombstone() ? Optional.empty() : Optional.of(of(row).toDocument());
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(64 + 48 * all.size()).u8(FORMAT).varint(all.size());
    Element previous = null;
    for (Element element : all) {
      // Within one version, a fallback has the value of its field, which is stored only once.
      boolean isRepeated = previous != null && element.isFallbackOf(previous);
      Field.write(
          element.field().writeTo(out).stamp(element.stamp()),
          isRepeated ? Value.Null.NULL : element.value());
      previous = element;
    }
    return out.toBytes();
  }

  /** What readers get. A fallback shows only if its field has no other element. */
  public Document toDocument() {
    SortedMap<String, Value> fields = new TreeMap<>();
    byField()
        .forEach((field, elements) ->
            fields.merge(
                field.name(),
                field.show(elements.stream().map(Element::value).toList()),
                (other, own) -> field.isFallback() ? other : own));
    return new Document(fields);
  }

  /**
   * The values of one write that lost.
   *
   * @param winner the least stamp that beat one of them
   */
  public record Loss(Stamp loser, Stamp winner, Elements values) {}

  /**
   * The values of plain fields that are hidden here by a later concurrent write, but were not
   * hidden in the earlier state {@code before}. They are grouped by the write that has lost them.
   *
   * <p>A hidden value stays in the row until its field is written again, so that its own region
   * learns of the loss.
   */
  public List<Loss> lostSince(Supplier<Elements> before) {
    SortedMap<Element, Stamp> hidden = hidden();
    if (!hidden.isEmpty()) {
      hidden.keySet().removeAll(before.get().hidden().keySet());
    }
    SortedMap<Stamp, Loss> losses = new TreeMap<>();
    hidden.forEach((element, winner) ->
        losses.merge(
            element.stamp(),
            new Loss(element.stamp(), winner, new Elements(List.of(element))),
            (a, b) ->
                new Loss(
                    a.loser(),
                    Collections.min(List.of(a.winner(), b.winner())),
                    a.values().union(b.values()))));
    return List.copyOf(losses.values());
  }

  /**
   * The stamp that hides each hidden value. A value that equals the visible one is not lost.
   * Elements are sorted by field and then by stamp, so a descending walk meets each field's visible
   * element first.
   */
  private SortedMap<Element, Stamp> hidden() {
    SortedMap<Element, Stamp> hidden = new TreeMap<>();
    Element visible = null;
    for (Element element : all.descendingSet()) {
      if (visible == null || !visible.field().equals(element.field())) {
        visible = element;
      } else if (element.field().isPlain() && !element.value().equals(visible.value())) {
        hidden.put(element, visible.stamp());
      }
    }
    return hidden;
  }

  public Elements union(Elements other) {
    Set<Element> both = new TreeSet<>(all);
    both.addAll(other.all);
    return new Elements(both);
  }

  public boolean containsAll(Elements other) {
    return all.containsAll(other.all);
  }

  public boolean hasCounter() {
    return all.stream().anyMatch(element -> element.field().is(MergeType.COUNTER));
  }

  /** The elements of each field, the oldest first. */
  Map<Field, List<Element>> byField() {
    Map<Field, List<Element>> fields = new HashMap<>();
    all.forEach(element ->
        fields.computeIfAbsent(element.field(), field -> new ArrayList<>()).add(element));
    return fields;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Elements elements && all.equals(elements.all);
  }

  @Override
  public int hashCode() {
    return all.hashCode();
  }

  /** Returns only the number of elements, because they are user data. */
  @Override
  public String toString() {
    return all.size() + " elements";
  }
}
