package dev.isochrone.conflict.merge;

import dev.isochrone.model.Stamp;
import dev.isochrone.model.document.Value;
import java.util.Comparator;

/**
 * The smallest part of a row with the policy {@code merge}: a plain field's value, a member of a
 * set, or one region's part of a counter, maximum or minimum.
 *
 * @param stamp that of the write that created it
 */
record Element(Field field, Stamp stamp, Value value) implements Comparable<Element> {
  private static final Comparator<Element> ORDER =
      Comparator.comparing(Element::field, Field.ORDER)
          .thenComparing(Element::stamp)
          .thenComparing(Element::value, ValueOrder::compare);

  @Override
  public int compareTo(Element other) {
    return ORDER.compare(this, other);
  }

  /**
   * Whether this element is a <b>fallback</b> of the other's plain field: a copy of that field's
   * value, which counts only while the field has no element. A plain field is one whose last write
   * wins.
   */
  boolean isFallbackOf(Element other) {
    return field.isFallback() && other.field.isPlain() && field.name().equals(other.field.name());
  }
}
