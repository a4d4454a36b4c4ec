package dev.isochrone.model.document;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.Utf8;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The content of a row: named, typed fields. Fields are ordered by the UTF-8 bytes of their names,
 * so equal documents have equal bytes.
 *
 * <p>{@link DocumentCodec} defines the encoding and its limits. A document keeps the bytes it was
 * decoded from. A document from a verified record is decoded only when its fields are first read,
 * because most documents are passed on unchanged.
 */
public final class Document {
  /**
   * The order of field names in all binary formats: by their unsigned UTF-8 bytes. It differs from
   * {@code String}'s order for characters outside the basic multilingual plane.
   */
  public static final Comparator<String> NAME_ORDER = Utf8::compare;

  /** A document without fields. A row with this document exists, unlike a deleted row. */
  public static final Document EMPTY = new Document(new TreeMap<>());

  // Each is computed from the other on first use. Threads may race, but all compute equal values.
  private @Nullable SortedMap<String, Value> fields;
  private @Nullable Bytes bytes;

  /** A document with these fields, whose names must be well-formed. */
  public Document(SortedMap<String, Value> fields) {
    this.fields = sorted(fields);
  }

  /**
   * A document with its fields, its encoded bytes, or both. It copies neither.
   *
   * @param fields the decoded fields; null if they are to be decoded on first use
   */
  Document(@Nullable SortedMap<String, Value> fields, @Nullable Bytes bytes) {
    this.fields = fields;
    this.bytes = bytes;
  }

  /**
   * A document with these fields, in any order: {@code Document.of(Map.of("name", "Lyon"))}.
   *
   * @throws MappingException a value has none of the types of {@link JavaValues}
   */
  public static Document of(Map<String, ?> fields) {
    return new Document(JavaValues.toFields(fields, 0));
  }

  /** A document with the components of a record as its fields; see {@link #of}. */
  public static Document from(Record fields) {
    return of(RecordType.of(fields.getClass()).values(fields));
  }

  /**
   * Returns the fields as a record. Fields without a component are ignored.
   *
   * @throws MappingException a field does not fit its component
   */
  public <T extends Record> T as(Class<T> type) {
    return type.cast(JavaValues.toRecord(fields(), type));
  }

  /**
   * Returns a field as one of the types of {@link JavaValues}; empty if it is absent or null.
   *
   * @throws MappingException the field has another type
   */
  @SuppressWarnings("unchecked") // Class.cast refuses the Long that stands for long.class.
  public <T> Optional<T> find(String name, Class<T> type) {
    Value value = fields().getOrDefault(name, Value.Null.NULL);
    return value == Value.Null.NULL
        ? Optional.empty()
        : Optional.ofNullable((T) JavaValues.at(name, value, type));
  }

  /**
   * Returns a field, such as {@code get("born", LocalDate.class)}.
   *
   * @throws MappingException the field is absent or null, or has another type
   */
  public <T> T get(String name, Class<T> type) {
    return find(name, type).orElseThrow(() -> new MappingException("is absent or null").in(name));
  }

  /** Returns a string; see {@link #get}. */
  public String getString(String name) {
    return get(name, String.class);
  }

  /** Returns an int64; see {@link #get}. */
  public long getLong(String name) {
    return get(name, Long.class);
  }

  /** Returns a number; see {@link #get}. */
  public double getDouble(String name) {
    return get(name, Double.class);
  }

  /** Returns a bool; see {@link #get}. */
  public boolean getBoolean(String name) {
    return get(name, Boolean.class);
  }

  /** Returns a list with elements of this type; see {@link #get}. */
  @SuppressWarnings("unchecked") // The elements were converted to this type.
  public <T> List<T> getList(String name, Class<T> elementType) {
    Value.Listing list = get(name, Value.Listing.class);
    try {
      return (List<T>) JavaValues.toList(list, elementType);
    } catch (MappingException e) {
      throw e.in(name);
    }
  }

  /** The fields in ascending order of their names; unmodifiable. */
  public SortedMap<String, Value> fields() {
    SortedMap<String, Value> decoded = fields;
    if (decoded == null) {
      decoded = DocumentCodec.decodeFields(Objects.requireNonNull(bytes));
      fields = decoded;
    }
    return decoded;
  }

  /** A copy in which these fields replace those of the same names. */
  public Document with(Document changes) {
    SortedMap<String, Value> merged = new TreeMap<>(fields());
    merged.putAll(changes.fields());
    return new Document(merged);
  }

  /** The encoded bytes; null if they were not computed yet. */
  @Nullable Bytes cachedBytes() {
    return bytes;
  }

  void cacheBytes(Bytes encoded) {
    bytes = encoded;
  }

  /** A copy with only the fields whose names pass a test. */
  public Document filter(Predicate<String> isKept) {
    SortedMap<String, Value> kept = new TreeMap<>(fields());
    kept.keySet().removeIf(isKept.negate());
    return new Document(kept);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Document document && fields().equals(document.fields());
  }

  @Override
  public int hashCode() {
    return fields().hashCode();
  }

  /** Returns only the number of fields: documents are user data, and this text may reach a log. */
  @Override
  public String toString() {
    return "document with " + fields().size() + " fields";
  }

  /** Returns an unmodifiable copy in the order of the names, which must be well-formed. */
  static SortedMap<String, Value> sorted(Map<String, Value> fields) {
    SortedMap<String, Value> sorted = new TreeMap<>(NAME_ORDER);
    fields.forEach((name, value) -> sorted.put(Utf8.requireWellFormed(name), value));
    return Collections.unmodifiableSortedMap(sorted);
  }
}
