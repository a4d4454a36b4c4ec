package dev.isochrone.sql.plan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Environment;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a query's plan. Plans are immutable, so all state of the run is here: the parameters,
 * the values of the slots, the memory, and what operators keep between their cursors ({@code
 * once}). A <b>slot</b> here holds one value of the current row; operators pass rows to each other
 * through slots. Not thread-safe.
 */
public final class Execution {
  /** The values of one row count against the statement's memory only above this size. */
  private static final int UNCOUNTED_BYTES_MAX = 1 << 20;

  private final Environment environment;
  private final @Nullable Object[] parameters;
  private final @Nullable Object[] slots;
  private final IdentityHashMap<Object, Object> kept = new IdentityHashMap<>(2);
  private final Memory memory;

  /** The size of the values that the unfinished calls of {@link #evaluate} have computed so far. */
  private long enclosingBytes;

  /** The size of the result of the last call of {@link #evaluate}. */
  private long lastBytes;

  public Execution(Context context, @Nullable Object[] parameters, int slotCount) {
    this(context, context.memory(), parameters, slotCount);
  }

  /** A run outside a session, as at a partition. Its plan must not need a {@link #context}. */
  public Execution(
      Environment environment, Memory memory, @Nullable Object[] parameters, int slotCount) {
    this.environment = environment;
    this.memory = memory;
    this.parameters = parameters;
    this.slots = new Object[slotCount];
  }

  /** Another run with the same parameters. */
  public Execution fresh() {
    return new Execution(environment, memory, parameters, slots.length);
  }

  public Environment environment() {
    return environment;
  }

  public Context context() {
    return (Context) environment;
  }

  public Memory memory() {
    return memory;
  }

  @Nullable Object parameter(int index) {
    return parameters[index];
  }

  @Nullable Object get(ValueSlot slot) {
    return slots[slot.id()];
  }

  public void set(ValueSlot slot, @Nullable Object value) {
    slots[slot.id()] = value;
  }

  /** Puts the first values of a row into slots. */
  public void load(List<ValueSlot> targets, @Nullable Object[] row) {
    for (int i = 0; i < targets.size(); i++) {
      set(targets.get(i), row[i]);
    }
  }

  public void clear(List<ValueSlot> targets) {
    targets.forEach(slot -> set(slot, null));
  }

  /**
   * Computes a row, or the operands of a call. Calls nest, as for {@code f(a, g(b))}. It fails if
   * these values are too large, alone or together with those of the enclosing calls.
   */
  public @Nullable Object[] evaluate(List<? extends Scalar> scalars) {
    Object[] row = new Object[scalars.size()];
    long outer = enclosingBytes;
    long bytes = 0;
    try {
      for (int i = 0; i < row.length; i++) {
        enclosingBytes = outer + bytes;
        lastBytes = 0;
        row[i] = scalars.get(i).evaluate(this);
        bytes += sizeOfLast(row[i]);
        if (bytes > Memory.BYTES_MAX || outer + bytes > 2 * Memory.BYTES_MAX) {
          throw Memory.tooMuch("compute one row");
        } else if (outer + bytes > UNCOUNTED_BYTES_MAX) {
          memory.holdValues(outer + bytes);
        }
      }
    } finally {
      enclosingBytes = outer;
    }
    lastBytes = bytes;
    return row;
  }

  /**
   * The size of the value that was just computed. Measuring an array, a row or JSON would read all
   * its elements, so it counts as much as the operands from which it was made.
   */
  private long sizeOfLast(@Nullable Object value) {
    if (value instanceof String || value instanceof Bytes) {
      return Memory.sizeOf(value);
    }
    return (value instanceof SqlArray || value instanceof List || value instanceof Json)
        ? lastBytes
        : 0;
  }

  /** Whether all conditions are true. */
  public boolean holds(List<Scalar> conditions) {
    for (Scalar condition : conditions) {
      if (!Boolean.TRUE.equals(condition.evaluate(this))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Computes something once in this run, and returns the same object afterwards. The owner, usually
   * a part of the plan, is the key, and is compared by identity.
   */
  @SuppressWarnings("unchecked") // Each owner keeps one type.
  public <T> T once(Object owner, Supplier<T> computation) {
    Object value = kept.get(owner);
    if (value == null) {
      value = computation.get();
      kept.put(owner, value);
    }
    return (T) value;
  }
}
