package dev.isochrone.sql.catalog;

import com.google.common.collect.ImmutableMap;
import dev.isochrone.sql.function.Routines;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.plan.Library;
import dev.isochrone.sql.plan.SystemTable;
import dev.isochrone.sql.schema.Index;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.type.Type;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The entry point to the system tables and their functions, and to the names behind {@code
 * regclass} and its like. The resource {@code catalog.sql} declares the tables; their rows are
 * computed from the schema at each read.
 */
public final class Catalog {
  /**
   * What computes the rows of each system table. Other tables have only the rows that {@code
   * catalog.sql} inserts.
   */
  private static final ImmutableMap<String, BiConsumer<Visible, Rows>> SOURCES =
      ImmutableMap.<String, BiConsumer<Visible, Rows>>builder()
          .put("pg_class", RelationRows::classes)
          .put("pg_attribute", RelationRows::attributes)
          .put("pg_attrdef", RelationRows::defaults)
          .put("pg_sequence", RelationRows::sequences)
          .put("pg_sequences", StatisticRows::sequences)
          .put("pg_stat_all_tables", StatisticRows::tablesWithCounts)
          .put("pg_stat_user_tables", StatisticRows::tablesWithCounts)
          .put("pg_statio_all_tables", StatisticRows::tables)
          .put("pg_statio_user_tables", StatisticRows::tables)
          .put("pg_stat_all_indexes", StatisticRows::indexes)
          .put("pg_stat_user_indexes", StatisticRows::indexes)
          .put("pg_stat_database", StatisticRows::databases)
          .put("pg_stat_bgwriter", (_, rows) -> rows.add().set("stats_reset", Instant.EPOCH))
          .put("pg_depend", DependencyRows::dependencies)
          .put("pg_rewrite", DependencyRows::rules)
          .put("check_constraints", StandardConstraintRows::checks)
          .put("pg_tables", RelationRows::tables)
          .put("pg_views", RelationRows::views)
          .put("pg_matviews", RelationRows::materializedViews)
          .put("pg_inherits", PartitionRows::inherits)
          .put("pg_partitioned_table", PartitionRows::tables)
          .put("pg_trigger", TriggerRows::triggers)
          .put("triggers", TriggerRows::events)
          .put("pg_index", PartRows::indexes)
          .put("pg_indexes", PartRows::indexDefinitions)
          .put("pg_constraint", PartRows::constraints)
          .put("pg_type", TypeRows::types)
          .put("pg_collation", AddOnRows::collations)
          .put("pg_extension", AddOnRows::extensions)
          .put("pg_available_extensions", AddOnRows::availableExtensions)
          .put("pg_enum", TypeRows::labels)
          .put("pg_ts_config", TypeRows::searchConfigs)
          .put("pg_description", Comments::rows)
          .put("pg_database", DatabaseRows::databases)
          .put("pg_db_role_setting", DatabaseRows::loginSettings)
          .put("pg_namespace", DatabaseRows::namespaces)
          .put("pg_roles", RoleRows::roles)
          .put("pg_user", RoleRows::users)
          .put("pg_auth_members", RoleRows::members)
          .put("pg_default_acl", RoleRows::defaults)
          .put("pg_policy", RoleRows::policies)
          .put("pg_policies", RoleRows::policyDefinitions)
          .put("table_privileges", RoleRows::tablePrivileges)
          .put("column_privileges", RoleRows::columnPrivileges)
          .put("role_column_grants", RoleRows::columnPrivileges)
          .put("role_table_grants", RoleRows::tablePrivileges)
          .put("pg_settings", SettingRows::settings)
          .put("pg_timezone_names", SettingRows::timeZones)
          .put("pg_locks", LockRows::rows)
          .put("pg_stat_activity", ActivityRows::sessions)
          .put("pg_stat_statements", ActivityRows::statements)
          .put("isochrone_locality_advice", LocalityRows::advice)
          .put("isochrone_locality_forecast", LocalityForecast::rows)
          .put("isochrone_missing_homes", LocalityRows::missingHomes)
          .put("isochrone_remote_statements", LocalityRows::remoteStatements)
          .put("pg_proc", FunctionRows::procedures)
          .put("routines", FunctionRows::routines)
          .put("parameters", FunctionRows::parameters)
          .put("schemata", StandardRows::schemata)
          .put("tables", StandardRows::tables)
          .put("columns", StandardRows::columns)
          .put("attributes", StandardRows::attributes)
          .put("domains", DomainRows::domains)
          .put("domain_constraints", DomainRows::standardConstraints)
          .put("views", StandardRows::views)
          .put("sequences", StandardRows::sequences)
          .put("table_constraints", StandardConstraintRows::constraints)
          .put("key_column_usage", StandardConstraintRows::keyColumns)
          .put("constraint_column_usage", StandardConstraintRows::usedColumns)
          .put("referential_constraints", StandardConstraintRows::references)
          .buildOrThrow();

