package dev.isochrone.zone.read;

import com.google.common.collect.Lists;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.server.Threads;
import dev.isochrone.zone.partition.replica.ResponseBatch;
import dev.isochrone.zone.store.kv.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the gets of one batch that need the disk, and runs them on the disk's threads. The
 * calling thread must not block, because other requests wait for it: it is an event loop, or
 * applies a log. Not thread-safe.
 */
final class DiskGets {
  private static final Logger LOG = LoggerFactory.getLogger(DiskGets.class);
  private static final Refusal UNREADABLE =
      Refusal.later(
          RefusalCode.NOT_READY,
          "this replica can't read its store; ask another",
          Duration.ofMillis(100));

  /**
   * A get that has yet to read its row.
   *
   * @param index its position in the batch, under which the callback gets its result
   * @param serve reads the row and passes the result on
   */
  private record Get(int index, Runnable serve) {}

  private final Executor disk;
  private final ResponseBatch responses;
  private final RowReads.ReadCallback callback;
  private final List<Get> gets = new ArrayList<>();

  DiskGets(Executor disk, ResponseBatch responses, RowReads.ReadCallback callback) {
    this.disk = disk;
    this.responses = responses;
    this.callback = callback;
  }

  /** Notes a get that {@code start} will run. */
  void add(int index, Runnable serve) {
    gets.add(new Get(index, serve));
  }

  /** Serves a get on the calling thread, which must be free to block. */
  void serveNow(int index, Runnable serve) {
    serve(new Get(index, serve));
  }

  /** Divides the gets among the threads. The answers of each part leave in one message. */
  void start() {
    if (gets.isEmpty()) {
      return;
    }
    for (List<Get> part : Lists.partition(gets, 1 + gets.size() / Threads.DISK_READERS)) {
      Runnable task = () -> responses.run(() -> part.forEach(this::serve));
      try {
        disk.execute(task);
      } catch (RejectedExecutionException e) {
        task.run(); // The queue is full, so this slows the callers down.
      }
    }
  }

  private void serve(Get get) {
    try {
      get.serve().run();
    } catch (StoreException e) {
      LOG.debug("a get could not read the store", e);
      callback.onResult(
          get.index(),
          Outcome.refused(
              e.problem() == StoreException.Problem.DAMAGED ? LocalRowReader.CORRUPT : UNREADABLE));
    }
  }
}
