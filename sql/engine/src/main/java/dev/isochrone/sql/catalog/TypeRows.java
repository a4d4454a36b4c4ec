package dev.isochrone.sql.catalog;

import static java.util.Objects.requireNonNull;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.schema.IndexMethod;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.type.Domain;
import dev.isochrone.sql.type.SearchConfigs;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.util.Map;
import java.util.Objects;

/**
 * The rows of {@code pg_type} and {@code pg_enum}. Lengths, alignments and kinds of storage are
 * those that PostgreSQL would show; Isochrone does not store values that way.
 *
 * <p>The letters are PostgreSQL's codes. Among the categories, {@code E} is an enum, {@code P} a
 * pseudo-type, {@code X} the type unknown, {@code S} a string and {@code I} a network address.
 */
final class TypeRows {
  /** The OIDs of the functions in {@code typinput}, by which drivers tell arrays and enums. */
  static final Map<String, Integer> INPUT_FUNCTIONS =
      ImmutableMap.copyOf(
          Maps.transformValues(
              Splitter.on(CharMatcher.whitespace())
                  .omitEmptyStrings()
                  .withKeyValueSeparator('=')
                  .split(
                      """
                      bit_in=1564 cidr_in=1267 domain_in=2597 inet_in=910 macaddr_in=436 varbit_in=1579
                      aclitemin=1031 array_in=750 boolin=1242 bpcharin=1044 byteain=1244
                      charin=1245 date_in=1084 enum_in=3506 float4in=200 float8in=214 int2in=38
                      int2vectorin=40 int4in=42 int8in=460 interval_in=1160 json_in=321
                      jsonb_in=3806 namein=34 numeric_in=1701 oidin=1798 oidvectorin=54
                      pg_node_tree_in=195 record_in=2290 regclassin=2218 regnamespacein=4084 regrolein=4098
                      regprocin=44 regtypein=2220 textin=46 time_in=1143 timestamp_in=1312
                      timestamptz_in=1150 unknownin=109 uuid_in=2952 varcharin=1046 void_in=2298
                      """),
              Integer::valueOf));

  private static final int DEFAULT_COLLATION = 100;
  private static final int C_COLLATION = 950;

  private TypeRows() {}

  static void types(Visible visible, Rows rows) {
    Types.all().forEach(type -> add(rows, type, visible.namespace(Visible.CATALOG)));
    for (SqlObject object : visible.objects()) {
      visible.type(object.oid()).ifPresent(type -> addDefined(visible, rows, object, type));
    }
    for (Type type : Types.OF_EXTENSIONS) {
      visible
          .schema()
          .objectWithOid(type.oid())
          .ifPresent(object -> addDefined(visible, rows, object, type));
    }
  }

  private static void addDefined(Visible visible, Rows rows, SqlObject object, Type type) {
    int namespace = visible.namespace(object.schema());
    Rows.Row row = add(rows, type, namespace);
    if (type.domain().isPresent()) {
      DomainRows.describe(row, type.domain().get());
      row.set("typcollation", AddOnRows.collationOf(visible, type));
    } else if (type.isComposite()) {
      row.set("typtype", 'c').set("typrelid", object.oid());
    }
    if (type.arrayOid() != 0) {
      add(rows, type.array(), namespace);
    }
  }

  /**
   * Returns the modifier that the catalog shows for a column of this type. A domain shows none
   * (-1), because the modifier belongs to its base type.
   */
  static int modifier(Type type) {
    return type.isUserDefined() ? -1 : type.modifier();
  }

  /** The name in {@code pg_type}. */
  static String name(Type type) {
    return type.domain()
        .map(Domain::name)
        .or(() -> type.element().flatMap(Type::domain).map(each -> "_" + each.name()))
        .orElse(type.name());
  }

  @CanIgnoreReturnValue
  private static Rows.Row add(Rows rows, Type type, int namespace) {
    char category = type.category();
    String input =
        isArray(type) ? "array" : category == 'E' ? "enum" : type.isRow() ? "record" : type.name();
    return rows.add()
        .set("oid", type.catalogOid())
        .set("typname", name(type))
        .set("typnamespace", namespace)
        .set("typlen", type.length())
        .set("typbyval", isByValue(type))
        .set("typtype", category == 'E' ? 'e' : category == 'P' || category == 'X' ? 'p' : 'b')
        .set("typcategory", category)
        .set("typispreferred", type.isPreferred())
        .set(
            "typelem",
            type.is(Types.NAME) ? Types.CHAR.oid() : type.element().map(Type::catalogOid).orElse(0))
        .set("typarray", type.arrayOid())
        .set(
            "typinput",
            INPUT_FUNCTIONS.getOrDefault(
                input + "in", INPUT_FUNCTIONS.getOrDefault(input + "_in", 0)))
        .set("typalign", alignment(type))
        .set("typstorage", storage(type))
        .set("typcollation", collation(type));
  }

  static void searchConfigs(Visible visible, Rows rows) {
    SearchConfigs.NAMES.forEach((oid, name) -> rows.add().set("oid", oid).set("cfgname", name));
  }

  static void labels(Visible visible, Rows rows) {
    for (Schema.UserType enumeration : visible.schema().userTypes()) {
      Type type = enumeration.type();
      for (int i = 0; type.domain().isEmpty() && i < type.labels().size(); i++) {
        rows.add()
            .set("oid", RelationRows.memberOid(type.oid(), i))
            .set("enumtypid", type.oid())
            .set("enumsortorder", i + 1f)
            .set("enumlabel", type.labels().get(i));
      }
    }
  }

  /**
   * Whether a type is a true array. False for {@code int2vector} and {@code oidvector}, which have
   * elements, but also array types of their own.
   */
  private static boolean isArray(Type type) {
    return type.element().isPresent() && type.arrayOid() == 0;
  }

  static boolean isByValue(Type type) {
    return type.length() > 0 && type.length() <= Long.BYTES;
  }

  static char alignment(Type type) {
    if (type.element().isPresent()) {
      return alignment(type.element().get()) == 'd' ? 'd' : 'i';
    }
    return switch (type.name()) {
      case "bool", "char", "name", "uuid", "unknown" -> 'c';
      case "int2" -> 's';
      case "interval", "record" -> 'd';
      default -> type.isComposite() || type.length() == Long.BYTES ? 'd' : 'i';
    };
  }

  static char storage(Type type) {
    boolean isPlain = type.length() != -1 || (type.element().isPresent() && !isArray(type));
    return isPlain ? 'p' : type.is(Types.NUMERIC) || type.category() == 'I' ? 'm' : 'x';
  }

  static int collation(Type type) {
    Type element = type.element().orElse(type);
    if (element.is(Types.NAME)) {
      return C_COLLATION;
    }
    return element.category() == 'S' || element.is(Types.PG_NODE_TREE) ? DEFAULT_COLLATION : 0;
  }

  /**
   * Returns the OID in {@code pg_opclass} of the operator class with this name, or 0. Methods that
   * are not inverted use the classes of B-trees.
   */
  static Object operatorClass(IndexMethod method, String wanted) {
    long stored = (method.isInverted() ? method : IndexMethod.BTREE).oid();
    return Declaration.named("pg_opclass").constants().stream()
        .filter(row -> wanted.equals(row.get("opcname")))
        .filter(row ->
            Objects.equals(row.getOrDefault("opcmethod", (long) IndexMethod.BTREE.oid()), stored))
        .map(row -> requireNonNull(row.get("oid")))
        .findFirst()
        .orElse(0L);
  }
}
