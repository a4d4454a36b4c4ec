package dev.isochrone.sql.plan;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes a statement or stored expression to the user's functions that it calls: the tables that
 * it reads and writes. Calls use it to check residency, and to keep DDL away from these tables. The
 * binder fills it, and also notes what the called functions may do.
 */
public final class CallSite {
  /** What the functions may do with tables. */
  public enum Effect {
    NONE,
    READ,
    WRITE
  }

  private final List<Table> reads = new ArrayList<>();
  private final List<Table> targets = new ArrayList<>();
  private Effect effect = Effect.NONE;

  /** The tables whose rows may become arguments, and in which results may be looked up. */
  public List<Table> reads() {
    return reads;
  }

  /** The tables that it writes. */
  public List<Table> targets() {
    return targets;
  }

  public Iterable<Table> tables() {
    return Iterables.concat(reads, targets);
  }

  public Effect effect() {
    return effect;
  }

  public void onCall(Effect added) {
    effect = Comparators.max(effect, added);
  }
}
