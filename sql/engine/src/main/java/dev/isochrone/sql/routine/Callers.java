package dev.isochrone.sql.routine;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import dev.isochrone.sql.bind.Residency;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.CallSite;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Reference;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.syntax.Definition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The statements that are waiting for functions. It protects their tables from DDL, and keeps
 * functions from carrying resident rows out of their domain.
 */
final class Callers {
  private static final int DEPTH_MAX = 100;

  private final Context context;
  private final Deque<CallSite> sites = new ArrayDeque<>();

  /** The resident tables whose values may be in variables or results. */
  private ImmutableSet<Table> carried = ImmutableSet.of();

  Callers(Context context) {
    this.context = context;
  }

  void onStatement() {
    carried = ImmutableSet.of();
  }

  /**
   * Runs a function.
   *
   * @param passesRows whether its arguments may come from the caller's tables
   * @param usesResult whether the caller gets values back
   */
  void call(CallSite site, BooleanSupplier passesRows, boolean usesResult, Runnable body) {
    if (sites.size() == DEPTH_MAX) {
      throw tooDeep();
    }
    ImmutableSet<Table> outer = carried;
    if (Iterables.any(site.tables(), Residency::isResident) && passesRows.getAsBoolean()) {
      carry(site.tables());
    }
    ImmutableSet<Table> passed = carried;
    sites.push(site);
    try {
      body.run();
    } catch (StackOverflowError e) {
      if (sites.size() > 1) {
        throw e; // No handler may continue after it.
      }
      throw tooDeep();
    } finally {
      sites.pop();
    }
    if (!usesResult) {
      carried = outer;
    } else if (!carried.isEmpty()) {
      site.targets().forEach(this::checkTarget);
      site.reads()
          .forEach(read ->
              Residency.requireNear(Sets.difference(carried, passed), read, context.store()));
    }
  }

  private static SqlException tooDeep() {
    return SqlState.STATEMENT_TOO_COMPLEX
        .error("stack depth limit exceeded")
        .withHint("Functions and triggers nest at most " + DEPTH_MAX + " levels deep.");
  }

  void checkTarget(Table table) {
    Residency.requireKept(carried, table);
  }

  /** Runs a statement of a function. Its rows and errors can show values of its tables. */
  Returned run(Map<Table, Boolean> tables, boolean usesRows, Supplier<Returned> statement) {
    ImmutableSet<Table> outer = carried;
    if (!outer.isEmpty()) {
      outer.forEach(context.workspace().channels()::onUse); // Variables outlast a COMMIT.

      tables.forEach((table, isWritten) -> {
        if (isWritten) {
          checkTarget(table);
        } else {
          Residency.requireNear(outer, table, context.store());
        }
      });
    }
    Returned returned;
    try {
      returned = statement.get();
    } finally {
      carry(tables.keySet());
    }
    carried = (usesRows && returned.type().isPresent()) ? carried : outer;
    return returned;
  }

  private void carry(Iterable<Table> tables) {
    for (Table table : tables) {
      if (Residency.isResident(table)
          && carried.stream().noneMatch(each -> each.oid() == table.oid())) {
        carried = ImmutableSet.<Table>builder().addAll(carried).add(table).build();
      }
    }
  }

  /** Runs DDL, unless it would change what a waiting statement has planned for. */
  Returned define(
      Definition statement, boolean isComputed, Resolver resolver, Supplier<Returned> work) {
    if (isComputed && !carried.isEmpty() && !(statement instanceof Definition.Truncate)) {
      throw SqlState.INSUFFICIENT_PRIVILEGE
          .error(
              "a function that has read \"%s\" cannot compute DDL, because all regions store the schema",
              carried.iterator().next().name())
          .withHint("Run the DDL before you read resident rows, or send it from the client.");
    } else if (statement instanceof Definition.Truncate truncate) {
      requireUnused(
          CallSite::tables,
          table ->
              truncate.isCascade()
                  || truncate.tables().stream()
                      .map(resolver::relation)
                      .anyMatch(named ->
                          named.oid() == table.oid()
                              || table
                                  .partitionParent()
                                  .filter(parent -> parent.oid() == named.oid())
                                  .isPresent()));
    }

    Schema before = context.schema();
    // A write reaches the children of its tables, with the indexes that they had at its start.
    Traverser<Table> children =
        Traverser.forGraph(
            parent -> Lists.transform(before.referencesTo(parent), Reference::child));
    try (Returned returned = work.get()) {
      requireUnused(
          site -> Iterables.concat(site.reads(), children.breadthFirst(site.targets())),
          table ->
              !before
                  .objectWithOid(table.oid())
                  .equals(context.schema().objectWithOid(table.oid())));
      return returned;
    }
  }

  private void requireUnused(Function<CallSite, Iterable<Table>> used, Predicate<Table> isChanged) {
    for (CallSite site : sites) {
      for (Table table : used.apply(site)) {
        if (isChanged.test(table)) {
          throw SqlState.OBJECT_IN_USE.error(
              "cannot change \"%s\" because it is being used by active queries in this session",
              table.name());
        }
      }
    }
  }
}
