package dev.isochrone.sql.type;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.syntax.Names;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The built-in types. Each declaration gives what PostgreSQL's {@code pg_type} has: the OID, the
 * OID of the array type (0 for none), the name, the name in SQL if it differs, the length in bytes
 * (negative if it varies), and the letter of the category, such as {@code N} for numbers, {@code S}
 * for strings and {@code P} for pseudo-types. The codec follows.
 *
 * <p>Their values have these classes:
 *
 * <pre>
 * bool                           Boolean       bytea         Bytes
 * int2, int4, int8, oid, reg*    Long          uuid          UUID
 * float4                         Float         date          LocalDate
 * float8                         Double        time          LocalTime
 * numeric                        BigDecimal    timestamp     LocalDateTime
 * strings, "char", json, enums   String        timestamptz   Instant
 * jsonb                          Json          interval      Interval
 * arrays, int2vector, oidvector  SqlArray      record        List
 * bit, varbit, macaddr, ltree    String        inet, cidr    Inet
 * </pre>
 *
 * <p>A numeric's scale is its display scale, and never negative. {@link Times} describes infinity
 * and 24:00.
 */
public final class Types {
  /** The types that {@code register} has added, by OID. */
  private static final Map<Integer, Type> REGISTERED = new LinkedHashMap<>();

  public static final Type BOOL = base(16, 1000, "bool", "boolean", 1, 'B', new BooleanCodec());
  public static final Type INT2 = integer(21, 1005, "int2", "smallint", 2);
  public static final Type INT4 = integer(23, 1007, "int4", "integer", 4);
  public static final Type INT8 = integer(20, 1016, "int8", "bigint", 8);
  public static final Type FLOAT4 = base(700, 1021, "float4", "real", 4, 'N', FloatCodec.SINGLE);
  public static final Type FLOAT8 =
      base(701, 1022, "float8", "double precision", 8, 'N', FloatCodec.DOUBLE);
  public static final Type NUMERIC = base(1700, 1231, "numeric", -1, 'N', new NumericCodec());
  public static final Type TEXT = base(25, 1009, "text", -1, 'S', TextCodec.PLAIN);
  public static final Type VARCHAR =
      base(1043, 1015, "varchar", "character varying", -1, 'S', TextCodec.PLAIN);
  public static final Type BPCHAR =
      base(1042, 1014, "bpchar", "character", -1, 'S', TextCodec.PADDED);
  public static final Type NAME = base(19, 1003, "name", 64, 'S', TextCodec.NAME);

  public static final Type CITEXT =
      base(16_000, 16_001, "citext", -1, 'S', CollatedCodec.of(TextCodec.FOLDED, Optional.empty()));

  public static final Type LTREE = base(16_100, 16_101, "ltree", -1, 'U', new Ltrees.PathCodec());
  public static final Type LQUERY =
      base(16_102, 16_103, "lquery", -1, 'U', new PatternCodec(Lquery::new));
  public static final Type HSTORE = base(16_104, 16_105, "hstore", -1, 'U', new HstoreCodec());

  /**
   * The types of extensions. They are not among {@link #all}, because their names are in the
   * schemas of their extensions.
   */
  public static final ImmutableList<Type> OF_EXTENSIONS =
      ImmutableList.of(CITEXT, LTREE, LQUERY, HSTORE);

