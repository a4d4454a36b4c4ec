package dev.isochrone.sql.plan;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Environment;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a plan. Not thread-safe. */
public final class Execution {
  private final Environment environment;
  private final @Nullable Object[] parameters;
  private final @Nullable Object[] slots;
  private final IdentityHashMap<Object, Object> kept = new IdentityHashMap<>(2);
  private final Memory memory;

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

  public @Nullable Object[] evaluate(List<? extends Scalar> scalars) {
    Object[] row = new Object[scalars.size()];
    long bytes = 0;
    for (int i = 0; i < row.length; i++) {
      row[i] = scalars.get(i).evaluate(this);
      bytes += (row[i] instanceof String || row[i] instanceof Bytes) ? Memory.sizeOf(row[i]) : 0;
      if (bytes > Memory.BYTES_MAX) {
        throw Memory.tooMuch("compute one row");
      }
    }
    return row;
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

  /** Computes something once in this run for a part of the plan. */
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
