package dev.isochrone.conflict.merge;

import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;

/** Orders the members of sets, and the candidates of maxima and minima: by type, then by value. */
final class ValueOrder {
  private ValueOrder() {}

  /** Zero only for equal values. */
  static int compare(Value left, Value right) {
    if (left.tag() != right.tag()) {
      return Integer.compare(left.tag(), right.tag());
    } else if (left instanceof Value.Text a && right instanceof Value.Text b) {
      return Document.NAME_ORDER.compare(a.value(), b.value());
    } else if (left instanceof Value.Int64 a && right instanceof Value.Int64 b) {
      return Long.compare(a.value(), b.value());
    } else if (left instanceof Value.Float64 a && right instanceof Value.Float64 b) {
      return Double.compare(a.value(), b.value());
    } else if (left instanceof Value.Timestamp a && right instanceof Value.Timestamp b) {
      return Long.compare(a.micros(), b.micros());
    } else if (left instanceof Value.Date a && right instanceof Value.Date b) {
      return Integer.compare(a.epochDay(), b.epochDay());
    } else if (left instanceof Value.Decimal a
        && right instanceof Value.Decimal b
        && a.value().compareTo(b.value()) != 0) {
      return a.value().compareTo(b.value());
    }
    return Field.write(new ByteWriter(), left)
        .toBytes()
        .compareTo(Field.write(new ByteWriter(), right).toBytes());
  }
}