  public static final Type CHAR = base(18, 1002, "char", "\"char\"", 1, 'Z', new CharCodec());
  public static final Type BYTEA = base(17, 1001, "bytea", -1, 'U', new ByteaCodec());
  public static final Type UUID = base(2950, 2951, "uuid", 16, 'U', new UuidCodec());
  public static final Type DATE = base(1082, 1182, "date", 4, 'D', new TimeCodecs.Date());
  public static final Type TIME =
      base(1083, 1183, "time", "time without time zone", 8, 'D', new TimeCodecs.Time());
  public static final Type TIMESTAMP =
      base(
          1114,
          1115,
          "timestamp",
          "timestamp without time zone",
          8,
          'D',
          new TimeCodecs.Timestamp());
  public static final Type TIMESTAMPTZ =
      base(
          1184,
          1185,
          "timestamptz",
          "timestamp with time zone",
          8,
          'D',
          new TimeCodecs.Timestamptz());
  public static final Type INTERVAL = base(1186, 1187, "interval", 16, 'T', new IntervalCodec());
  public static final Type JSON = base(114, 199, "json", -1, 'U', TextCodec.JSON);
  public static final Type JSONB = base(3802, 3807, "jsonb", -1, 'U', new JsonbCodec());
  public static final Type INET = register(869, 1041, "inet", "inet", -1, 'I', InetCodec.INET);
  public static final Type CIDR = register(650, 651, "cidr", "cidr", -1, 'I', InetCodec.CIDR);
  public static final Type MACADDR =
      register(829, 1040, "macaddr", "macaddr", 6, 'U', new MacCodec());
  public static final Type BIT = register(1560, 1561, "bit", "bit", -1, 'V', new BitCodec());
  public static final Type VARBIT =
      register(1562, 1563, "varbit", "bit varying", -1, 'V', new BitCodec());
  public static final Type OID = reference(26, 1028, "oid");
  public static final Type REGCLASS = reference(2205, 2210, "regclass");
  public static final Type REGTYPE = reference(2206, 2211, "regtype");
  public static final Type REGPROC = reference(24, 1008, "regproc");
  public static final Type REGPROCEDURE = reference(2202, 2207, "regprocedure");
  public static final Type REGNAMESPACE = reference(4089, 4090, "regnamespace");
  public static final Type REGROLE = reference(4096, 4097, "regrole");
  public static final Type REGCONFIG =
      register(3734, 3735, "regconfig", "regconfig", 4, 'N', new OidCodec(3734));
  public static final Type TSVECTOR =
      register(3614, 3643, "tsvector", "tsvector", -1, 'U', new TsVectorCodec());
  public static final Type TSQUERY =
      register(3615, 3645, "tsquery", "tsquery", -1, 'U', new TsQueryCodec());
  public static final Type JSONPATH =
      register(
          4072, 4073, "jsonpath", "jsonpath", -1, 'U', new PatternCodec(JsonPathParser::parse));
  public static final Type INT2VECTOR = vector(22, 1006, INT2);
  public static final Type OIDVECTOR = vector(30, 1013, OID);
  public static final Type PG_NODE_TREE = base(194, 0, "pg_node_tree", -1, 'Z', TextCodec.PLAIN);
  public static final Type ACLITEM = base(1033, 1034, "aclitem", 12, 'U', TextCodec.PLAIN);
  public static final Type UNKNOWN = base(705, 0, "unknown", -2, 'X', TextCodec.PLAIN);
  public static final Type VOID = base(2278, 0, "void", 4, 'P', TextCodec.VOID);
  public static final Type RECORD = record(List.of());
  public static final Type TRIGGER = pseudo(2279, "trigger");

  /** The polymorphic types. Functions declare them, and each call replaces them by actual types. */
  public static final ImmutableList<Type> POLYMORPHIC =
      ImmutableList.of(
          pseudo(2283, "anyelement"),
          pseudo(2277, "anyarray"),
          pseudo(2776, "anynonarray"),
          pseudo(3500, "anyenum"),
          pseudo(5077, "anycompatible"),
          pseudo(5078, "anycompatiblearray"));

