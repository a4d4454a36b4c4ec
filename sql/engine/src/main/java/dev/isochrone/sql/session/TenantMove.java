package dev.isochrone.sql.session;

import dev.isochrone.model.Region;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.schema.HomeKeys;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Tenant;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.syntax.Names;
import dev.isochrone.sql.type.Types;
import java.util.List;
import java.util.Map;

/**
 * Moves a tenant to the region that writes it most, for a table whose rows follow their users. It
 * sends the same {@code UPDATE} of the tenant's home column as an operator would. The statement
 * also names the present home, so it changes nothing if the tenant has moved meanwhile.
 */
public record TenantMove(Tenant tenant, Region to) {
  /**
   * Runs the move in a session of its own, and blocks until it ends. Its time is limited, because
   * the tenant's writers wait for it.
   */
  public void run(Store store, Engine engine, int pid) {
    Table table = tenant.table();
    String database = engine.schemaOf(store.tables()).around(table.spec().name()).database().name();
    String text =
        "UPDATE %s.%s SET %s = $1 WHERE %s = $2 AND %3$s = $3"
            .formatted(
                Names.quote(table.schema()), Names.quote(table.name()),
                Names.quote(table.columns().get(table.homePosition()).name()),
                    Names.quote(tenant.idColumn().name()));
    Map<String, String> settings =
        Map.of(
            "database",
            database,
            "application_name",
            "follow-users",
            "lock_timeout",
            "5s",
            "statement_timeout",
            "30s");
    try (Session session =
        new Session(store, engine, pid, "", settings, (row, columns, formats, environment) -> {})) {
      session.beginRequest();
      while (true) {
        try {
          session.prepare(
              "",
              text,
              List.of(Types.TEXT.oid(), tenant.idColumn().type().oid(), Types.TEXT.oid()));
          session.bind(
              "",
              session.statement(""),
              new Object[] {to.name(), tenant.id(), HomeKeys.homeOf(tenant.key())},
              Formats.TEXT,
              0);
          session.execute(session.portal(""), Long.MAX_VALUE, /* isLast= */ true);
          return;
        } catch (SqlException e) {
          if (!session.prepareRepeat(e)) {
            throw e;
          }
        }
      }
    }
  }
}
