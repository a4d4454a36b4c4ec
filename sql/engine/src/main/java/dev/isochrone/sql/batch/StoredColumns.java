package dev.isochrone.sql.batch;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.FieldFinder;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.schema.ColumnReader;
import dev.isochrone.sql.schema.RowBytes;
import java.lang.invoke.VarHandle;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes one column at a time from a batch of stored rows. A value is <b>small</b> if a {@code
 * long} and a scale stand for it, and then needs no object. This class reads small values directly
 * from the bytes of the stored documents, so it must follow their encoding. All other values go
 * through the {@code ColumnReader}.
 */
final class StoredColumns {
  private static final VarHandle U32 = ByteReader.bigEndian(int[].class);
  private static final VarHandle U64 = ByteReader.bigEndian(long[].class);

  private final List<RowBytes> rows;

  /**
   * Names the reader's columns, in the same order. A slot is a plan's place for one value of a row.
   */
  private final List<ValueSlot> slots;

  private final ColumnReader reader;

  /** Where the fields begin in the bytes of each row; null until the first column is decoded. */
  private int @Nullable [] offsets;

  StoredColumns(List<RowBytes> rows, List<ValueSlot> slots, ColumnReader reader) {
    this.rows = rows;
    this.slots = slots;
    this.reader = reader;
  }

  int size() {
    return rows.size();
  }

  List<ValueSlot> slots() {
    return slots;
  }

  /**
   * Decodes a column for the rows that the batch still selects. Sets no value if the slot is not
   * one of the reader's columns.
   */
  Vector decode(ValueSlot slot, Batch batch) {
    Vector values = batch.newVector(slot.type());
    int column = slots.indexOf(slot);
    try {
      offsets = offsets == null ? reader.locate(rows) : offsets;
      for (int i = 0; column >= 0 && i < batch.count(); i++) {
        int row = batch.row(i);
        int offset = reader.offset(offsets, row, column);
        if (offset != FieldFinder.ABSENT) {
          readIfSmall(rows.get(row).array(), offset, values, row);
        }
        if (!values.isSmall(row)) {
          values.set(row, reader.read(rows.get(row), column, offset));
        }
      }
      return values;
    } catch (FormatException e) {
      throw ColumnReader.damaged();
    }
  }

  /**
   * Sets a row's value if it is small. A stored value has a tag byte, its length, and its content.
   * The content of a decimal is a scale of 4 bytes, followed by the signed, big-endian unscaled
   * value.
   */
  private static void readIfSmall(byte[] array, int offset, Vector values, int row) {
    int tag = array[offset];
    int length = array[offset + 1];
    int content = offset + 2;
    Vector.Kind kind = values.kind();
    if ((kind == Vector.Kind.INTEGER && tag == ValueType.INT64.tag())
        || (kind == Vector.Kind.TIMESTAMP && tag == ValueType.TIMESTAMP.tag())) {
      values.setSmall(row, (long) U64.get(array, content), 0);
    } else if (kind == Vector.Kind.DATE && tag == ValueType.DATE.tag()) {
      values.setSmall(row, (int) U32.get(array, content), 0);
    } else if (kind == Vector.Kind.DECIMAL
        && tag == ValueType.DECIMAL.tag()
        && length <= Integer.BYTES + Long.BYTES) {
      int scale = (int) U32.get(array, content);
      long unscaled = array[content + Integer.BYTES];
      for (int i = Integer.BYTES + 1; i < length; i++) {
        unscaled = unscaled << Byte.SIZE | Byte.toUnsignedInt(array[content + i]);
      }
      if (Vector.isSmallScale(scale)) {
        values.setSmall(row, unscaled, scale);
      }
    }
  }
}