  /**
   * How the types that are neither strings nor {@linkplain #register registered} are stored, by
   * OID.
   */
  static final Map<Integer, ValueType> STORED =
      Map.ofEntries(
          Map.entry(BOOL.oid(), ValueType.BOOL),
          Map.entry(INT2.oid(), ValueType.INT64),
          Map.entry(INT4.oid(), ValueType.INT64),
          Map.entry(INT8.oid(), ValueType.INT64),
          Map.entry(OID.oid(), ValueType.INT64),
          Map.entry(TIME.oid(), ValueType.INT64),
          Map.entry(FLOAT4.oid(), ValueType.DOUBLE),
          Map.entry(FLOAT8.oid(), ValueType.DOUBLE),
          Map.entry(NUMERIC.oid(), ValueType.DECIMAL),
          Map.entry(CHAR.oid(), ValueType.STRING),
          Map.entry(JSON.oid(), ValueType.STRING),
          Map.entry(JSONB.oid(), ValueType.STRING),
          Map.entry(BYTEA.oid(), ValueType.BYTES),
          Map.entry(UUID.oid(), ValueType.UUID),
          Map.entry(DATE.oid(), ValueType.DATE),
          Map.entry(TIMESTAMP.oid(), ValueType.TIMESTAMP),
          Map.entry(TIMESTAMPTZ.oid(), ValueType.TIMESTAMP),
          Map.entry(INTERVAL.oid(), ValueType.LIST));

  /** The OIDs of the types that are preferred within their category when a type must be chosen. */
  static final ImmutableSet<Integer> PREFERRED =
      ImmutableSet.of(
          BOOL.oid(),
          FLOAT8.oid(),
          OID.oid(),
          TEXT.oid(),
          TIMESTAMPTZ.oid(),
          INTERVAL.oid(),
          INET.oid(),
          VARBIT.oid());

  /**
   * The OIDs of the types that nodes know only with the format feature {@code MORE_EXTENSIONS}; see
   * {@link Type#needsMoreExtensions}.
   */
  static final ImmutableSet<Integer> SINCE_MORE_EXTENSIONS =
      Stream.of(JSONPATH, LTREE, LQUERY, HSTORE)
          .map(Type::oid)
          .collect(ImmutableSet.toImmutableSet());

  private static final ImmutableList<Type> ALL =
      Stream.concat(
              Stream.of(
                  BOOL,
                  INT2,
                  INT4,
                  INT8,
                  FLOAT4,
                  FLOAT8,
                  NUMERIC,
                  TEXT,
                  VARCHAR,
                  BPCHAR,
                  NAME,
                  CHAR,
                  BYTEA,
                  UUID,
                  DATE,
                  TIME,
                  TIMESTAMP,
                  TIMESTAMPTZ,
                  INTERVAL,
                  JSON,
                  JSONB,
                  OID,
                  REGCLASS,
                  REGTYPE,
                  REGPROC,
                  REGPROCEDURE,
                  REGNAMESPACE,
                  REGROLE,
                  INT2VECTOR,
                  OIDVECTOR,
                  PG_NODE_TREE,
                  ACLITEM,
                  UNKNOWN,
                  VOID,
                  RECORD),
              REGISTERED.values().stream())
          .flatMap(type -> type.arrayOid() == 0 ? Stream.of(type) : Stream.of(type, type.array()))
          .collect(ImmutableList.toImmutableList());
  private static final ImmutableMap<String, Type> BY_NAME = Maps.uniqueIndex(ALL, Type::name);
  private static final ImmutableMap<Integer, Type> BY_OID =
      Maps.uniqueIndex(
          Iterables.concat(ALL, OF_EXTENSIONS, Iterables.transform(OF_EXTENSIONS, Type::array)),
          Type::oid);

  /** The types of PostgreSQL's manual that we lack. */
  private static final ImmutableSet<String> MISSING =
      ImmutableSet.copyOf(
          Splitter.on(Input.SPACE)
              .omitEmptyStrings()
              .split(
                  """
                  box cid circle datemultirange daterange int4multirange int4range
                  int8multirange int8range line lseg macaddr8 money nummultirange
                  numrange path pg_lsn pg_snapshot point polygon refcursor regcollation regconfig
                  regdictionary regoper regoperator tid timetz tsmultirange
                  tsquery tsrange tstzmultirange tstzrange tsvector txid_snapshot xid xid8 xml
                  """));

  private Types() {}

