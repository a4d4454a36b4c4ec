package dev.isochrone.sql.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.schema.AddOn;
import dev.isochrone.sql.schema.Extension;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Collations;
import dev.isochrone.sql.type.Type;
import java.util.Optional;

/**
 * Fills the catalog tables about <b>add-ons</b>, which are collations and extensions: {@code
 * pg_collation}, {@code pg_extension} and {@code pg_available_extensions}. {@link Visible} gives
 * the objects that the session may see.
 */
final class AddOnRows {
  private static final int C_OID = 950;
  private static final int FIRST_LOCALE_OID = 12_338;
  static final int PLPGSQL_OID = 13_563;

  private AddOnRows() {}

  /** The catalog table that lists an add-on. */
  static String catalogOf(SqlObject addOn) {
    return addOn.definition().body() instanceof Extension ? "pg_extension" : "pg_collation";
  }

  /**
   * The OID of the collation of a column with this type: one that a user has created, a built-in
   * one, or else the type's default.
   */
  static int collationOf(Visible visible, Type type) {
    return type.asColumn()
        .collation()
        .map(own ->
            visible
                .schema()
                .collationObject(own.schema(), own.name())
                .map(SqlObject::oid)
                .orElseGet(() -> builtInOid(Collations.all().indexOf(own))))
        .orElse(TypeRows.collation(type));
  }

  /**
   * Returns the OID of the built-in collation at this position of {@code Collations.all()}. Only
   * the first two, C and POSIX, have fixed OIDs in PostgreSQL.
   */
  private static int builtInOid(int position) {
    return position + (position < 2 ? C_OID : FIRST_LOCALE_OID);
  }

  static void collations(Visible visible, Rows rows) {
    for (int i = 0; i < Collations.all().size(); i++) {
      add(rows, builtInOid(i), Collations.all().get(i));
    }
    for (SqlObject object : visible.schema().addOns(AddOn.OfCollation.class)) {
      add(rows, object.oid(), ((AddOn.OfCollation) object.definition().body()).collation())
          .set("collnamespace", visible.namespace(object.schema()));
    }
  }

  @CanIgnoreReturnValue
  private static Rows.Row add(Rows rows, int oid, Collation collation) {
    Rows.Row row =
        rows.add()
            .set("oid", oid)
            .set("collname", collation.name())
            .set("collprovider", collation.isIcu() ? 'i' : 'c')
            .set("collisdeterministic", collation.isDeterministic())
            .set("collversion", collation.version());
    return collation.isIcu()
        ? row.set("colliculocale", collation.locale())
        : row.set("collcollate", collation.locale()).set("collctype", collation.locale());
  }

  static void extensions(Visible visible, Rows rows) {
    add(rows, PLPGSQL_OID, visible.namespace(Visible.CATALOG), Extension.PLPGSQL);
    for (SqlObject object : visible.schema().addOns(Extension.class)) {
      add(
          rows,
          object.oid(),
          visible.namespace(object.schema()),
          (Extension) object.definition().body());
    }
  }

  private static void add(Rows rows, int oid, int namespace, Extension extension) {
    rows.add()
        .set("oid", oid)
        .set("extname", extension.sqlName())
        .set("extnamespace", namespace)
        .set("extrelocatable", false)
        .set("extversion", extension.version());
  }

  static void availableExtensions(Visible visible, Rows rows) {
    for (Extension each : Extension.values()) {
      boolean isInstalled =
          each == Extension.PLPGSQL || visible.schema().extension(each).isPresent();
      rows.add()
          .set("name", each.sqlName())
          .set("default_version", each.version())
          .set("installed_version", Optional.of(each.version()).filter(any -> isInstalled))
          .set("comment", each.comment());
    }
  }
}
