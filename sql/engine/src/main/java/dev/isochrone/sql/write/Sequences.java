package dev.isochrone.sql.write;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.access.Actor;
import dev.isochrone.sql.access.Guarded;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Draft;
import dev.isochrone.sql.schema.Relation;
import dev.isochrone.sql.schema.Schema;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.PrivateSequences;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Hands out the values of sequences on one node. Thread-safe.
 *
 * <p>A sequence's position is in a stored row, its <b>counter</b>. The node reserves a block of
 * values by advancing the counter in a transaction of its own, so no rollback repeats them. A block
 * ends when its sequence's definition changes, as it does with {@code setval}. The definition has
 * the last such restart, with a <b>generation</b> that overrides a counter of an earlier one.
 *
 * <p>A <b>regional</b> sequence has a counter in each home, and divides its values among them in
 * <b>stripes</b>. The node uses only the values in the stripe of its region.
 *
 * <p>A sequence that is temporary, or that this transaction has created or restarted, needs no
 * counter. Its position is private to the session, and {@code positionsFor} finds it.
 */
public final class Sequences {
  private static final int SEQUENCES_MAX = 10_000;
  private static final int ATTEMPTS_MAX = 10;

  /** In {@link Context#currentValues}, this key has the OID of the sequence of {@code lastval}. */
  private static final int LAST_USED = 0;

  private final Cache<Integer, SequenceCache> caches =
      CacheBuilder.newBuilder().maximumSize(SEQUENCES_MAX).softValues().build();

  /** Defines {@code nextval}, {@code currval}, {@code lastval} and {@code setval}. */
  public void define(Overloads o) {
    o.scalar("nextval(regclass) int8 volatile", call -> next(context(call), call.integer(0)));
    o.scalar("currval(regclass) int8 volatile", call -> current(context(call), call.integer(0)));
    o.scalar(
        "pg_sequence_last_value(regclass) int8 volatile",
        call -> lastValue(context(call), call.integer(0)).orElse(null));
    o.generator(
        "isochrone_sequence(regclass) (last_value int8, log_cnt int8, is_called bool) volatile",
        call -> {
          SequenceDefinition.Restart position = position(context(call), call.integer(0));
          return List.of(List.of(position.value(), 0L, position.isCalled())).iterator();
        });
    o.scalar("lastval() int8 volatile", call -> last(context(call)));
    o.scalar(
        "setval(regclass, int8) int8 volatile",
        call -> set(context(call), call.integer(0), call.integer(1), true));
    o.scalar(
        "setval(regclass, int8, bool) int8 volatile",
        call -> set(context(call), call.integer(0), call.integer(1), call.<Boolean>get(2)));
  }

  private static Context context(FunctionCall call) {
    return (Context) call.environment();
  }

