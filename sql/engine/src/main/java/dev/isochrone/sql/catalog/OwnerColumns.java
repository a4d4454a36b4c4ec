package dev.isochrone.sql.catalog;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.access.Roles;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.Protection.Flag;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.syntax.Securable;
import java.util.List;
import java.util.Optional;

/**
 * Adds owners, privileges and the flags of row security to the rows that list objects. It runs
 * after the other columns of a system table are filled, and finds each row's object by its OID or
 * name.
 */
record OwnerColumns(Schema schema, Rows.Row row) {
  static void fill(Schema schema, String table, Rows rows) {
    rows.forEach(row -> new OwnerColumns(schema, row).fill(table));
  }

  private void fill(String table) {
    switch (table) {
      case "pg_class" -> byOid("relowner", "relacl").ifPresent(this::setFlags);
      case "pg_type" ->
          byOid("typowner", "typacl")
              .filter(object -> object.kind() != Securable.TYPE)
              .ifPresent(rowType -> row.set("typacl", Optional.empty()));
      case "pg_proc" -> byOid("proowner", "proacl");
      case "pg_collation" -> byOid("collowner", "");
      case "pg_extension" -> byOid("extowner", "");
      case "pg_database" ->
          set("datdba", "datacl", Guarded.ofDatabase(schema, (String) row.get("datname")));
      case "pg_namespace" ->
          namespace("nspname").ifPresent(found -> set("nspowner", "nspacl", found));
      case "schemata" ->
          namespace("schema_name").ifPresent(found -> row.set("schema_owner", found.owner()));
      case "pg_tables" ->
          byName("table")
              .ifPresent(
                  found -> row.set("rowsecurity", found.protection().has(Flag.ROW_SECURITY)));
      case "pg_views" -> byName("view");
      case "pg_matviews" -> byName("matview");
      case "pg_sequences" -> byName("sequence");
      default -> {}
    }
  }

  private Optional<Guarded> namespace(String column) {
    return schema.namespace((String) row.get(column)).map(found -> Guarded.of(schema, found));
  }

  /**
   * Sets the columns with these names for the object with the row's OID, and returns that object.
   * An index or array type gets only the owner of the object to which it belongs, and the result is
   * empty.
   *
   * @param acl empty if the system table has no column for privileges
   */
  @CanIgnoreReturnValue
  private Optional<Guarded> byOid(String owner, String acl) {
    int oid = ((Long) row.get("oid")).intValue();
    Optional<SqlObject> object = schema.objectWithOid(oid);
    object.ifPresent(found -> set(owner, found.oid() == oid ? acl : "", Guarded.of(found)));
    return object.filter(found -> found.oid() == oid).map(Guarded::of);
  }

  @CanIgnoreReturnValue
  private Optional<Guarded> byName(String prefix) {
    Optional<Guarded> object =
        schema
            .relation((String) row.get("schemaname"), (String) row.get(prefix + "name"))
            .map(relation -> Guarded.of(schema, relation));
    object.ifPresent(found -> row.set(prefix + "owner", found.owner()));
    return object;
  }

  private void set(String owner, String acl, Guarded object) {
    row.set(owner, Roles.oidOf(object.owner()));
    if (!acl.isEmpty()) {
      row.set(acl, object.shownAcl().map(AccessFunctions::print));
    }
  }

  private void setFlags(Guarded relation) {
    Protection protection = relation.protection();
    row.set("relrowsecurity", protection.has(Flag.ROW_SECURITY) && row.get("relkind").equals("r"))
        .set("relforcerowsecurity", protection.has(Flag.FORCED));
    if (protection.has(Flag.INVOKER)) {
      row.set("reloptions", List.of("security_invoker=true"));
    }
  }
}
