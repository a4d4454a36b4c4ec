package dev.isochrone.sql.write;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.model.Region;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.model.table.TableSpec;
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
import dev.isochrone.sql.schema.SqlObject;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.workspace.PrivateSchema;
import dev.isochrone.sql.workspace.PrivateSequences;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the values of sequences on one node. Thread-safe.
 *
 * <p>The node reserves a block of values in a transaction of its own, so no rollback repeats them.
 * A block ends when its sequence's definition changes, as it does with {@code setval}. Of a
 * regional sequence, the node uses only the values in the stripe of its region.
 */
public final class Sequences {
  private static final int SEQUENCES_MAX = 10_000;
  private static final int ATTEMPTS_MAX = 10;
  private static final long LOCK_WAIT_MILLIS = 50;

  /** In {@link Context#currentValues}, this key has the OID of the sequence of {@code lastval}. */
  private static final int LAST_USED = 0;

  /** The values that this node may still use. The lock guards the other fields. */
  private static final class Block {
    final Lock lock = new ReentrantLock();
    @Nullable SequenceDefinition definition;
    long next;
    long left;
  }

  private final Cache<Integer, Block> blocks =
      CacheBuilder.newBuilder().maximumSize(SEQUENCES_MAX).build();

  /** Defines {@code nextval}, {@code currval}, {@code lastval} and {@code setval}. */
  public void define(Overloads o) {
    o.scalar("nextval(regclass) int8 volatile", call -> next(context(call), call.integer(0)));
    o.scalar("currval(regclass) int8 volatile", call -> current(context(call), call.integer(0)));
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

  private long next(Context context, long oid) {
    checkWritable(context, "nextval()");
    for (int attempt = 1; ; attempt++) {
      Sequence sequence = find(context, schema(context), oid);
      try {
        long value =
            context
                .workspace()
                .positionsFor(sequence)
                .map(own -> take(own, sequence, context.store().region()))
                .orElseGet(() -> take(context, sequence));
        context.currentValues().put(sequence.oid(), value);
        context.currentValues().put(LAST_USED, oid);
        return value;
      } catch (SqlException e) {
        if (e.state() != SqlState.SERIALIZATION_FAILURE || attempt == ATTEMPTS_MAX) {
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

  private static long take(PrivateSequences own, Sequence sequence, Region here) {
    SequenceDefinition definition = sequence.definition();
    long value = first(sequence, own.position(sequence));
    int stripe = definition.stripeOf(here);
    while (Stripes.of(value, definition.stripes()) != stripe) {
      value = after(sequence, value);
    }
    own.advance(sequence, value);
    return value;
  }

  private long take(Context context, Sequence sequence) {
    checkReachable(context, sequence);
    SequenceDefinition definition = sequence.definition().ownedBy(Optional.empty());
    Block block = blocks.asMap().computeIfAbsent(sequence.spec().id(), id -> new Block());
    while (!Uninterruptibles.tryLockUninterruptibly(
        block.lock, LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      context.checkCancelled();
    }
    try {
      int stripes = definition.stripes();
      int stripe = definition.stripeOf(context.store().region());
      block.left = definition.equals(block.definition) ? block.left : 0;
      block.definition = definition;
      long value;
      do {
        if (block.left == 0) {
          reserve(context, stored(context, sequence), block);
        }
        value = block.next;
        block.left--;
        block.next += definition.increment();
      } while (Stripes.of(value, stripes) != stripe);
      return value;
    } finally {
      block.lock.unlock();
    }
  }

  /** Refuses every call that could need a block, so that the outcome does not depend on chance. */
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

  /** The transaction may have renamed the sequence. */
  private static Sequence stored(Context context, Sequence sequence) {
    TableSpec spec = context.workspace().definitions().stored(sequence.spec());
    return new Sequence(
        new SqlObject(spec, sequence.oid(), sequence.schema(), sequence.object().definition()),
        sequence.definition());
  }

  private static void reserve(Context context, Sequence sequence, Block block) {
    SequenceDefinition definition = sequence.definition();
    SequenceCounter counter = SequenceCounter.near(context, sequence);
    StoreTransaction transaction =
        SessionTransaction.beginOwn(context.store(), counter.concern(), context::checkCancelled);
    try {
      SequenceCounter.State state = counter.read(transaction, Guard.LOCK);
      long first = first(sequence, state.position());
      long further = Math.min(definition.blockSteps() - 1, definition.stepsAfter(first));
      long last = first + further * definition.increment();
      checkForward(context, sequence, state.position().value(), last);
      counter.write(transaction, counter.spend(transaction, state, further + 1), last);
      transaction.commit();
      block.next = first;
      block.left = further + 1;
    } catch (SqlException e) {
      // Only the block is in doubt. The caller's statement has certainly failed.
      throw e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN
          ? counter.unconfirmed(String.valueOf(e.getMessage()))
          : e;
    } finally {
      transaction.rollBack();
    }
  }

  /**
   * Uncommitted settings must not set the counter back, because a rollback would leave it there.
   */
  private static void checkForward(Context context, Sequence sequence, long from, long to) {
    PrivateSchema edits = context.workspace().definitions();
    if (edits.isEdited(sequence.spec())
        && edits.basis().relation(sequence.oid()).orElse(null) instanceof Sequence committed
        && !committed.definition().isCycle()
        && committed.definition().later(from, to) != to) {
      throw SqlException.notSupported("turning a sequence back before its new settings commit")
          .withHint("Commit first, or add RESTART to ALTER SEQUENCE.");
    }
  }

  /**
   * The position after all values that any node may have. It keeps others from reserving more until
   * the session's transaction ends.
   */
  public static SequenceDefinition.Restart close(Context context, Sequence sequence) {
    context.workspace().close(sequence);
    return context
        .workspace()
        .positionsFor(sequence)
        .map(own -> own.position(sequence))
        .orElseGet(() -> furthest(context, sequence, context.transaction(), Guard.CLOSED));
  }

  private static SequenceDefinition.Restart furthest(
      Context context, Sequence sequence, StoreTransaction transaction, Guard guard) {
    SequenceDefinition definition = sequence.definition();
    return SequenceCounter.all(context, sequence).stream()
        .map(counter -> counter.read(transaction, guard).position())
        .filter(SequenceDefinition.Restart::isCalled)
        .reduce(
            (one, other) ->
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
          Sequence sequence = find(context, draft.schema(), oid);
          // The new definition ends the nodes' blocks. It keeps the generation, so the row still
          // counts.
          draft.put(
              sequence.object(), sequence.definition().with(advance(context, sequence, value)));
          return sequence;
        });
  }

  private static SequenceDefinition.Restart advance(
      Context context, Sequence sequence, long value) {
    StoreTransaction transaction =
        SessionTransaction.beginOwn(
            context.store(), WriteConcern.STANDBYS, context::checkCancelled);
    try {
      SequenceDefinition.Restart position = furthest(context, sequence, transaction, Guard.LOCK);
      long last = sequence.definition().later(position.value(), value);
      for (SequenceCounter counter : SequenceCounter.all(context, sequence)) {
        SequenceCounter.State state = counter.read(transaction, Guard.LOCK);
        counter.write(
            transaction, state, sequence.definition().later(state.position().value(), last));
      }
      transaction.commit();
      return new SequenceDefinition.Restart(position.generation(), last, /* isCalled= */ true);
    } finally {
      transaction.rollBack();
    }
  }

  private static long first(Sequence sequence, SequenceDefinition.Restart position) {
    return position.isCalled() ? after(sequence, position.value()) : position.value();
  }

  private static long after(Sequence sequence, long value) {
    SequenceDefinition definition = sequence.definition();
    boolean isAscending = definition.increment() > 0;
    if (definition.stepsAfter(value) > 0) {
      // ALTER SEQUENCE may have moved the other limit past the counter.
      return Longs.constrainToRange(
          value + definition.increment(), definition.min(), definition.max());
    } else if (definition.isCycle()) {
      return isAscending ? definition.min() : definition.max();
    }
    throw SqlState.SEQUENCE_GENERATOR_LIMIT_EXCEEDED.error(
        "nextval: reached %s value of sequence \"%s\" (%s)",
        isAscending ? "maximum" : "minimum",
        sequence.name(),
        isAscending ? definition.max() : definition.min());
  }

  private static long current(Context context, long oid) {
    Sequence sequence = find(context, schema(context), oid);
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
          Sequence sequence = find(context, draft.schema(), oid);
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
    SqlObject object = find(context, schema(context), oid).object();
    if (Temporary.has(object.spec()) || context.workspace().definitions().involves(object)) {
      StoreTransaction unused = context.transaction(); // Only its end commits or undoes the edit.

      context.workspace().edit(any -> {}, edit);
    } else {
      Draft.apply(context.store(), context.schema(), context::checkCancelled, edit);
    }
    if (isCalled) {
      context.currentValues().put((int) oid, value);
    }
    return value;
  }

  /** The schema of a statement lacks a {@code setval} that has happened since it began. */
  private static Schema schema(Context context) {
    return context.workspace().schema();
  }

  private static Sequence find(Context context, Schema schema, long oid) {
    Relation relation =
        schema
            .relation((int) oid)
            .orElseThrow(
                () -> SqlState.UNDEFINED_TABLE.error("could not open relation with OID %s", oid));
    if (!(relation instanceof Sequence sequence)) {
      throw SqlState.WRONG_OBJECT_TYPE.error("\"%s\" is not a sequence", relation.name());
    } else if (!context.store().canSee(sequence.spec())) {
      throw SqlState.INSUFFICIENT_PRIVILEGE.error(
          "permission denied for sequence %s", sequence.name());
    } else {
      return sequence;
    }
  }

  private static void checkWritable(Context context, String function) {
    if (context.setting("transaction_read_only").equals(Optional.of("on"))) {
      throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
          "cannot execute %s in a read-only transaction", function);
    }
  }
}