  /**
   * Runs {@code nextval}. After a serialization failure it tries again, and looks the sequence up
   * anew, because its definition may have changed.
   */
  private long next(Context context, long oid) {
    checkWritable(context, "nextval()");
    for (int attempt = 1; ; attempt++) {
      Sequence sequence = find(context, schema(context), oid, Privilege.USAGE, Privilege.UPDATE);
      try {
        // Use the session's private position if there is one, or else a value that the gateway has
        // drawn ahead for this statement, or else this node's block.
        long value =
            context
                .workspace()
                .positionsFor(sequence)
                .map(own -> take(own, sequence, context.store().region()))
                .or(() -> context.takeDrawnId(sequence))
                .orElseGet(() -> take(context, sequence));
        context.currentValues().put(sequence.oid(), value);
        context.currentValues().put(LAST_USED, oid);
        return value;
      } catch (SqlException e) {
        if (!e.isConflict() || attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /** The regions that {@code nextval} asks for a block; none if the OID is no shared sequence. */
  public static Set<Region> regions(Context context, long oid) {
    return (schema(context).relation((int) oid).orElse(null) instanceof Sequence sequence
            && context.workspace().positionsFor(sequence).isEmpty())
        ? SequenceCounter.near(context, stored(context, sequence)).regions()
        : Set.of();
  }

  /** Takes the next value of this region's stripe from a sequence that only this session uses. */
  private static long take(PrivateSequences own, Sequence sequence, Region here) {
    SequenceDefinition definition = sequence.definition();
    long value = sequence.first(own.position(sequence));
    int stripe = sequence.stripeOf(here);
    while (Stripes.of(value, definition.stripes()) != stripe) {
      value = sequence.after(value);
    }
    own.advance(sequence, value);
    return value;
  }

  private long take(Context context, Sequence sequence) {
    checkReachable(context, sequence);
    return caches
        .asMap()
        .computeIfAbsent(sequence.spec().id(), id -> new SequenceCache())
        .take(context, sequence, () -> stored(context, sequence));
  }

  /**
   * Throws if the sequence's counter is closed, or is in a region that the session may not ask. It
   * does so even if the node still has values, so that the outcome does not depend on chance.
   *
   * <p>The callers have found no private position. If the transaction still has an overlay of the
   * counter's table, it has closed the sequence for a change, and has then rolled that change back.
   */
  private static void checkReachable(Context context, Sequence sequence) {
    if (context.workspace().overlayOf(sequence.spec()).isPresent()) {
      throw SqlState.OBJECT_IN_USE
          .error(
              "sequence \"%s\" is still closed by a change that was rolled back", sequence.name())
          .withHint("End the transaction first.");
    } else if (context.setting("isochrone.regions").equals(Optional.of("local"))) {
      for (Region region : regions(context, sequence.oid())) {
        if (!region.equals(context.store().region())) {
          throw SqlState.INSUFFICIENT_PRIVILEGE
              .error(
                  "isochrone.regions is 'local', but the statement needs %s for sequence \"%s\"",
                  region, sequence.name())
              .withHint("Use ALTER SEQUENCE with SET (locality = 'regional').");
        }
      }
    }
  }

  /** The sequence under its committed name, because the transaction may have renamed it. */
  private static Sequence stored(Context context, Sequence sequence) {
    TableSpec spec = context.workspace().definitions().stored(sequence.spec());
    return new Sequence(
        new SqlObject(spec, sequence.oid(), sequence.schema(), sequence.object().definition()),
        sequence.definition());
  }

  /**
   * Closes a sequence, so that no node can reserve more values until the session's transaction
   * ends. Returns the position after all values that any node may have.
   */
  public static SequenceDefinition.Restart close(Context context, Sequence sequence) {
    context.workspace().close(sequence);
    return context
        .workspace()
        .positionsFor(sequence)
        .map(own -> own.position(sequence))
        .orElseGet(() -> furthest(context, sequence, context.transaction(), Guard.CLOSED));
  }

  /** The furthest value that any node has reserved; empty if the sequence is unused. */
  public static Optional<Long> lastValue(Context context, long oid) {
    return Optional.of(position(context, oid))
        .filter(SequenceDefinition.Restart::isCalled)
        .map(SequenceDefinition.Restart::value);
  }

  /** Reads outside the session's snapshot, as {@code nextval} does. */
  private static SequenceDefinition.Restart position(Context context, long oid) {
    Sequence sequence = find(context, schema(context), oid, Privilege.SELECT);
    Optional<PrivateSequences> own = context.workspace().positionsFor(sequence);
    if (own.isPresent()) {
      return own.get().position(sequence);
    }
    checkReachable(context, sequence);
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), WriteConcern.HOME, context::checkCancelled)) {
      return furthest(context, stored(context, sequence), transaction, Guard.NONE);
    }
  }

  /**
   * The furthest position of all counters of a sequence, in the direction of its increment. If no
   * counter has given out a value, that is the last restart.
   */
  private static SequenceDefinition.Restart furthest(
      Context context, Sequence sequence, SqlTransaction transaction, Guard guard) {
    SequenceDefinition definition = sequence.definition();
    return SequenceCounter.all(context, sequence).stream()
        .map(counter -> counter.read(transaction, guard).position())
        .filter(SequenceDefinition.Restart::isCalled)
        .reduce((one, other) ->
            definition.later(one.value(), other.value()) == one.value() ? one : other)
        .orElse(definition.restart());
  }

  /**
   * Makes a sequence continue after a value. Unlike {@code setval}, it never sets the sequence
   * back.
   */
  public static void skipPast(Context context, int oid, long value) {
    Draft.apply(
        context.store(),
        context.schema(),
        context::checkCancelled,
        draft -> {
          Sequence sequence = find(context, draft.schema(), oid, Privilege.USAGE, Privilege.UPDATE);
          // The new definition ends the blocks that nodes have reserved. It keeps the generation,
          // so the stored counter stays valid.
          draft.put(
              sequence.object(), sequence.definition().with(advance(context, sequence, value)));
          return sequence;
        });
  }

  private static SequenceDefinition.Restart advance(
      Context context, Sequence sequence, long value) {
    SequenceCounter counter = SequenceCounter.near(context, sequence);
    if (counter.lead() > 0) {
      // With a lead, the counter may run ahead of the standbys. A failover could then lose a jump
      // of the counter rows, so the jump goes only into the definition. A reader of the counter
      // takes the definition's position if that is further in the same generation.
      SequenceDefinition.Restart old = sequence.definition().restart();
      return new SequenceDefinition.Restart(
          old.generation(), sequence.definition().later(old.value(), value), /* isCalled= */ true);
    }
    try (var transaction =
        SqlTransaction.beginBounded(
            context.store(), WriteConcern.STANDBYS, context::checkCancelled)) {
      SequenceCounter.State state = counter.read(transaction, Guard.LOCK);
      SequenceDefinition.Restart position = state.position();
      long last = sequence.definition().later(position.value(), value);
      counter.write(transaction, state, last);
      transaction.commit();
      return new SequenceDefinition.Restart(position.generation(), last, /* isCalled= */ true);
    }
  }

  private static long current(Context context, long oid) {
    Sequence sequence = find(context, schema(context), oid, Privilege.USAGE, Privilege.SELECT);
    Long value = context.currentValues().get(sequence.oid());
    if (value == null) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "currval of sequence \"%s\" is not yet defined in this session", sequence.name());
    }
    return value;
  }

  private static long last(Context context) {
    Long oid = context.currentValues().get(LAST_USED);
    if (oid == null || schema(context).relation(oid.intValue()).isEmpty()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "lastval is not yet defined in this session");
    }
    return current(context, oid);
  }

  private static long set(Context context, long oid, long value, boolean isCalled) {
    checkWritable(context, "setval()");
    Function<Draft, Sequence> edit =
        draft -> {
          Sequence sequence = find(context, draft.schema(), oid, Privilege.UPDATE);
          SequenceDefinition definition = sequence.definition();
          if (value < definition.min() || value > definition.max()) {
            throw SqlState.NUMERIC_VALUE_OUT_OF_RANGE.error(
                "setval: value %s is out of bounds for sequence \"%s\" (%s..%s)",
                value, sequence.name(), definition.min(), definition.max());
          }
          draft.put(
              sequence.object(),
              definition.restartedAt(value, isCalled, Setbacks.markOf(context.store())));
          return sequence;
        };
    SqlObject object = find(context, schema(context), oid, Privilege.UPDATE).object();
    // Usually setval takes effect at once. It joins the transaction's DDL instead if the sequence
    // is temporary, or the two would conflict.
    if (Temporary.has(object.spec()) || context.workspace().definitions().involves(object)) {
      var _ = context.transaction(); // Only its end commits or undoes the edit.

      context.workspace().edit(any -> {}, edit);
    } else {
      Draft.apply(context.store(), context.schema(), context::checkCancelled, edit);
    }
    if (isCalled) {
      context.currentValues().put((int) oid, value);
    }
    return value;
  }

  /**
   * The newest schema. The schema of a statement lacks a {@code setval} that has happened since the
   * statement began.
   */
  private static Schema schema(Context context) {
    return context.workspace().schema();
  }

  /** Returns the sequence with an OID, and requires one of these privileges on it. */
  private static Sequence find(Context context, Schema schema, long oid, Privilege... anyOf) {
    Relation relation =
        schema
            .relation((int) oid)
            .orElseThrow(
                () -> SqlState.UNDEFINED_TABLE.error("could not open relation with OID %s", oid));
    if (!(relation instanceof Sequence sequence)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a sequence", relation.name());
    }
    Actor actor = context.authority().current();
    // The writers of a table need no privilege on the sequence of its identity column. That applies
    // to the calls that ask for USAGE, which name it first. So `identified` is the table whose
    // identity column owns this sequence, if the role may insert into it or update it. The store is
    // then told to accept this connection's use of the table. A superuser passes the normal check
    // anyway.
    Optional<Table> identified =
        sequence
            .definition()
            .owner()
            .filter(any -> !actor.isSuperuser() && anyOf[0] == Privilege.USAGE)
            .flatMap(owner ->
                schema
                    .table(owner.table())
                    .filter(table ->
                        table
                            .definition()
                            .column(owner.column())
                            .filter(column -> column.identity() != SqlColumn.Identity.NONE)
                            .isPresent()))
            .filter(table ->
                Stream.of(Privilege.INSERT, Privilege.UPDATE)
                    .anyMatch(each -> actor.holds(Guarded.of(table.object()), each)));
    identified.ifPresentOrElse(
        table -> actor.vouchFor(table.object(), /* isWritten= */ false),
        () -> actor.require(sequence.object(), anyOf));
    return sequence;
  }

  static void checkWritable(Context context, String function) {
    if (context.setting("transaction_read_only").equals(Optional.of("on"))) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute %s in a read-only transaction", function);
    }
  }
}
