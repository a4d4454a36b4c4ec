package dev.isochrone.sql.fragment;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.operator.Cursors;
import dev.isochrone.sql.operator.Given;
import dev.isochrone.sql.plan.Execution;
import dev.isochrone.sql.plan.Node;
import dev.isochrone.sql.plan.Stage;
import dev.isochrone.sql.plan.ValueSlot;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.type.Styles;
import dev.isochrone.sql.type.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

/**
 * A part of a plan, as a partition runs it: a scan with filters, projections and joins, and perhaps
 * a {@link Reduction} such as a partial sum on top. It runs in <b>pages</b>, each over some rows
 * and without any state from the page before. Immutable.
 */
public final class Fragment {
  public static final String HINT = "Run the statement after SET isochrone.push_down = off.";

  /** The fragment that returns the encoded key and document of each row. */
  public static final Bytes ALL_ROWS = Bytes.EMPTY;

  /** A page ends when its output is about so large. */
  private static final int PAGE_BYTES = 256 << 10;

  /** An output must fit a message. */
  private static final int OUTPUT_BYTES_MAX = 3 << 20;

  /** Rows take several times their encoded size in memory. */
  private static final int MEMORY_PER_BYTE = 3;

  /**
   * The output for some scanned rows.
   *
   * @param unfinished 0 if the last scanned row is done. Otherwise the page has ended after so many
   *     of the results that joins give for that row, and the next page begins with the same row
   * @param unread how many rows the page has taken from the partition without reaching them; the
   *     next page must read them again
   */
  public record Page(Bytes output, long unfinished, int unread) {}

  private final Node rows;
  private final Optional<Stage> reduction;
  private final List<ValueSlot> outputs;
  private final int slotCount;

  /**
   * The settings of the statement's session that functions can depend on, such as the time zone.
   */
  private final Surroundings session;

  Fragment(
      Node top, boolean isReduced, List<ValueSlot> outputs, int slotCount, Surroundings session) {
    this.rows = isReduced ? top.inputs().get(0) : top;
    this.reduction = isReduced ? Optional.of((Stage) top) : Optional.empty();
    this.outputs = outputs;
    this.slotCount = slotCount;
    this.session = session;
  }

  public static Fragment decode(Bytes bytes) throws FormatException {
    if (bytes.equals(ALL_ROWS)) {
      List<ValueSlot> both =
          List.of(
              new ValueSlot(0, Types.BYTEA, "", "key"),
              new ValueSlot(1, Types.BYTEA, "", "document"));
      return new Fragment(
          new LocalRead.Encoded(both),
          /* isReduced= */ false,
          both,
          both.size(),
          new Surroundings(ZoneOffset.UTC, Styles.DEFAULT, Instant.EPOCH, () -> {}));
    }
    try {
      return new FragmentReader(bytes).read();
    } catch (SqlException e) {
      throw new FormatException(
          FormatException.Problem.NEWER_FORMAT, "a fragment has an unknown function");
    }
  }

  /**
   * Runs over the next rows of a partition. An error of SQL is not thrown, but encoded in the
   * page's output. A page also ends at a row that needs a large value; that row is <b>deferred</b>,
   * which means that the output leaves it to the gateway.
   *
   * @param skip the {@code unfinished} of the page before
   * @param rowsMax the page may end after so many rows of output
   */
  public Page run(Partition partition, long skip, long rowsMax) {
    return run(partition, skip, rowsMax, OUTPUT_BYTES_MAX);
  }

  Page run(Partition partition, long skip, long rowsMax, int bytesMax) {
    Memory memory = Memory.withoutFile();
    Outputs output = new Outputs();
    Pager pager =
        new Pager(
            partition,
            skip,
            () ->
                output.count() >= rowsMax
                    || output.size() + memory.bytes() / MEMORY_PER_BYTE >= PAGE_BYTES);
    Execution run =
        new Execution(
            new Surroundings(
                session.timeZone(),
                session.styles(),
                session.transactionStart(),
                partition::checkCancelled),
            memory,
            new Object[] {pager},
            slotCount);
    Node paged = new Given(rows.outputs(), () -> pager.limit(rows.open(run)));
    Bytes bytes =
        collect(reduction.map(each -> each.withInput(paged)).orElse(paged), run, output, bytesMax);
    return new Page(
        pager.deferred().map(row -> Outputs.with(row, bytes)).orElse(bytes),
        pager.unfinished(),
        pager.unread());
  }

  /**
   * Combines the outputs of pages into one, by running the reduction once more over them, for
   * example to add up partial sums. Returns the pages as they are if there is no reduction, if a
   * page has a deferred row, or if the merge fails, as for lack of memory.
   */
  public List<Bytes> merge(List<Bytes> pages) {
    if (reduction.isEmpty()
        || pages.size() < 2
        || pages.stream().anyMatch(page -> Outputs.deferredIn(page).isPresent())) {
      return pages;
    }
    Execution run = new Execution(session, Memory.withoutFile(), new Object[0], slotCount);
    Node all =
        new Given(
            outputs,
            () -> Cursors.over(Outputs.read(pages.iterator(), outputs.size()), outputs, run));
    Bytes merged =
        collect(new Reduction(reduction.get()).merging(all), run, new Outputs(), OUTPUT_BYTES_MAX);
    return Outputs.isError(merged) ? pages : List.of(merged);
  }

  private Bytes collect(Node node, Execution run, Outputs output, int bytesMax) {
    try {
      for (Node.Cursor cursor = node.open(run); cursor.next(); ) {
        output.add(run.evaluate(outputs));
      }
      if (output.size() > bytesMax) {
        throw SqlState.PROGRAM_LIMIT_EXCEEDED
            .error("a partition has computed a row of more than 2 MiB")
            .withHint(HINT);
      }
      return output.toBytes();
    } catch (SqlException e) {
      return Outputs.of(e);
    } catch (StackOverflowError e) {
      return Outputs.of(
          SqlState.STATEMENT_TOO_COMPLEX
              .error("stack depth limit exceeded at a partition")
              .withHint(HINT));
    }
  }
}
