package dev.isochrone.sql.session;

import com.google.common.collect.Lists;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.catalog.Catalog;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.View;
import dev.isochrone.sql.store.FormatChecks;
import dev.isochrone.sql.store.LockName;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Write;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * {@code LOCK}, and the functions for advisory locks.
 *
 * <p>Besides the privileges of SQL, the cluster's grants apply. {@code store().admit} checks them
 * and audits the request, but takes no lock.
 */
final class LockStatements {
  /** The value of the type void. */
  private static final String VOID = "";

  private LockStatements() {}

  /** Runs {@code LOCK}. */
  static void run(Control.Lock lock, SessionContext context) {
    requireLevel(context, "LOCK");

    for (QualifiedName name : lock.tables()) {
      withCurrent(
          name,
          context,
          relation -> {
            if (!(relation instanceof View) && !isPlainTable(relation)) {
              throw SqlState.WRONG_OBJECT_TYPE.error(
                  "cannot lock relation \"%s\"", relation.name());
            }
            lockRelation(relation, lock, context);
            if (!name.isOnly()
                && context.schema().relation(relation.oid()).orElse(null) instanceof Table table) {
              table.partitions().forEach(each -> lockPartition(each, lock, context));
            }
          });
    }
  }

  /**
   * Checks the privileges for {@code COPY FROM}, and locks its table. Other statements do that
   * through their plans, but {@code COPY} has none.
   */
  static void lockTarget(Control.CopyIn copy, SessionContext context) {
    withCurrent(
        copy.table(),
        context,
        relation -> {
          if (relation instanceof Table table) {
            Actor actor = context.authority().current();
            actor.requireUsage(context.schema(), table.object());
            List<String> named = Lists.transform(copy.columns(), Write.Target::name);
            actor.requireOnColumns(
                table.object(),
                Privilege.INSERT,
                (named.isEmpty() ? table.visibleColumns() : table.columns())
                    .stream()
                        .filter(column -> named.isEmpty() || named.contains(column.name()))
                        .map(SqlColumn::number)
                        .toList());
            if (actor.isRestricted(table)) {
              throw SqlException.notSupported("COPY FROM with row-level security")
                  .withHint("Use INSERT statements instead.");
            }
            for (Table each : table.withPartitions()) {
              context.store().checkWriter(each.spec().id());
              context.locks().lockTable(each.spec(), LockMode.ROW_EXCLUSIVE);
            }
          }
        });
  }

  /**
   * Resolves a name and locks its relation. Repeats that until the name still means the locked
   * relation, because a name may mean another table after a wait for the lock.
   */
  private static void withCurrent(
      QualifiedName name, SessionContext context, Consumer<Relation> lock) {
    Resolver resolver = new Resolver(context.library(), context);
    Relation relation;
    do {
      relation = resolver.relation(name);
      lock.accept(relation);
    } while (resolver.relation(name).spec().id() != relation.spec().id());
  }

  /**
   * Requires {@code UPDATE}, {@code DELETE} or {@code TRUNCATE} on a table. For two weak modes,
   * {@code SELECT} or {@code INSERT} also suffices.
   */
  private static void authorize(Context context, SqlObject table, LockMode mode) {
    Actor actor = context.authority().current();
    Privilege wanted =
        mode == LockMode.ACCESS_SHARE
            ? Privilege.SELECT
            : mode == LockMode.ROW_EXCLUSIVE ? Privilege.INSERT : Privilege.UPDATE;
    // If the role is the connection's own user, has no SQL privilege at all on the table, and the
    // engine has not taken over the table's checks (vouched for it), this check is skipped. The
    // store then checks the user's grants instead, in `admit`. In every other case the engine
    // checks the privileges.
    if (!actor.isCaller()
        || context.store().access().isVouchedFor(table.spec())
        || Stream.of(Privilege.values()).anyMatch(each -> actor.holds(Guarded.of(table), each))) {
      actor.require(table, wanted, Privilege.UPDATE, Privilege.DELETE, Privilege.TRUNCATE);
    }
  }

  private static boolean isPlainTable(Relation relation) {
    return relation instanceof Table table && table.materialization().isEmpty();
  }

