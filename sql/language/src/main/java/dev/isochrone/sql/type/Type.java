package dev.isochrone.sql.type;

import com.google.common.collect.Lists;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.syntax.Names;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A type with its modifier, such as {@code numeric(12,2)}. It reads, prints and compares its values
 * through its {@link Codec}. {@link Types} names the Java class of those values. No method takes
 * SQL's NULL.
 *
 * <p>There are three degrees of sameness. {@code is} compares only the OIDs. {@code isLike} also
 * compares the types of fields. {@code equals} also compares modifiers, collations, domains and the
 * names of fields.
 */
public final class Type {
  /** A field of a record, or a column. */
  public record Field(String name, Type type) {}

  /** The part of a row of {@code pg_type} that we use. */
  record Entry(int oid, int arrayOid, String name, String sqlName, int length, char category) {}

  private final Entry entry;
  private final Codec<Object> codec;
  private final int modifier;
  private final @Nullable Type element;
  private final List<Field> fields;
  private final @Nullable Domain domain;

  Type(Entry entry, Codec<?> codec, int modifier, @Nullable Type element, List<Field> fields) {
    this(entry, codec, modifier, element, fields, null);
  }

  @SuppressWarnings("unchecked") // Callers pass only values of this type.
  private Type(
      Entry entry,
      Codec<?> codec,
      int modifier,
      @Nullable Type element,
      List<Field> fields,
      @Nullable Domain domain) {
    this.domain = domain;
    this.entry = entry;
    this.codec = (Codec<Object>) codec;
    this.modifier = modifier;
    this.element = element;
    this.fields = List.copyOf(fields);
  }

  /** For a domain, that of its base type, as clients see it in results. */
  public int oid() {
    return entry.oid();
  }

  /** The OID in {@code pg_type}. It differs from {@link #oid} for domains and their arrays. */
  public int catalogOid() {
    if (domain != null) {
      return domain.oid();
    }
    return element != null && element.domain != null ? element.domain.oid() + 1 : oid();
  }

  /** Whether it is an enum, a composite type, a domain, or an array of one. */
  public boolean isUserDefined() {
    return domain != null
        || category() == 'E'
        || isComposite()
        || (element != null && element.isUserDefined());
  }

  /** Whether it is one of {@link Types#OF_EXTENSIONS}, or an array of one. */
  public boolean isOfExtension() {
    return element != null
        ? element.isOfExtension()
        : Types.OF_EXTENSIONS.stream().anyMatch(this::is);
  }

  /** Whether it is a row with a name: that of a table, a view or {@code CREATE TYPE}. */
  public boolean isComposite() {
    return category() == 'C';
  }

  /** Whether it is a composite type or an anonymous record. */
  public boolean isRow() {
    return isComposite() || is(Types.RECORD);
  }

  public Optional<Domain> domain() {
    return Optional.ofNullable(domain);
  }

  Type withDomain(@Nullable Domain other) {
    return new Type(entry, codec, modifier, element, fields, other);
  }

  /** The type below all domains, with its modifier. For an array, the array of that type. */
  public Type base() {
    return catalogOid() == oid()
        ? this
        : new Type(entry, codec, modifier, element == null ? null : element.base(), fields);
  }

  /** Whether this type passes a test, or that of an element or field at any depth. */
  public boolean contains(Predicate<Type> test) {
    return test.test(this)
        || (element != null && element.contains(test))
        || (!fields.isEmpty() && fields.stream().anyMatch(field -> field.type().contains(test)));
  }

  public boolean hasDomains() {
    return contains(type -> type.domain != null);
  }

  /** The OID of {@link #array}, or 0 if there is none. */
  public int arrayOid() {
    return entry.arrayOid();
  }

  /** As in {@code pg_type}: {@code int4}, {@code _text}. */
  public String name() {
    return entry.name();
  }

  /** As {@code format_type} prints it: {@code integer}, {@code character varying(10)[]}. */
  public String displayName() {
    if (domain != null) {
      return toString();
    } else if (element != null && arrayOid() == 0) {
      return element.displayName() + "[]";
    }
    // A bare "character" or "bit" would be read with the length 1, so the internal name is used.
    return (is(Types.BPCHAR) || is(Types.BIT)) && modifier < 0
        ? Names.quote(name())
        : Modifiers.display(this, entry.sqlName());
  }