  /** All built-in types and their arrays. */
  public static List<Type> all() {
    return ALL;
  }

  /** Finds a type by its name in {@code pg_type}. Throws if only PostgreSQL has it. */
  public static Optional<Type> named(String name) {
    if (MISSING.contains(name) && !BY_NAME.containsKey(name)) {
      throw SqlException.notSupported("the type " + name);
    }
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** Whether PostgreSQL has a type of this name, which then hides those of users. */
  public static boolean isBuiltIn(String name) {
    return MISSING.contains(name) || BY_NAME.containsKey(name);
  }

  public static Optional<Type> withOid(int oid) {
    return Optional.ofNullable(BY_OID.get(oid));
  }

  /** Applies modifiers as they are written, such as 12 and 2 in {@code numeric(12,2)}. */
  public static Type withModifiers(Type type, List<Integer> modifiers) {
    return modifiers.isEmpty()
        ? type
        : type.withModifier(Modifiers.encode(type.element().orElse(type), modifiers));
  }

  /** Applies the result of {@link Type#modifier}. */
  public static Type withModifier(Type type, int typmod) {
    return type.withModifier(typmod);
  }

  public static Type record(List<Type.Field> fields) {
    Type.Entry entry = new Type.Entry(2249, 2287, "record", "record", -1, 'P');
    return new Type(
        entry, new RecordCodec(Optional.empty(), List.copyOf(fields)), -1, null, fields);
  }

  /** Makes a composite type. Its array type has the next OID. */
  public static Type composite(int oid, String name, List<Type.Field> fields) {
    Type.Entry entry = new Type.Entry(oid, oid + 1, name, Names.quote(name), -1, 'C');
    return new Type(
        entry, new RecordCodec(Optional.of(name), List.copyOf(fields)), -1, null, fields);
  }

  public static Type enumeration(int oid, int arrayOid, String name, List<String> labels) {
    return base(
        oid, arrayOid, name, Names.quote(name), 4, 'E', new EnumCodec(name, List.copyOf(labels)));
  }

  /**
   * Adds a built-in type, with its array. Its values are {@link TextValue}s or have a class from
   * the table in this class's comment. They can then be stored, spilled and sent, and indexed if
   * the codec is {@link Codec.Keyed}.
   */
  static Type register(
      int oid,
      int arrayOid,
      String name,
      String sqlName,
      int length,
      char category,
      Codec<?> codec) {
    Type type = base(oid, arrayOid, name, sqlName, length, category, codec);
    REGISTERED.put(oid, type);
    return type;
  }

  static boolean isRegistered(Type type) {
    return REGISTERED.containsKey(type.oid()) || SINCE_MORE_EXTENSIONS.contains(type.oid());
  }

  private static Type pseudo(int oid, String name) {
    return register(oid, 0, name, name, 4, 'P', TextCodec.VOID);
  }

  private static Type integer(int oid, int arrayOid, String name, String sqlName, int length) {
    return base(oid, arrayOid, name, sqlName, length, 'N', new IntegerCodec(sqlName, length));
  }

  private static Type reference(int oid, int arrayOid, String name) {
    return base(oid, arrayOid, name, 4, 'N', new OidCodec(oid));
  }

  private static Type vector(int oid, int arrayOid, Type element) {
    String name = element.name() + "vector";
    Type.Entry entry = new Type.Entry(oid, arrayOid, name, name, -1, 'A');
    return new Type(entry, new ArrayCodec(element, /* isVector= */ true), -1, element, List.of());
  }

  private static Type base(
      int oid, int arrayOid, String name, int length, char category, Codec<?> codec) {
    return base(oid, arrayOid, name, name, length, category, codec);
  }

  private static Type base(
      int oid,
      int arrayOid,
      String name,
      String sqlName,
      int length,
      char category,
      Codec<?> codec) {
    return new Type(
        new Type.Entry(oid, arrayOid, name, sqlName, length, category), codec, -1, null, List.of());
  }
}
