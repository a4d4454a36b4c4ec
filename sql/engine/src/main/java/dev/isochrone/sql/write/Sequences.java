package dev.isochrone.sql.write;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Longs;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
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
import dev.isochrone.sql.schema.Temporary;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.workspace.PrivateSchema;
import dev.isochrone.sql.workspace.PrivateSequences;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the values of sequences on one node. Thread-safe.
 *
 * <p>The node reserves a block of values in a transaction of its own, so no rollback repeats them.
 * A block ends when its sequence's definition changes, as it does with {@code setval}.
 */
public final class Sequences {
  private static final int BLOCK_VALUES_MAX = 1_000;

  /** Short sequences get smaller blocks, so that restarts of nodes don't use them up. */
  private static final int BLOCKS_MIN = 1_000;

  private static final int SEQUENCES_MAX = 10_000;
  private static final int ATTEMPTS_MAX = 10;
  private static final long LOCK_WAIT_MILLIS = 50;

  /** In {@link Context#currentValues}, this key has the OID of the sequence of {@code lastval}. */
  private static final int LAST_USED = 0;

  private static final Key COUNTER = Key.of(new KeyPart.Int64(1));
  private static final String GENERATION = "generation";
  private static final String LAST = "last";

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
                .map(own -> take(own, sequence))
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

  private static long take(PrivateSequences own, Sequence sequence) {
    SequenceDefinition.Restart position = own.position(sequence);
    long value = position.isCalled() ? after(sequence, position.value()) : position.value();
    own.advance(sequence, value);
    return value;
  }

  private long take(Context context, Sequence sequence) {
    SequenceDefinition definition = sequence.definition().ownedBy(Optional.empty());
    Block block = blocks.asMap().computeIfAbsent(sequence.spec().id(), id -> new Block());
    while (!Uninterruptibles.tryLockUninterruptibly(
        block.lock, LOCK_WAIT_MILLIS, TimeUnit.MILLISECONDS)) {
      context.checkCancelled();
    }
    try {
      if (block.left == 0 || !definition.equals(block.definition)) {
        reserve(context, stored(context, sequence), block);
        block.definition = definition;
      }
      long value = block.next;
      block.left--;
      block.next += definition.increment();
      return value;
    } finally {
      block.lock.unlock();
    }
  }

  /** The transaction may have renamed the sequence. */
  private static Sequence stored(Context context, Sequence sequence) {
    TableSpec spec = context.workspace().definitions().stored(sequence.spec());
    return new Sequence(
        new SqlObject(spec, sequence.oid(), sequence.schema(), sequence.object().definition()),
        sequence.definition());
  }

  /** The reservation must reach the heirs, or a failover would repeat its values. */
  private static void reserve(Context context, Sequence sequence, Block block) {
    SequenceDefinition definition = sequence.definition();
    StoreTransaction transaction =
        SessionTransaction.beginOwn(
            context.store(), WriteConcern.STANDBYS, context::checkCancelled);
    try {
      SequenceDefinition.Restart position = lockPosition(transaction, sequence);
      long first = position.isCalled() ? after(sequence, position.value()) : position.value();
      long size =
          Math.max(
              1,
              steps(definition, definition.increment() > 0 ? definition.min() : definition.max())
                  / BLOCKS_MIN);
      long further = Math.min(size - 1, steps(definition, first));
      long last = first + further * definition.increment();
      checkForward(context, sequence, position.value(), last);
      commitPosition(transaction, sequence, position.generation(), last);
      block.next = first;
      block.left = further + 1;
    } catch (SqlException e) {
      // Only the block is in doubt. The caller's statement has certainly failed.
      throw e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN
          ? SqlState.SYSTEM_ERROR
              .error("could not reserve values of sequence \"%s\"", sequence.name())
              .withDetail(String.valueOf(e.getMessage()))
              .withHint("Try again; 'isochrone status' shows whether a standby is down.")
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

  private static SequenceDefinition.Restart lockPosition(
      StoreTransaction transaction, Sequence sequence) {
    SequenceDefinition.Restart restart = sequence.definition().restart();
    return transaction
        .get(sequence.spec(), List.of(COUNTER), Guard.LOCK)
        .get(0)
        .map(
            row -> new SequenceDefinition.Restart(row.getLong(GENERATION), row.getLong(LAST), true))
        .filter(stored -> stored.generation() >= restart.generation())
        .orElse(restart);
  }

  private static void commitPosition(
      StoreTransaction transaction, Sequence sequence, long generation, long last) {
    Document counter = Document.of(Map.of(GENERATION, generation, LAST, last));
    transaction.put(sequence.spec(), new StoreTransaction.Row(COUNTER, counter));
    transaction.commit();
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
      SequenceDefinition.Restart position = lockPosition(transaction, sequence);
      long last = sequence.definition().later(position.value(), value);
      commitPosition(transaction, sequence, position.generation(), last);
      return new SequenceDefinition.Restart(position.generation(), last, /* isCalled= */ true);
    } finally {
      transaction.rollBack();
    }
  }

  /** How many values follow this one before the limit, counted only as far as blocks need. */
  private static long steps(SequenceDefinition definition, long value) {
    long limit = definition.increment() > 0 ? definition.max() : definition.min();
    return BigInteger.valueOf(limit)
        .subtract(BigInteger.valueOf(value))
        .divide(BigInteger.valueOf(definition.increment()))
        .max(BigInteger.ZERO)
        .min(BigInteger.valueOf(BLOCK_VALUES_MAX * BLOCKS_MIN))
        .longValue();
  }

  private static long after(Sequence sequence, long value) {
    SequenceDefinition definition = sequence.definition();
    boolean isAscending = definition.increment() > 0;
    if (steps(definition, value) > 0) {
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
          draft.put(sequence.object(), definition.restartedAt(value, isCalled));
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
