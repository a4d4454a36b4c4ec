package dev.isochrone.sql.plan;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * What the user-defined functions in a statement or stored expression need to know about their
 * caller: the tables that it reads and writes. A function can carry values from one table to
 * another, so a call checks residency against these tables. It also keeps DDL in the function's
 * body away from them.
 *
 * <p>The binder, which resolves the statement's names, fills the two lists. It also notes with
 * {@code onCall} what the called functions may do.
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

  /** The most that any of the called functions may do. */
  public Effect effect() {
    return effect;
  }

  public void onCall(Effect added) {
    effect = Comparators.max(effect, added);
  }
}
