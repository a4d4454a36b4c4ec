package dev.isochrone.region.core;

import static dev.isochrone.server.FutureOutcomes.refused;

import dev.isochrone.model.LastResult;
import dev.isochrone.model.Summary;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.region.directory.DirectoryLimits;
import dev.isochrone.region.directory.GlobalDirectoryCommand;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.store.Codec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the global directory small enough for one message. It refuses what users can add without
 * bound, but no drop, failover or other change that a cluster needs to stay alive. Thread-safe.
 */
final class SizeLimit {
  private final Codec<GlobalDirectoryState> codec;
  private final Summary<TableSpec, Long> tableBytes;
  private final Function<GlobalDirectoryState, Integer> annexBytes;

  /** The growth by commands that are proposed and not applied yet. */
  private final AtomicLong pendingBytes = new AtomicLong();

  SizeLimit(Codec<GlobalDirectoryState> codec) {
    this.codec = codec;
    GlobalDirectoryState empty = GlobalDirectoryState.EMPTY;
    int emptyBytes = codec.encode(empty).length();
    this.annexBytes =
        LastResult.dependingOn(
            GlobalDirectoryState::annex, state -> codec.encode(state.annex()).length());
    this.tableBytes =
        Summary.sum(table ->
            codec.encode(empty.copy(next -> next.tables.put(table.name(), table))).length()
                - emptyBytes);
  }

  /** Proposes the command, unless it would let the state grow beyond the limit. */
  <T> CompletableFuture<Outcome<T>> guard(
      GlobalDirectoryState state,
      GlobalDirectoryCommand command,
      Supplier<CompletableFuture<Outcome<T>>> propose) {
    if (!command.isSizeLimited()) {
      return propose.get();
    }
    int size = sizeOf(state);
    int growth = Math.max(0, sizeOf(state.apply(command).state()) - size);
    int limit = DirectoryLimits.of(state).bytes();
    boolean fits = size + pendingBytes.addAndGet(growth) <= limit || growth == 0;
    return (fits ? propose.get() : SizeLimit.<T>tooLarge(size, growth, limit))
        .whenComplete((outcome, failure) -> pendingBytes.addAndGet(-growth));
  }

  /**
   * The encoded size of a state, without the history of tables. That history has its own bound. It
   * also records the definition of a dropped table, so a drop would make no room if the history
   * counted.
   *
   * <p>The size is the sum of three parts: the tables, the <b>annex</b> (moved homes, the access
   * policy and subjects), and the <b>core</b>, which is the rest. The sizes of the first two are
   * cached, because these parts are large and change little.
   */
  private int sizeOf(GlobalDirectoryState state) {
    return codec.encode(state.core()).length()
        + annexBytes.apply(state)
        + tableBytes.of(state.tables().values()).intValue();
  }

  private static <T> CompletableFuture<Outcome<T>> tooLarge(int size, int growth, int limit) {
    return refused(
        Refusal.of(
            RefusalCode.TOO_LARGE,
            "the cluster's directory has %s bytes, this change adds %s, and the limit is %s. Drop tables with many mapped values or moved keys, with --purge, or use shorter values"
                .formatted(size, growth, limit)));
  }
}
