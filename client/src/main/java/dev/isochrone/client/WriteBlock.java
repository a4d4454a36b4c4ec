package dev.isochrone.client;

import com.google.common.base.Throwables;
import dev.isochrone.client.routing.PartitionReplicas;
import dev.isochrone.client.routing.Route;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.placement.Home;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Independent writes that travel to one partition in one request: see {@link Table#toBlocks}. If
 * the partition refuses the block, the rows are written one by one. That finds the row at fault,
 * follows a split or move, and works with servers that know no blocks.
 */
public final class WriteBlock {

  /** The most requests that one block has in flight. */
  public static final int REQUESTS_MAX = 32;

  /**
   * The refusal for a block whose rows have moved apart while an attempt had no answer. That
   * attempt may have written the block, but no attempt can from now on.
   */
  static final Refusal DIVIDED =
      Refusal.of(
          RefusalCode.OUTCOME_UNKNOWN, "the rows have moved while their write had no answer");

  private static final int ROWS_MAX = 1_024;
  private static final int BYTES_MAX = 256 << 10;

  /**
   * What the rows of one block share. In a table of SQL, a block is a transaction, which can write
   * all partitions of a home, so the partition is empty.
   */
  private record Destination(Home home, Optional<PartitionReplicas> partition) {
    static Destination of(Route route) {
      return new Destination(
          route.rowPlace().home(),
          Optional.of(route.homeReplicas())
              .filter(any -> !route.table().attributes().hasDefinition()));
    }
  }

  private final Table table;
  private final List<RowWrite> rows = new ArrayList<>();
  private long bytes;

  private WriteBlock(Table table) {
    this.table = table;
  }

  /** Groups rows by their routes. A row without one travels alone. */
  static List<WriteBlock> of(
      Table table, List<RowWrite> rows, Function<RowWrite, Optional<Route>> routes) {
    List<WriteBlock> blocks = new ArrayList<>();
    Map<Destination, WriteBlock> last = new HashMap<>();
    for (RowWrite row : rows) {
      Optional<Route> route = routes.apply(row);
      Optional<Destination> to = route.map(Destination::of);
      long size = route.map(it -> sizeOf(row, it)).orElse(0L);
      WriteBlock block =
          to.map(last::get)
              .filter(open -> open.hasRoom(size))
              .orElseGet(() -> new WriteBlock(table));
      if (block.rows.isEmpty()) {
        blocks.add(block);
        to.ifPresent(destination -> last.put(destination, block));
      }
      block.rows.add(row);
      block.bytes += size;
    }
    return blocks;
  }

  private boolean hasRoom(long size) {
    return rows.size() < ROWS_MAX && bytes + size <= BYTES_MAX;
  }

  private static long sizeOf(RowWrite row, Route route) {
    try {
      return (long) route.rowPlace().key().bytes().length()
          + DocumentCodec.encode(row.document().orElse(Document.EMPTY)).length();
    } catch (FormatException e) {
      return BYTES_MAX; // It travels alone, and its write says what is wrong.
    }
  }

  /** Starts the writes, and returns the answer of each row by its key. */
  public Map<KeyForm, CompletableFuture<WriteAnswer>> send() {
    if (rows.size() == 1) {
      return Map.of(rows.get(0).key(), table.writeAsync(rows));
    }
    // Falls back to single writes if the rows have caused the refusal, or have moved apart. Any
    // other failure is the cluster's, and becomes the answer of every row.
    CompletableFuture<List<CompletableFuture<WriteAnswer>>> written =
        table
            .writeBlock(rows)
            .thenApply(answer ->
                Collections.nCopies(rows.size(), CompletableFuture.completedFuture(answer)))
            .exceptionallyCompose(failure ->
                isCausedByRows(failure) || isDivided(failure)
                    ? CompletableFuture.completedFuture(writeEach(isDivided(failure)))
                    : CompletableFuture.failedFuture(failure));
    Map<KeyForm, CompletableFuture<WriteAnswer>> answers = new LinkedHashMap<>();
    IntStream.range(0, rows.size())
        .forEach(i -> answers.put(rows.get(i).key(), written.thenCompose(all -> all.get(i))));
    return answers;
  }

  /**
   * Writes the rows one by one, with at most {@code REQUESTS_MAX} in flight. Each further row waits
   * for the row that many places before it. If that row has failed because of the cluster, the
   * waiting row is not sent, and gets the same failure.
   *
   * @param mayBeWritten whether the block may have been written already, so that the outcome of a
   *     refused row is unknown
   */
  private List<CompletableFuture<WriteAnswer>> writeEach(boolean mayBeWritten) {
    List<CompletableFuture<WriteAnswer>> answers = new ArrayList<>();
    for (RowWrite row : rows) {
      CompletableFuture<WriteAnswer> answer =
          answers.size() < REQUESTS_MAX
              ? table.writeAsync(List.of(row))
              : writeAfter(answers.get(answers.size() - REQUESTS_MAX), row);
      answers.add(
          mayBeWritten
              ? answer.exceptionallyCompose(
                  any -> CompletableFuture.failedFuture(DIVIDED.asException()))
              : answer);
    }
    return answers;
  }

  private CompletableFuture<WriteAnswer> writeAfter(
      CompletableFuture<WriteAnswer> earlier, RowWrite row) {
    return earlier
        .handle((answer, failure) -> failure == null || isCausedByRows(failure))
        .thenCompose(goesOn -> goesOn ? table.writeAsync(List.of(row)) : earlier);
  }

  /**
   * Whether a failure is due to the rows and not to the cluster: the write had no effect, and a
   * write of other rows may succeed at once. That holds for all refusals but those of the kinds
   * {@code LATER}, which other rows would get too, and {@code UNKNOWN}, after which the write may
   * have happened.
   */
  private static boolean isCausedByRows(Throwable failure) {
    return refusalOf(failure)
        .map(Refusal::kind)
        .filter(kind -> kind != RefusalKind.LATER && kind != RefusalKind.UNKNOWN)
        .isPresent();
  }

  private static boolean isDivided(Throwable failure) {
    return refusalOf(failure).equals(Optional.of(DIVIDED));
  }

  private static Optional<Refusal> refusalOf(Throwable failure) {
    return Throwables.getRootCause(failure) instanceof RefusedException refused
        ? Optional.of(refused.refusal())
        : Optional.empty();
  }
}