  private Catalog() {}

  /** The given routines with those of the catalog, and its tables. */
  public static Library library(Routines others) {
    List<SystemTable> tables = Declaration.ALL.values().stream().map(Catalog::table).toList();
    Routines routines =
        others
            .with(SessionFunctions::define)
            .with(AccessFunctions::define)
            .with(RightsReport::define)
            .with(ObjectFunctions::define)
            .with(Sizes::define)
            .with(PartitionRows::define)
            .with(FunctionTexts::define)
            .with(ActivityRows::define)
            .with(SignalFunctions::define);
    return new DefinitionTexts(new Library(routines, tables)).library();
  }

  /** See {@link dev.isochrone.sql.type.Environment#oidOf}. */
  public static long oidOf(Context context, int regTypeOid, String name) {
    return new ObjectNames(new Visible(context)).oidOf(regTypeOid, name);
  }

  /** See {@link dev.isochrone.sql.type.Environment#nameOf}. */
  public static String nameOf(Context context, int regTypeOid, long oid) {
    return new ObjectNames(new Visible(context)).nameOf(regTypeOid, oid);
  }

  /**
   * Whether the session seems to be pg_dump, by the settings that pg_dump makes: a read-only
   * transaction, no row security, no synchronized scans, and an empty search path. {@code
   * synchronize_seqscans} tells pg_dump apart from a function that hardens its settings, and from a
   * session that has run a dump's script.
   */
  public static boolean isDump(UnaryOperator<String> settings) {
    return settings.apply("row_security").equals("off")
        && settings.apply("synchronize_seqscans").equals("off")
        && settings.apply("transaction_read_only").equals("on")
        && Set.of("", "\"\"").contains(settings.apply("search_path"));
  }

  /** Refuses a table that a dump locks, if the dump would lack a part of it. */
  public static void checkDumpable(Context context, Table table) {
    new DumpGaps(new Visible(context)).check(table);
  }

  /** The statement that would create an index in this session. */
  public static String definitionOf(Context context, Index index) {
    return DefinitionTexts.index(new Visible(context), index, /* isPretty= */ false);
  }

  /**
   * A system table whose rows are computed at each read. {@code keys} are the OIDs or names that
   * the query looks up, if any. A table outside {@code pg_catalog} is in {@code
   * information_schema}, which hides the objects that the role can't use.
   */
  private static SystemTable table(Declaration declared) {
    BiConsumer<Visible, Rows> source = SOURCES.getOrDefault(declared.name(), (visible, rows) -> {});
    return new SystemTable(
        declared.oid(),
        declared.schema(),
        declared.name(),
        declared.columns().stream().map(each -> new Type.Field(each.name(), each.type())).toList(),
        declared.keys(),
        (context, keys) -> {
          Rows rows = new Rows(declared, context.schema().database().name());
          source.accept(
              new Visible(context, keys, !declared.schema().equals(Visible.CATALOG)), rows);
          OwnerColumns.fill(context.schema(), declared.name(), rows);
          return rows.all();
        });
  }
}
