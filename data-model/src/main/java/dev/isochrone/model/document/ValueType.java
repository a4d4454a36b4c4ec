package dev.isochrone.model.document;

import java.util.List;
import java.util.Optional;

/**
 * The types of document values. Each has the tag that marks it in an encoded document. Tags 16 to
 * 20 are reserved for mergeable types.
 */
public enum ValueType {
  NULL(1),
  BOOL(2),
  INT64(3),
  DOUBLE(4),
  DECIMAL(5),
  STRING(6),
  BYTES(7),
  UUID(8),
  TIMESTAMP(9),
  LIST(10),
  MAP(11),
  DATE(12);

  private static final List<ValueType> BY_TAG = List.of(values());

  private final int tag;

  ValueType(int tag) {
    this.tag = tag;
  }

  /** The tag that precedes a value of this type; 1 to 12, in the order of declaration. */
  public int tag() {
    return tag;
  }

  /** Finds the type with this tag; empty if a newer release added the tag. */
  public static Optional<ValueType> tagged(int tag) {
    return tag < 1 || tag > BY_TAG.size() ? Optional.empty() : Optional.of(BY_TAG.get(tag - 1));
  }
}
