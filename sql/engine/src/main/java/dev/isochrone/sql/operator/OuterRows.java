package dev.isochrone.sql.operator;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Scalar;
import dev.isochrone.sql.plan.Scalars;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The outer rows of a hash join: the rows that each search the join's hash table for partners. They
 * pass through unchanged, unless the hash table has spilled to a file, and is searched often.
 * Single searches in that file are slow. So the remaining outer rows are then spooled (queued in
 * files) in <b>rounds</b>, and each round passes over the hash table once.
 *
 * <p>The spilled table is divided into parts by hash. If the outer rows come from plain table
 * scans, they have no order to keep. A round then divides them by the same parts, and returns one
 * part after another: a grace hash join. Other rows keep their order, and the round computes the
 * answers to their searches ahead ({@link PartitionedSearches}).
 *
 * <p>A round collects the next, larger round while it returns its own rows. So a {@code LIMIT} that
 * ends the query early wastes little, and the partitions scan while the gateway joins.
 */
final class OuterRows implements Node.Cursor {
  private static final int ROWS_PER_CHECK = 16;

  /** The first round has one outer row for so many rows of the hash table. */
  private static final int TABLE_ROWS_PER_ROW = 2;

  /** Each round has about so many times the rows of the round before. */
  private static final int GROWTH = 4;

  /** A round collects rows for the next one after so many of its own. */
  private static final int ROWS_PER_STEP = 64;

  private final Node outer;
  private final List<Scalar> values;
  private final Supplier<Optional<HashTable>> built;
  private final Execution run;
  private final Node.Cursor rows;
  private @Nullable Rounds rounds;
  private long count;

  /** True until this cursor has decided whether to spool the outer rows. */
  private boolean maySpool = true;

  /**
   * Wraps a cursor whose rows each search a hash table.
   *
   * @param values what each row searches for
   * @param built gives the table once it is built
   */
  OuterRows(
      Node.Cursor rows,
      Node outer,
      List<Scalar> values,
      Supplier<Optional<HashTable>> built,
      Execution run) {
    this.rows = rows;
    this.outer = outer;
    this.values = values;
    this.built = built;
    this.run = run;
  }

  /**
   * Wraps the outer rows if the inner node may search a hash table that can spill. Otherwise it
   * returns the cursor itself.
   */
  static Node.Cursor of(Node.Cursor rows, Node outer, Node inner, Execution run) {
    Node leaf = ReadAhead.firstLeaf(inner);
    Node hashed = leaf instanceof KeyLookup lookup ? ReadAhead.firstLeaf(lookup.byHash()) : leaf;
    return hashed instanceof Probe probe && !probe.keys().isEmpty() && run.memory().canSpill()
        ? new OuterRows(rows, outer, probe.values(), () -> probe.builtTable(run), run)
        : rows;
  }

  @Override
  public boolean next() {
    if (maySpool && ++count % ROWS_PER_CHECK == 0) {
      built.get().ifPresent(this::spoolIfCheaper);
    }
    return rounds == null ? rows.next() : rounds.next();
  }

  /**
   * Decides whether to spool. A table in memory never needs it. For a spilled table, the decision
   * waits until single searches have read so much that a pass over the whole table pays.
   *
   * <p>Spooling then needs outer rows that can be read ahead and stored, and whose searches can be
   * computed ahead. So there must be values to search for, and the outer node must have outputs to
   * store. The outer node must not be volatile, as with {@code nextval}, because it runs further
   * than the query may need. And no value may have a subquery that runs for each row, because each
   * value is computed twice.
   */
  private void spoolIfCheaper(HashTable table) {
    if (!(table.rows() instanceof SpilledIndex spilled)) {
      maySpool = false;
    } else if (spilled.isWorthPartitioning()) {
      maySpool = false;
      if (!values.isEmpty()
          && !outer.outputs().isEmpty()
          && !outer.isVolatile()
          && values.stream().noneMatch(Scalars::isCorrelated)) {
        rounds = new Rounds(table, spilled);
      }
    }
  }