  /** PostgreSQL's {@code typmod}, or -1. An array has that of its elements. */
  public int modifier() {
    return modifier;
  }

  /** PostgreSQL's {@code typlen}. */
  public int length() {
    return entry.length();
  }

  /**
   * PostgreSQL's {@code typcategory}, such as {@code S} for strings, {@code E} for enums, {@code C}
   * for composite types, {@code A} for arrays and {@code P} for pseudo-types.
   */
  public char category() {
    return entry.category();
  }

  /** Whether conversions within the category favor this type. */
  public boolean isPreferred() {
    return Types.PREFERRED.contains(oid());
  }

  /** The {@link #base} type without a modifier. */
  public Type withoutModifier() {
    return base().withModifier(-1);
  }

  Type withModifier(int typmod) {
    return typmod == modifier
        ? this
        : new Type(
            entry, codec, typmod, element == null ? null : element.withModifier(typmod), fields);
  }

  /** Present for arrays, {@code int2vector} and {@code oidvector}. */
  public Optional<Type> element() {
    return Optional.ofNullable(element);
  }

  public Type array() {
    if (arrayOid() == 0) {
      throw element != null
          ? ArrayCodec.severalDimensions()
          : SqlState.UNDEFINED_OBJECT.error("could not find array type for data type %s", this);
    }
    Entry array = new Entry(arrayOid(), 0, "_" + name(), "", -1, category() == 'P' ? 'P' : 'A');
    return new Type(
        array, new ArrayCodec(withoutModifier(), /* isVector= */ false), modifier, this, List.of());
  }

  public boolean isCollatable() {
    return element != null ? element.isCollatable() : category() == 'S';
  }

  /** Empty if text has the default collation. The binder then adds that where it matters. */
  public Optional<Collation> collation() {
    Codec<?> own = element != null ? element.codec : codec;
    return own instanceof CollatedCodec collated ? collated.collation() : Optional.empty();
  }

  /** The collation that its values compare by: the type's own, or else {@code C}. */
  public Collation rules() {
    return collation().orElse(Collation.C);
  }

  /** Returns the type with another collation. A type that is not collatable stays as it is. */
  public Type withCollation(Optional<Collation> other) {
    if (!isCollatable() || collation().equals(other)) {
      return this;
    }
    Type part = element == null ? null : element.withCollation(other);
    Codec<?> next =
        part == null
            ? CollatedCodec.of(codec, other)
            : new ArrayCodec(part.withoutModifier(), /* isVector= */ false);
    return new Type(entry, next, modifier, part, fields, domain);
  }

  public Type withoutCollation() {
    return withCollation(Optional.empty());
  }

  /**
   * The type of a column that is computed from such values. The default collation is dropped, and
   * an explicit one becomes implicit.
   */
  public Type asColumn() {
    return withCollation(
        collation()
            .filter(own -> !own.isDefault())
            .map(own ->
                own.derivation() == Collation.Derivation.EXPLICIT
                    ? own.with(Collation.Derivation.IMPLICIT)
                    : own));
  }

  /**
   * Returns the type by which its values sort in a database with this default collation. Text
   * without its own collation gets the default, also in the fields of a record.
   */
  public Type sortedBy(Collation byDefault) {
    if (byDefault.isBytewise() || is(Types.NAME) || collation().isPresent()) {
      return this;
    }
    return fields.isEmpty()
        ? withCollation(Optional.of(byDefault))
        : Types.record(
            Lists.transform(
                fields, field -> new Field(field.name(), field.type().sortedBy(byDefault))));
  }

  /** Whether the collations of both types give one order. */
  public boolean sortsLike(Type other) {
    return rules().sortsLike(other.rules());
  }

  /** Whether texts with different letters can be equal. */
  public boolean hasLooseEquality() {
    return is(Types.CITEXT) || !rules().isDeterministic();
  }

  /** Whether two texts are equal in this type exactly if they are equal in the other. */
  public boolean equatesLike(Type other) {
    return is(Types.CITEXT) == other.is(Types.CITEXT)
        && ((rules().isDeterministic() && other.rules().isDeterministic()) || sortsLike(other));
  }

  /** The fields of a record. */
  public List<Field> fields() {
    return fields;
  }

