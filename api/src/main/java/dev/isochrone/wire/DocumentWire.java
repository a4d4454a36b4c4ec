package dev.isochrone.wire;

import com.google.protobuf.ByteString;
import dev.isochrone.api.v1.FieldValue;
import dev.isochrone.api.v1.FieldValues;
import dev.isochrone.api.v1.Fields;
import dev.isochrone.api.v1.UnknownValue;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.document.Value;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableAttributes;
import java.math.BigDecimal;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts documents to and from protobuf. The client and the servers send them <b>packed</b>, as
 * the bytes of {@link DocumentCodec}; other gRPC tools may send typed fields. Every document that
 * is read can be encoded by {@link DocumentCodec} within its limits.
 */
public final class DocumentWire {
  /** More than the longest decimal that fits into a document, with all zeros written out. */
  private static final int DECIMAL_CHARS_MAX = 6_400;

  /**
   * The limit of a document in an answer. A row of SQL is shown with the names of its columns and
   * the values of missing fields, which add at most the size of its table's definition.
   */
  private static final int SHOWN_BYTES_MAX =
      DocumentCodec.BYTES_MAX + TableAttributes.DEFINITION_BYTES_MAX;

  private DocumentWire() {}

  /**
   * Converts a document to its packed form. Refuses with {@code TOO_LARGE} or {@code
   * INVALID_DOCUMENT} if that is impossible.
   */
  public static Outcome<dev.isochrone.api.v1.Document> toPacked(Document document) {
    return toPacked(document, DocumentCodec.BYTES_MAX);
  }

  private static Outcome<dev.isochrone.api.v1.Document> toPacked(Document document, int bytesMax) {
    try {
      Bytes bytes = DocumentCodec.encode(document);
      return bytes.length() > bytesMax
          ? Outcome.refused(tooLarge(FieldPath.of("document"), bytes.length()).refusal())
          : Outcome.done(
              dev.isochrone.api.v1.Document.newBuilder()
                  .setPacked(ProtoBytes.toProto(bytes))
                  .build());
    } catch (FormatException e) {
      return Outcome.refused(
          Refusal.of(RefusalCode.INVALID_DOCUMENT, String.valueOf(e.getMessage())));
    }
  }

  /**
   * Packs a document that a server has stored. Writes are validated, so a failure is an error of
   * the server.
   */
  public static dev.isochrone.api.v1.Document packStored(Document stored) {
    try {
      return toPacked(stored, SHOWN_BYTES_MAX).orThrow();
    } catch (RefusedException e) {
      throw new IllegalStateException("can't encode a stored document: " + e.refusal().code());
    }
  }

  /** Converts a document to typed fields. */
  public static dev.isochrone.api.v1.Document toFields(Document document) {
    return dev.isochrone.api.v1.Document.newBuilder().setFields(fields(document.fields())).build();
  }

  public static Document read(dev.isochrone.api.v1.Document document, FieldPath path)
      throws RefusedException {
    return switch (document.getFormCase()) {
      case PACKED -> packed(document.getPacked(), path.field("packed"));
      case FIELDS -> withinLimits(document.getFields(), path.field("fields"));
      case FORM_NOT_SET -> throw path.invalid("missing");
    };
  }

  /** Reads a document of an answer, which may be larger than a stored one. */
  public static Document readShown(dev.isochrone.api.v1.Document document, FieldPath path)
      throws RefusedException {
    return document.hasPacked()
        ? shown(document.getPacked(), path.field("packed"))
        : read(document, path);
  }

  static Document shown(ByteString packed, FieldPath path) throws RefusedException {
    return path.decode(packed, bytes -> DocumentCodec.decode(bytes, SHOWN_BYTES_MAX));
  }

  private static Document packed(ByteString bytes, FieldPath path) throws RefusedException {
    if (bytes.size() > DocumentCodec.BYTES_MAX) {
      throw tooLarge(path, bytes.size());
    }
    return path.decode(bytes, DocumentCodec::decode);
  }

  /**
   * Checks the limits by encoding the document. That is slow but simple, and only third-party tools
   * send fields.
   */
  private static Document withinLimits(Fields fields, FieldPath path) throws RefusedException {
    Document document = new Document(fields(fields, path, 0));
    try {
      int length = DocumentCodec.encode(document).length();
      if (length > DocumentCodec.BYTES_MAX) {
        throw tooLarge(path, length);
      }
      return document;
    } catch (FormatException e) {
      throw path.refused(e);
    }
  }

  private static RefusedException tooLarge(FieldPath path, int bytes) {
    return path.refused(
        RefusalCode.TOO_LARGE, bytes + " bytes; the maximum is " + DocumentCodec.BYTES_MAX);
  }

