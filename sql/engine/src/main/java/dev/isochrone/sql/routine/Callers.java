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
 * The stack of statements that are waiting for functions which they have called. It has two jobs.
 *
 * <p>It keeps a function's DDL away from the tables that a waiting statement uses.
 *
 * <p>It also keeps functions from taking values out of a residency domain. A table is
 * <b>resident</b> if it has such a domain. Once a function may have values of that table in its
 * variables, the table is <b>carried</b>. Later statements may then write only tables within the
 * domain, and their reads are checked too, because a lookup sends values. For example, after {@code
 * SELECT email INTO v FROM eu_users}, a function can't insert anything into a table without
 * residency.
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

  /** Called when a client's statement starts. No variable of a function is left then. */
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
    // A function without a result gives nothing to its caller, so what it has read is no longer
    // carried. Otherwise the caller can write the result to its targets, or look it up in the
    // tables that it reads. The targets must be within the domains of all carried tables. The reads
    // are checked only against the tables that the function has added to those in `passed`.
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

  /** Refuses a write to this table if it is stored outside the domain of a carried table. */
  void checkTarget(Table table) {
    Residency.requireKept(carried, table);
  }

  /**
   * Runs a statement of a function, after checking its tables against the carried ones. Its own
   * resident tables are carried afterwards if the function gets its rows, or if it fails, because
   * an error can show values too.
   *
   * <p>It also tells the session's channels of {@code NOTIFY} about the carried tables. The
   * channels know which domains the present transaction has used, but a procedure can commit and
   * keep its variables.
   *
   * @param tables the statement's tables, and whether it writes them
   */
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

  /**
   * Runs DDL of a function, and fails if it changes a table that a waiting statement has planned
   * for.
   *
   * <p>{@code TRUNCATE} is checked before it runs. It is refused if a waiting statement uses a
   * named table or a partition of one, and with {@code CASCADE} if such a statement uses any table.
   * All DDL is also checked after it has run, by comparing the definitions of the used tables with
   * those from before.
   *
   * @param isComputed whether the text comes from {@code EXECUTE}, and so could contain carried
   *     values
   */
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