  /**
   * Whether a node only scans and combines tables, so that nothing can rely on its order. All its
   * leaves must be table scans, and no node in it may sort rows or compute window functions.
   */
  private static boolean isUnordered(Node node) {
    return node.allNodes()
        .allMatch(each ->
            each.inputs().isEmpty()
                ? each instanceof TableScan
                : !(each instanceof Sort || each instanceof Windowing));
  }

  /** Returns the remaining outer rows, one round after another. */
  private final class Rounds {
    private final HashTable table;
    private final SpilledIndex spilled;
    private final List<ValueSlot> outputs = outer.outputs();
    private final ValueSlot[] slots = outputs.toArray(ValueSlot[]::new);
    private final Memory.Account memory;
    private final boolean keepsOrder = !isUnordered(outer);
    private Round current;
    private Round following;
    private long returned;

    /**
     * The row that the input gave last; null at the input's end. Cursors keep their current row in
     * the slots of the {@code Execution}, which a returned spooled row overwrites. So {@code
     * collect} puts this row back before the input continues.
     */
    private @Nullable Object @Nullable [] last = run.evaluate(outputs);

    Rounds(HashTable table, SpilledIndex spilled) {
      this.table = table;
      this.spilled = spilled;
      this.memory = run.memory().open(spilled);
      this.current = new Round();
      this.following = new Round();
      collect(1 + spilled.rowCount() / TABLE_ROWS_PER_ROW);
    }

    boolean next() {
      run.environment().checkCancelled();
      ByteReader in = current.next();
      if (in == null) {
        current = following;
        following = new Round();
        returned = 0;
        in = current.next();
      }
      if (in == null) {
        return false;
        // While the present round returns its rows, the next one is collected in steps, GROWTH
        // times
        // as fast. So the next round is empty only if the input has ended.
      } else if (returned++ % ROWS_PER_STEP == 0) {
        collect(GROWTH * ROWS_PER_STEP);
      }
      try {
        for (ValueSlot slot : slots) {
          run.set(slot, ValueCodec.read(in));
        }
      } catch (FormatException e) {
        throw ValueCodec.damaged();
      }
      return true;
    }

    /** Adds up to so many rows of the input to the next round. */
    private void collect(long wanted) {
      if (last == null) {
        return;
      }
      run.load(outputs, last);
      for (long i = 0; i < wanted; i++) {
        if (!rows.next()) {
          last = null;
          return;
        }
        following.add();
      }
      last = run.evaluate(outputs);
    }

    private void write(ByteWriter out) {
      for (ValueSlot slot : slots) {
        ValueCodec.write(out, slot.evaluate(run));
      }
    }

    /**
     * The spooled rows of one round. They are in one queue if they keep their order, and otherwise
     * in one queue for each part of the hash table.
     */
    private final class Round {
      private final @Nullable PartitionedSearches searches =
          keepsOrder ? new PartitionedSearches(spilled, memory) : null;
      private final List<FileQueue> queues =
          Stream.generate(() -> new FileQueue(memory))
              .limit(keepsOrder ? 1 : spilled.partCount())
              .toList();
      private FileQueue.Reader reader = new FileQueue(memory).read();

      /** The index of the next queue to read. Unless the order is kept, it is also its part. */
      private int next;

      /** Adds the input's current row. */
      void add() {
        OptionalInt hash = table.hashOf(values, run);
        if (searches != null && hash.isPresent()) {
          searches.ask(hash.getAsInt());
        }
        queues.get(keepsOrder ? 0 : spilled.partOf(hash.orElse(0))).add(Rounds.this::write);
      }

      /**
       * The next row, whose search is prepared; null at the end. The preparation happens when a
       * queue gives its first row. If the order is kept, it computes the answers to all searches of
       * the round. Otherwise it loads the queue's part of the hash table into memory, if that part
       * fits.
       */
      @Nullable ByteReader next() {
        ByteReader in = reader.next();
        for (; in == null && next < queues.size(); next++) {
          reader = queues.get(next).read();
          in = reader.next();
          if (in != null && searches != null) {
            searches.answerAll(run.environment()::checkCancelled);
          } else if (in != null) {
            spilled.keep(next, memory);
          }
        }
        return in;
      }
    }
  }
}