  private static SortedMap<String, Value> fields(Fields fields, FieldPath path, int depth)
      throws RefusedException {
    SortedMap<String, Value> values = new TreeMap<>(Document.NAME_ORDER);
    for (Map.Entry<String, FieldValue> field : fields.getFieldMap().entrySet()) {
      values.put(field.getKey(), value(field.getValue(), path.entry(field.getKey()), depth));
    }
    return values;
  }

  private static Value value(FieldValue value, FieldPath path, int depth) throws RefusedException {
    return switch (value.getValueCase()) {
      case NULL -> nullValue(value.getNull(), path);
      case BOOL -> new Value.Bool(value.getBool());
      case INT64 -> new Value.Int64(value.getInt64());
      case DOUBLE -> new Value.Float64(value.getDouble());
      case DECIMAL -> decimal(value.getDecimal(), path.field("decimal"));
      case STRING -> new Value.Text(value.getString());
      case BYTES -> new Value.Binary(ProtoBytes.fromProto(value.getBytes()));
      case UUID -> new Value.Uuid(ProtoBytes.uuidFromProto(value.getUuid(), path.field("uuid")));
      case TIMESTAMP_MICROS -> new Value.Timestamp(value.getTimestampMicros());
      case DATE_DAYS -> new Value.Date(value.getDateDays());
      case LIST -> list(value.getList(), path.field("list"), depth);
      case MAP -> mapping(value.getMap(), path.field("map"), depth);
      case UNKNOWN -> unknown(value.getUnknown(), path.field("unknown"));
      case VALUE_NOT_SET ->
          throw path.invalid("missing, or of a type that this release does not know");
    };
  }

  private static Value nullValue(boolean isNull, FieldPath path) throws RefusedException {
    path.require(isNull, "null must be true if it is set");
    return Value.Null.NULL;
  }

  private static Value decimal(String text, FieldPath path) throws RefusedException {
    path.require(text.length() <= DECIMAL_CHARS_MAX, text.length() + " characters");
    BigDecimal number;
    try {
      number = new BigDecimal(text);
    } catch (NumberFormatException e) {
      throw path.invalid("not a decimal number");
    }
    return path.construct(() -> new Value.Decimal(number));
  }

  private static Value list(FieldValues list, FieldPath path, int depth) throws RefusedException {
    requireDepth(path, depth);
    return new Value.Listing(
        path.list(list.getValueList(), (value, at) -> value(value, at, depth + 1)));
  }

  private static Value mapping(Fields map, FieldPath path, int depth) throws RefusedException {
    requireDepth(path, depth);
    return new Value.Mapping(fields(map, path, depth + 1));
  }

  private static Value unknown(UnknownValue value, FieldPath path) throws RefusedException {
    return path.construct(
        () -> new Value.Unknown(value.getTag(), ProtoBytes.fromProto(value.getValue())));
  }

  private static void requireDepth(FieldPath path, int depth) throws RefusedException {
    path.require(
        depth < DocumentCodec.DEPTH_MAX,
        "values are nested more than " + DocumentCodec.DEPTH_MAX + " levels deep");
  }

  private static Fields fields(SortedMap<String, Value> values) {
    Fields.Builder fields = Fields.newBuilder();
    values.forEach((name, value) -> fields.putField(name, value(value)));
    return fields.build();
  }

  private static FieldValue value(Value value) {
    FieldValue.Builder proto = FieldValue.newBuilder();
    if (value == Value.Null.NULL) {
      proto.setNull(true);
    } else if (value instanceof Value.Bool bool) {
      proto.setBool(bool.value());
    } else if (value instanceof Value.Int64 number) {
      proto.setInt64(number.value());
    } else if (value instanceof Value.Float64 number) {
      proto.setDouble(number.value());
    } else if (value instanceof Value.Decimal decimal) {
      proto.setDecimal(decimal.value().toString()); // Keeps the scale, unlike toPlainString.
    } else if (value instanceof Value.Text text) {
      proto.setString(text.value());
    } else if (value instanceof Value.Binary binary) {
      proto.setBytes(ProtoBytes.toProto(binary.value()));
    } else if (value instanceof Value.Uuid uuid) {
      proto.setUuid(ProtoBytes.uuidToProto(uuid.value()));
    } else if (value instanceof Value.Timestamp timestamp) {
      proto.setTimestampMicros(timestamp.micros());
    } else if (value instanceof Value.Date date) {
      proto.setDateDays(date.epochDay());
    } else if (value instanceof Value.Listing list) {
      FieldValues.Builder values = FieldValues.newBuilder();
      list.values().forEach(element -> values.addValue(value(element)));
      proto.setList(values);
    } else if (value instanceof Value.Mapping map) {
      proto.setMap(fields(map.fields()));
    } else if (value instanceof Value.Unknown unknown) {
      proto.setUnknown(
          UnknownValue.newBuilder()
              .setTag(unknown.tag())
              .setValue(ProtoBytes.toProto(unknown.content())));
    } else {
      throw new AssertionError(value);
    }
    return proto.build();
  }
}