  /** The labels of an enum, in order. */
  public List<String> labels() {
    Codec<?> any = codec;
    return any instanceof EnumCodec enumeration ? enumeration.labels() : List.of();
  }

  /** Whether the type has {@code =} and {@code <}. */
  public boolean isOrdered() {
    return element != null
        ? element.isOrdered()
        : !is(Types.JSON)
            && !is(Types.VOID)
            && !PatternCodec.class.isInstance(codec)
            && fields.stream().allMatch(field -> field.type().isOrdered());
  }

  /** Whether the types are the same apart from modifiers and fields. */
  public boolean is(Type other) {
    return oid() == other.oid();
  }

  /** Whether the types are the same apart from modifiers and the names of fields. */
  public boolean isLike(Type other) {
    if (!is(other) || fields.size() != other.fields.size()) {
      return false;
    } else if (element != null && other.element != null) {
      return element.isLike(other.element);
    }
    return IntStream.range(0, fields.size())
        .allMatch(i -> fields.get(i).type().isLike(other.fields.get(i).type()));
  }

  /** The type of the values in documents; empty if no table can have them. */
  public Optional<ValueType> storedAs() {
    if (element != null) {
      return element.storedAs().map(any -> ValueType.LIST);
    }
    return category() == 'S' || category() == 'E' || needsSqlObjects()
        ? codec.storedAs()
        : Optional.ofNullable(Types.STORED.get(oid()));
  }

  public Object fromStoredText(String text) {
    return codec.fromStoredText(text);
  }

  /**
   * Whether {@link #sortKey} makes its keys for indexes. The value can't be read back from such a
   * key.
   */
  public boolean hasSortKey() {
    return category() == 'S' ? hasLooseEquality() : codec instanceof Codec.Keyed;
  }

  public Bytes sortKey(Object value) {
    return ((Codec.Keyed<Object>) codec).sortKey(value);
  }

  /** Whether nodes know it only with the format feature {@code SQL_OBJECTS}. */
  public boolean needsSqlObjects() {
    return element != null
        ? element.needsSqlObjects()
        : (isComposite() || Types.isRegistered(this) || hasLooseEquality());
  }

  /** Whether nodes know it only with the format feature {@code MORE_EXTENSIONS}. */
  public boolean needsMoreExtensions() {
    return contains(type -> Types.SINCE_MORE_EXTENSIONS.contains(type.oid()));
  }

  public int compare(Object left, Object right) {
    return codec.compare(left, right);
  }

  /** A key for hash tables. Two keys are equal exactly if their values compare as equal. */
  public Object hashKey(Object value) {
    return codec.hashKey(value);
  }

  /**
   * Reads the text form. Only a cast enforces the modifier. Here it just decides the unit of a bare
   * number, as in {@code INTERVAL '1' DAY}.
   */
  public Object parse(String text, Environment environment) {
    return is(Types.INTERVAL)
        ? new IntervalParser(text, Modifiers.intervalFields(this)).parse()
        : codec.parse(text, environment);
  }

  public String format(Object value, Environment environment) {
    return codec.format(value, environment);
  }

  /** Reads the binary form, and ignores the modifier. */
  public Object decode(Bytes bytes, Environment environment) {
    ByteBuffer in = ByteBuffer.wrap(bytes.shared());
    Object value;
    try {
      value = codec.decode(in, environment);
    } catch (BufferUnderflowException e) {
      throw SqlState.PROTOCOL_VIOLATION.error("insufficient data left in message");
    }
    if (in.hasRemaining()) {
      throw SqlState.INVALID_BINARY_REPRESENTATION.error("incorrect binary data format");
    }
    return value;
  }

  public Bytes encode(Object value, Environment environment) {
    ByteWriter out = new ByteWriter(16);
    codec.encode(value, out, environment);
    return out.toBytes();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Type type
        && catalogOid() == type.catalogOid()
        && modifier == type.modifier
        && fields.equals(type.fields)
        && codec.equals(type.codec);
  }

  @Override
  public int hashCode() {
    return 31 * oid() + modifier;
  }

  /** The name in messages, without the modifier. */
  @Override
  public String toString() {
    if (domain != null) {
      return Names.quote(domain.name());
    }
    return element != null && arrayOid() == 0 ? element + "[]" : entry.sqlName();
  }
}
