package dev.isochrone.sql.write;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.ValuePool;
import dev.isochrone.model.request.WriteConcern;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.Sequence;
import dev.isochrone.sql.schema.SequenceDefinition;
import dev.isochrone.sql.schema.SequenceDefinition.Restart;
import dev.isochrone.sql.schema.Stripes;
import dev.isochrone.sql.store.Setbacks;
import dev.isochrone.sql.store.StoreTransaction;
import dev.isochrone.sql.store.StoreTransaction.Guard;
import dev.isochrone.sql.transaction.SqlTransaction;
import dev.isochrone.sql.workspace.PrivateSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The stored row that counts the reserved values of a sequence. A regional sequence has one counter
 * in each home, and each uses only the values of its own <b>stripe</b>: the homes take ranges of
 * 1,024 values in turn. Nodes reserve blocks of values by advancing the counter. A <b>step</b> is
 * one increment of the sequence.
 *
 * <p>A failover loses the row's last writes, and could so repeat values. But inserts must not wait
 * for other regions. So the counter may run ahead of its standbys and other reachable heirs, by a
 * bounded distance:
 *
 * <ul>
 *   <li>Once in each {@link SequenceDefinition#lead}, a fixed number of steps, the counter passes a
 *       <b>checkpoint</b>. For that, all these regions must have received the previous checkpoint.
 *       A failover thus loses at most two leads.
 *   <li>The row records which {@link Setbacks} it knows: events that may have lost acknowledged
 *       writes, such as failovers. A reader of the row skips two leads for each further one.
 * </ul>
 *
 * <p>The skip needs no confirmation from other regions: if another failover loses it, the next
 * reader skips for both. The definition stands in for a missing row, so the first write needs no
 * confirmation either.
 */
record SequenceCounter(Context context, Sequence sequence, int stripe) {
  private static final String GENERATION = "generation";
  private static final String LAST = "last";
  private static final String SETBACKS = "setbacks";
  private static final String SPENT = "spent";
  private static final String CHECKPOINT = "checkpoint";

  /**
   * The content of the row.
   *
   * @param position the counter's value, with its <b>generation</b>, which tells the last {@code
   *     RESTART} or {@code setval} from earlier ones
   * @param setbacks a number that says which setbacks the position has already skipped
   * @param spent the steps since the last checkpoint
   * @param checkpoint the packed time of the last checkpoint; 0 before the first
   */
  record State(Restart position, long setbacks, long spent, long checkpoint) {}

  /** The counter that this node's region uses. */
  static SequenceCounter near(Context context, Sequence sequence) {
    return new SequenceCounter(context, sequence, sequence.stripeOf(context.store().region()));
  }

  static List<SequenceCounter> all(Context context, Sequence sequence) {
    return IntStream.range(0, sequence.definition().stripes())
        .mapToObj(each -> new SequenceCounter(context, sequence, each))
        .toList();
  }

  private Key key() {
    return sequence
        .definition()
        .homes()
        .map(homes -> Key.of(homes.names().get(stripe)))
        .orElseGet(() -> Key.of(new KeyPart.Int64(1)));
  }

  Set<Region> regions() {
    return context.store().homes(sequence.spec(), Optional.of(key()));
  }

  /**
   * The steps between two checkpoints. With 0, there are no skips, and each block waits for the
   * standbys instead. It is 0 during an upgrade, because nodes of earlier releases skip nothing.
   */
  long lead() {
    return context.store().isOn(FormatFeature.LOCALITIES) ? sequence.definition().lead() : 0;
  }

  /**
   * Reserves a block, or several for many values. Returns the values of this stripe among them. The
   * counter steps through the values of all stripes, so {@code wanted} values take about that many
   * steps for each stripe. More than a block is reserved only up to one lead. The result can be
   * empty, and the caller then reserves again.
   */
  List<Long> reserve(int wanted) {
    SequenceDefinition definition = sequence.definition();
    long steps =
        Math.max(definition.blockSteps(), Math.min(lead(), (long) wanted * definition.stripes()));
    WriteConcern concern = lead() == 0 ? WriteConcern.STANDBYS : WriteConcern.HOME;
    try (var transaction =
        SqlTransaction.beginBounded(context.store(), concern, context::checkCancelled)) {
      State state = read(transaction, Guard.LOCK);
      long first = sequence.first(state.position());
      long further = Math.min(steps - 1, definition.stepsAfter(first));
      long last = first + further * definition.increment();
      checkForward(state.position().value(), last);
      write(transaction, spend(transaction, state, further + 1), last);
      transaction.commit();
      // The commit has revealed a setback, such as older disks, so these values may have been used
      // before. The caller reserves again.
      if (context.store().setbacks().countSince(state.setbacks()) > 0) {
        return List.of(); // Only the commit has made this node learn of older disks.
      }
      int stripes = definition.stripes();
      return LongStream.rangeClosed(0, further)
          .map(step -> first + step * definition.increment())
          .filter(value -> Stripes.of(value, stripes) == stripe)
          .boxed()
          .toList();
    } catch (SqlException e) {
      // Only the block is in doubt. The caller's statement has certainly failed.
      throw e.state() == SqlState.STATEMENT_COMPLETION_UNKNOWN
          ? unconfirmed(String.valueOf(e.getMessage()))
          : e;
    }
  }

  /**
   * Refuses a block that goes backwards under uncommitted settings of the sequence. The counter's
   * own transaction commits at once, so a rollback of the settings would leave the counter there,
   * and the sequence would repeat values. That concerns a sequence that this transaction has
   * altered, that existed before, and whose committed settings don't cycle. Those settings also
   * decide which direction is backwards.
   */
  private void checkForward(long from, long to) {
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
   * Draws from this counter's <b>pool</b>: reserved values that the counter's leader keeps in
   * memory, and hands out in order to all nodes of its region. The pool reserves nothing itself;
   * callers offer it values. A pool only ascends, so the values of a descending sequence are
   * inverted bitwise on their way in and out.
   *
   * @param pool the id of the pool for which {@code offer} is meant
   * @param offer newly reserved values for that pool
   */
  ValuePool.Drawn draw(int count, long pool, List<Long> offer) {
    Restart restart = sequence.definition().restart();
    // The epoch changes with each RESTART or setval, which tells the pool that its values are
    // outdated.
    long epoch =
        Hashing.murmur3_128()
            .newHasher()
            .putLong(restart.generation())
            .putLong(restart.value())
            .putBoolean(restart.isCalled())
            .hash()
            .asLong();
    var draw = new ValuePool.Draw(epoch, count, pool, Lists.transform(offer, this::orient));
    ValuePool.Drawn drawn =
        context.store().draw(sequence.spec(), key(), draw, context::checkCancelled);
    return new ValuePool.Drawn(
        drawn.pool(), orient(drawn.previous()), Lists.transform(drawn.values(), this::orient));
  }

  private long orient(long value) {
    return sequence.definition().increment() > 0 ? value : ~value;
  }

  /**
   * Reads the counter, and skips ahead for the setbacks that it does not know. A row from before
   * the sequence's last restart counts as missing.
   */
  State read(SqlTransaction transaction, Guard guard) {
    SequenceDefinition definition = sequence.definition();
    State stored =
        transaction
            .table(sequence.spec())
            .get(List.of(key()), guard)
            .get(0)
            .filter(row -> row.getLong(GENERATION) >= definition.restart().generation())
            .map(this::decode)
            .orElseGet(() -> new State(definition.restart(), definition.setbacks(), 0, 0));
    // Asks for the setbacks only after the read. An earlier directory may lack a failover that the
    // read has met.
    Setbacks setbacks = context.store().setbacks();
    return new State(
        skip(stored.position(), 2 * lead() * setbacks.countSince(stored.setbacks())),
        setbacks.renew(stored.setbacks()),
        stored.spent(),
        stored.checkpoint());
  }

  /**
   * Decodes the row. If the definition's position is further in the same generation, that wins: an
   * undrop records its jump only in the definition. This applies only to a sequence with a lead,
   * and to a position whose value is used up ({@code isCalled}), as the row's value is. A row that
   * lacks the other fields gets their initial values.
   */
  private State decode(Document row) {
    Restart floor = sequence.definition().restart();
    long last =
        (sequence.definition().lead() > 0
                && floor.isCalled()
                && floor.generation() == row.getLong(GENERATION))
            ? sequence.definition().later(floor.value(), row.getLong(LAST))
            : row.getLong(LAST);
    return new State(
        new Restart(row.getLong(GENERATION), last, /* isCalled= */ true),
        row.find(SETBACKS, Long.class).orElse(sequence.definition().setbacks()),
        row.find(SPENT, Long.class).orElse(0L),
        row.find(CHECKPOINT, Long.class).orElse(0L));
  }

  private Restart skip(Restart position, long steps) {
    if (steps == 0) {
      return position;
    }
    SequenceDefinition definition = sequence.definition();
    long from = Longs.constrainToRange(position.value(), definition.min(), definition.max());
    long to = from + Math.min(steps, definition.stepsAfter(from)) * definition.increment();
    return new Restart(position.generation(), to, /* isCalled= */ true);
  }

  /**
   * Counts the steps of a block, after a checkpoint if one is due. The row must be locked. A
   * checkpoint is due if the block would take the counter more than one lead past the last one. It
   * first waits until the possible heirs have the previous checkpoint, if there is one, and the
   * block's steps then count from the new checkpoint.
   */
  private State spend(SqlTransaction transaction, State state, long steps) {
    if (lead() == 0) {
      return state;
    } else if (state.spent() + steps <= lead()) {
      return new State(
          state.position(), state.setbacks(), state.spent() + steps, state.checkpoint());
    }
    for (Region home : regions()) {
      if (state.checkpoint() != 0
          && !context
              .store()
              .awaitHeirs(home, new HlcTimestamp(state.checkpoint()), context::checkCancelled)) {
        throw unconfirmed("The sequence is too far ahead of a possible heir of " + home + ".");
      }
    }
    // The checkpoint's time comes from a new snapshot, which gets its time by this read. Unlike
    // this node's clock, that time is never older than the row. So an heir that has all writes up
    // to the checkpoint has the row as it is now.
    transaction.statement().renew();
    var _ = transaction.table(sequence.spec()).get(List.of(key()), Guard.NONE);
    return new State(
        state.position(),
        state.setbacks(),
        steps,
        transaction.snapshot().moment().orElseThrow().packed());
  }

  void write(SqlTransaction transaction, State state, long last) {
    Document counter =
        Document.of(
            Map.of(
                GENERATION, state.position().generation(),
                LAST, last,
                SETBACKS, state.setbacks(),
                SPENT, state.spent(),
                CHECKPOINT, state.checkpoint()));
    transaction.table(sequence.spec()).put(new StoreTransaction.Row(key(), counter));
  }

  private SqlException unconfirmed(String detail) {
    return SqlState.SYSTEM_ERROR
        .error("could not reserve values of sequence \"%s\"", sequence.name())
        .withDetail(detail)
        .withHint("Try again; 'isochrone status' shows whether a region is down.");
  }
}
