package dev.isochrone.sql.dml;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import dev.isochrone.sql.bind.Binding;
import dev.isochrone.sql.bind.PlannedCall;
import dev.isochrone.sql.bind.Queries;
import dev.isochrone.sql.bind.QueryBinder;
import dev.isochrone.sql.bind.Rows;
import dev.isochrone.sql.bind.Scope;
import dev.isochrone.sql.dml.WriteBinder.Role;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.syntax.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Binds one query or write, with the writes of its {@code WITH} clause. */
final class StatementBinder {
  private final Binding binding;
  private final List<PlannedWrite> writes = new ArrayList<>();

  /** The writes whose returned rows the statement reads. */
  private final Set<PlannedWrite> used = Sets.newIdentityHashSet();

  StatementBinder(Binding binding) {
    this.binding = binding;
  }

  Command bind(Statement statement) {
    if (statement instanceof Control.Call call) {
      return PlannedCall.bind(binding, call.procedure());
    }
    Command main =
        statement instanceof Write write
            ? bindWrite(
                write,
                Scope.of(binding.resolver().context().variables()),
                this::bindCommon,
                write.with().hasWrites() ? Role.MAIN : Role.ALONE)
            : Queries.plan(binding, (Query) statement, this::bindCommon);
    // A statement must not see what its functions write, and its stable functions must not see its
    // writes. WritesInWith hides the writes of each part from the others, so such a statement is
    // wrapped in it even if its WITH has no writes.
    CallSite.Effect effect = binding.site().effect();
    boolean hidesWrites =
        effect == CallSite.Effect.WRITE
            || (effect == CallSite.Effect.READ && statement instanceof Write);
    // The writes whose rows are read run before the main part. The others run after it, the last
    // one first, as in PostgreSQL.
    return (writes.isEmpty() && !hidesWrites)
        ? main
        : new WritesInWith(
            binding.resolver().library(),
            writes.stream().filter(used::contains).toList(),
            main,
            Lists.reverse(writes).stream().filter(each -> !used.contains(each)).toList(),
            binding.slotCount(),
            effect);
  }

  private PlannedWrite bindWrite(Write write, Scope outer, QueryBinder.Writes inner, Role role) {
    return new QueryBinder(binding, outer)
        .with(write.with(), inner, scope -> new WriteBinder(binding, scope, write, role).bind());
  }

  /**
   * Binds a write in {@code WITH}. The result is called for each mention of its name, and gives the
   * rows that the write returns.
   */
  private Supplier<Rows> bindCommon(Query.CommonTable table, Scope scope) {
    PlannedWrite write =
        bindWrite((Write) table.statement(), scope, QueryBinder.Writes.REFUSED, Role.IN_WITH);
    writes.add(write);
    Rows returned =
        new Rows(write.target(), write.returning()).rename(table.name(), table.columns());
    return () -> {
      if (write.returning().isEmpty()) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "WITH query \"%s\" does not have a RETURNING clause", table.name());
      }
      used.add(write);
      return returned.alike(
          binding,
          slots ->
              new WritesInWith.Returned(
                  table.name(), run -> WritesInWith.rowsOf(write, run), slots));
    };
  }
}
