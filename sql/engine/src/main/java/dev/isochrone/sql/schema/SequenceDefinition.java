package dev.isochrone.sql.schema;

import com.google.common.base.Preconditions;
import com.google.common.math.IntMath;
import com.google.common.primitives.Longs;
import dev.isochrone.sql.type.Type;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a sequence. The rows of its stored table are <b>counters</b> of how far nodes
 * have reserved its values. A node reserves a <b>block</b> of values at a time. A <b>regional</b>
 * sequence has a counter in each home. The integers go to its homes in turn, in <b>stripes</b> of
 * 1,024: with two homes, the first has 0 to 1023, the second 1024 to 2047, and so on. A <b>step</b>
 * is one increment, also if its value belongs to another home.
 *
 * <p>Each {@code RESTART} or {@code setval} begins a new <b>generation</b>. A <b>setback</b> is an
 * event that can lose the last writes of a counter, such as a failover or a restore. The counter
 * then skips ahead by a multiple of its {@code lead}, so that no value repeats.
 *
 * @param restart where the values of this generation begin
 * @param setbacks the mark of the cluster's {@code Setbacks} when this generation began
 * @param homes present if the sequence is regional
 * @param cache only for the catalog and for dumps; see {@link #blockSteps}
 */
public record SequenceDefinition(
    Type type,
    long start,
    long increment,
    long min,
    long max,
    boolean isCycle,
    Restart restart,
    Optional<Owner> owner,
    long setbacks,
    Optional<Homes> homes,
    long cache)
    implements ObjectDefinition.Body {
  private static final long BLOCK_VALUES_MAX = 1_000;
  private static final long LEAD_VALUES_MAX = 10_000_000;

  /**
   * A block or a lead has at most one thousandth of all values, so that failures don't use a
   * sequence up.
   */
  private static final int PARTS_MIN = 1_000;

  /**
   * The last {@code RESTART} or {@code setval}. It overrides a row of an earlier generation.
   *
   * @param isCalled whether the value is used up, so that the one after it comes next
   */
  public record Restart(long generation, long value, boolean isCalled) {}

  /** The id of a table and the number of its column. The sequence is dropped with it. */
  public record Owner(long table, int column) {}

  /**
   * The homes of a regional sequence, as in a {@link Locality}. The anchor is the home that regions
   * without a home of their own use.
   */
  public record Homes(List<String> names, String anchor) {
    public Homes {
      names = List.copyOf(names);
      Preconditions.checkArgument(names.contains(anchor), "the anchor is no home");
    }
  }

  public SequenceDefinition restartedAt(long value, boolean isCalled, long mark) {
    return with(new Restart(restart.generation() + 1, value, isCalled)).with(mark, homes);
  }

  public SequenceDefinition with(Restart next) {
    return new SequenceDefinition(
        type, start, increment, min, max, isCycle, next, owner, setbacks, homes, cache);
  }

  public SequenceDefinition with(long mark, Optional<Homes> others) {
    return new SequenceDefinition(
        type, start, increment, min, max, isCycle, restart, owner, mark, others, cache);
  }

  SequenceDefinition withCache(long other) {
    return new SequenceDefinition(
        type, start, increment, min, max, isCycle, restart, owner, setbacks, homes, other);
  }

  /** Of two values, the one that the sequence reaches last. */
  public long later(long first, long second) {
    return increment > 0 ? Math.max(first, second) : Math.min(first, second);
  }

  public SequenceDefinition ownedBy(Optional<Owner> other) {
    return new SequenceDefinition(
        type, start, increment, min, max, isCycle, restart, other, setbacks, homes, cache);
  }

  /**
   * The number of counters. Each runs through all values, and uses those of its {@link Stripes}.
   */
  public int stripes() {
    return homes.map(all -> all.names().size()).orElse(1);
  }

  /** How many values follow this one before the limit; at most {@code Long.MAX_VALUE}. */
  public long stepsAfter(long value) {
    return BigInteger.valueOf(increment > 0 ? max : min)
        .subtract(BigInteger.valueOf(value))
        .divide(BigInteger.valueOf(increment))
        .max(BigInteger.ZERO)
        .min(BigInteger.valueOf(Long.MAX_VALUE))
        .longValue();
  }

  /** The steps that a node reserves at once. */
  public long blockSteps() {
    return Longs.constrainToRange(partSteps(), 1, BLOCK_VALUES_MAX * stripes());
  }

  /**
   * How many steps a counter may advance between two checks that the standbys have it. It is 0 if
   * they must confirm each block, as for a short or cycling sequence, which can't afford to skip
   * values. Stored counters depend on this function, so it can never change.
   */
  public long lead() {
    return (isCycle || partSteps() < BLOCK_VALUES_MAX * stripes())
        ? 0
        : Math.min(partSteps(), LEAD_VALUES_MAX * stripes());
  }

  /** One thousandth of the steps between the sequence's two limits. */
  private long partSteps() {
    return stepsAfter(increment > 0 ? min : max) / PARTS_MIN;
  }

  /**
   * Whether each home gets values, and needs no other region for them. A regional sequence needs a
   * lead for that, because without one the standbys must confirm each block.
   *
   * <p>It also needs an increment that does not always jump over the stripes of a home. The stripes
   * repeat with a period, and within that period the sequence reaches values that are {@code
   * gcd(increment, period)} apart. If that distance is at most the width of a stripe, each stripe
   * has such a value. With two homes and the increment 2,048, all values would belong to one home.
   */
  public boolean suitsHomes() {
    int period = Stripes.WIDTH * stripes();
    return homes.isEmpty()
        || (lead() > 0 && IntMath.gcd(Math.floorMod(increment, period), period) <= Stripes.WIDTH);
  }

  /** Whether this sequence and the other one step from each value to the same next value. */
  public boolean hasStepsOf(SequenceDefinition other) {
    return increment == other.increment
        && min == other.min
        && max == other.max
        && isCycle == other.isCycle;
  }
}
