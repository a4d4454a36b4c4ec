package dev.isochrone.conflict.merge;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.table.MergeType;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The name of a field in a multi-master row with the policy {@code merge}, and how concurrent
 * writes of that field combine. Rows and writes carry both, so apply needs no schema. Such a row is
 * a set of <b>elements</b>, each a value with its field and the stamp of its write.
 *
 * @param type counter, set, maximum or minimum; empty for a <b>plain</b> field, whose last write
 *     wins
 * @param isFallback whether this is the fallback of the plain field with this name: a copy of its
 *     value that counts only while that field has no element. In a table of SQL, each write repeats
 *     the plain fields as fallbacks. Otherwise an update that is concurrent with a deletion would
 *     leave a row with only the updated columns; see {@link Edit}
 */
record Field(String name, Optional<MergeType> type, boolean isFallback) {
  private static final int FALLBACK = 0x80;

  static final Comparator<Field> ORDER =
      Comparator.comparing(Field::name, Document.NAME_ORDER).thenComparingInt(Field::number);

  Field(String name, Optional<MergeType> type) {
    this(name, type, /* isFallback= */ false);
  }

  Field fallback() {
    return new Field(name, Optional.empty(), /* isFallback= */ true);
  }

  /** Whether the last write wins, and the others are lost. */
  boolean isPlain() {
    return type.isEmpty() && !isFallback;
  }

  boolean is(MergeType other) {
    return type.orElse(null) == other;
  }

  /** Whether each region keeps one running value: a total, a maximum or a minimum. */
  boolean isRunning() {
    return type.isPresent() && !is(MergeType.SET);
  }

  /** Combines two running values. Totals are decimals, so they can't overflow. */
  Value combine(Value left, Value right) {
    if (is(MergeType.COUNTER)) {
      return new Value.Decimal(((Value.Decimal) left).value().add(((Value.Decimal) right).value()));
    }
    return (ValueOrder.compare(left, right) >= 0) == is(MergeType.MAX) ? left : right;
  }

  /**
   * What readers get.
   *
   * @param values those of the field's elements, the oldest first; at least one
   */
  Value show(List<Value> values) {
    if (type.isEmpty()) {
      return values.get(values.size() - 1);
    } else if (is(MergeType.SET)) {
      return new Value.Listing(values.stream().distinct().sorted(ValueOrder::compare).toList());
    }
    Value all = values.stream().reduce(this::combine).orElseThrow();
    if (!is(MergeType.COUNTER)) {
      return all;
    }
    BigDecimal sum = ((Value.Decimal) all).value();
    return sum.toBigInteger().bitLength() < Long.SIZE ? new Value.Int64(sum.longValueExact()) : all;
  }

  private int number() {
    return type.map(MergeType::number).orElse(isFallback ? FALLBACK : 0);
  }

  ByteWriter writeTo(ByteWriter out) {
    return out.string(name).u8(number());
  }

  static Field read(ByteReader in) throws FormatException {
    String name = in.string();
    int number = in.u8();
    Optional<MergeType> type = MergeType.numbered(number);
    if (number != 0 && number != FALLBACK && type.isEmpty()) {
      throw new FormatException(FormatException.Problem.NEWER_FORMAT, "merge type " + number);
    }
    return new Field(name, type, number == FALLBACK);
  }

  /** Encodes a value that came in a valid document. */
  static ByteWriter write(ByteWriter out, Value value) {
    try {
      DocumentCodec.encode(out, value);
      return out;
    } catch (FormatException e) {
      throw new IllegalArgumentException("the value fits no document", e);
    }
  }
}