  /**
   * Locks a table, or all tables that a view uses; the keys of {@code view.widths()} are the OIDs
   * of the relations that it reads. A temporary or new table needs no lock, because no other
   * session knows it.
   */
  private static void lockRelation(Relation relation, Control.Lock lock, Context context) {
    if (relation instanceof View view) {
      view.widths().keySet().stream()
          .sorted()
          .flatMap(oid -> context.schema().relation(oid).stream())
          .forEach(used -> lockRelation(used, lock, context));
    } else if (isPlainTable(relation) && !context.workspace().isPrivate(relation.spec())) {
      NamedLock wanted = new NamedLock(LockName.ofTable(relation.spec().id()), lock.mode());
      authorize(context, ((Table) relation).object(), lock.mode());
      context.store().admit(wanted);
      Catalog.checkDumpable(context, (Table) relation);
      if (lock.mode().excludesWriters() && !relation.spec().attributes().hasDefinition()) {
        throw SqlException.notSupported("this mode of LOCK for a table that SQL has not defined")
            .withDetail("Writes through gRPC would not wait for it.");
      } else if (lock.mode().excludesWriters() && relation.spec().isMultiMaster()) {
        throw SqlException.notSupported("this mode of LOCK for a multi-master table")
            .withDetail("A region that is cut off would not wait for it.");
      } else if (!context.locks().lockForTransaction(wanted, !lock.isNoWait())) {
        throw SqlState.LOCK_NOT_AVAILABLE.error(
            "could not obtain lock on relation \"%s\"", relation.name());
      }
    }
  }

  /**
   * Locks a partition of a partitioned table. It checks no SQL privilege, because the right to lock
   * the parent suffices.
   */
  private static void lockPartition(Table partition, Control.Lock lock, Context context) {
    NamedLock wanted = new NamedLock(LockName.ofTable(partition.spec().id()), lock.mode());
    if (!context.workspace().isPrivate(partition.spec())) {
      context.store().admit(wanted);
      if (!context.locks().lockForTransaction(wanted, !lock.isNoWait())) {
        throw SqlState.LOCK_NOT_AVAILABLE.error(
            "could not obtain lock on relation \"%s\"", partition.name());
      }
    }
  }

  /**
   * Defines {@code pg_advisory_lock} and its variants: shared or exclusive, with one key or two,
   * waiting or not, and for the session or the transaction.
   */
  static void define(Overloads functions) {
    for (LockMode mode : List.of(LockMode.EXCLUSIVE, LockMode.SHARE)) {
      String suffix = mode == LockMode.SHARE ? "_shared" : "";
      defineForKey(
          functions,
          suffix + "(int8)",
          call -> new NamedLock(nameOf(call, LockName.Kind.ADVISORY, call.integer(0)), mode));
      defineForKey(functions, suffix + "(int4, int4)", call -> new NamedLock(pairOf(call), mode));
    }
    functions.scalar(
        "pg_advisory_unlock_all() void volatile",
        call -> {
          contextOf(call).locks().unlockAll();
          return VOID;
        });
  }

  private static LockName nameOf(FunctionCall call, LockName.Kind kind, long key) {
    return new LockName(kind, key, contextOf(call).schema().database().oid());
  }

  private static LockName pairOf(FunctionCall call) {
    return nameOf(
        call,
        LockName.Kind.ADVISORY_PAIR,
        (call.integer(0) << 32) | (call.integer(1) & 0xFFFF_FFFFL));
  }

  private static void defineForKey(
      Overloads functions, String suffix, Function<FunctionCall, NamedLock> lockOf) {
    for (String name : List.of("advisory_lock", "advisory_xact_lock")) {
      boolean isForSession = name.equals("advisory_lock");
      functions.scalar(
          "pg_try_" + name + suffix + " bool volatile",
          call -> lock(contextOf(call), lockOf.apply(call), isForSession, /* waits= */ false));
      functions.scalar(
          "pg_" + name + suffix + " void volatile",
          call -> {
            var _ = lock(contextOf(call), lockOf.apply(call), isForSession, /* waits= */ true);
            return VOID;
          });
    }
    functions.scalar(
        "pg_advisory_unlock" + suffix + " bool volatile",
        call -> unlock(contextOf(call), lockOf.apply(call)));
  }

  private static boolean lock(
      Context context, NamedLock lock, boolean isForSession, boolean waits) {
    requireLevel(context, "an advisory lock");
    context.store().admit(lock);
    return isForSession
        ? context.locks().lockForSession(lock, waits)
        : context.locks().lockForTransaction(lock, waits);
  }

  private static boolean unlock(Context context, NamedLock lock) {
    boolean wasHeld = context.locks().unlock(lock);
    if (!wasHeld) {
      context.notice(
          SqlState.WARNING.error("you don't own a lock of type %s", lock.mode().label()));
    }
    return wasHeld;
  }

  private static void requireLevel(Context context, String what) {
    FormatChecks.require(context.store(), FormatFeature.NAMED_LOCKS, what);
  }

  private static Context contextOf(FunctionCall call) {
    return (Context) call.environment();
  }
}
