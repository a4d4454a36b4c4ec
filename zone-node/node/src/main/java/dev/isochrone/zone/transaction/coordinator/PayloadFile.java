package dev.isochrone.zone.transaction.coordinator;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.zone.transaction.protocol.Refusals;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The temporary file for the payloads (encoded documents) that one transaction has spilled from the
 * heap. Only threads of the {@code disk} executor read and write the file. Any thread may close it
 * at any time.
 */
final class PayloadFile {
  /** One read of the file takes up to this much, so that neighboring payloads share a read. */
  private static final int WINDOW_BYTES = 64 << 10;

  private final TemporaryFile.Factory files;
  private final Executor disk;

  @GuardedBy("this") private @Nullable TemporaryFile file;

  /** Whether anything was ever spilled. Until then, no read needs a thread of {@code disk}. */
  private volatile boolean isUsed;

  private volatile boolean isClosed;

  PayloadFile(TemporaryFile.Factory files, Executor disk) {
    this.files = files;
    this.disk = disk;
  }

  /** Starts a step on a thread that may call {@link #read}. */
  <T> Step<T> reading(Step.Start<T> start) {
    return isUsed ? Step.on(disk, start) : Step.run(start);
  }

  /** Empty for a deletion. It blocks if the write is spilled. */
  Optional<Bytes> read(BufferedWrite write) throws RefusedException {
    return write.isSpilled() ? Optional.of(readSpilled(write)) : Optional.ofNullable(write.payload);
  }

  /** Reads the spilled ones among these writes in one pass over the file. It blocks. */
  Map<BufferedWrite, Bytes> readAll(Collection<BufferedWrite> writes) throws RefusedException {
    return isUsed
        ? readInOrder(
            writes.stream()
                .filter(BufferedWrite::isSpilled)
                .sorted(Comparator.comparingLong(each -> each.position))
                .toList())
        : Map.of();
  }

  private synchronized Map<BufferedWrite, Bytes> readInOrder(List<BufferedWrite> writes)
      throws RefusedException {
    Map<BufferedWrite, Bytes> payloads = new HashMap<>();
    Bytes window = Bytes.EMPTY;
    long start = 0;
    for (BufferedWrite write : writes) {
      if (write.position + write.payloadBytes() > start + window.length()) {
        requireOpen();
        start = write.position;
        // The read ends with the last write, because a full disk may have refused what follows.
        BufferedWrite last = writes.get(writes.size() - 1);
        int length = (int) Math.min(WINDOW_BYTES, last.position + last.payloadBytes() - start);
        window = requireNonNull(file).read(start, Math.max(length, write.payloadBytes()));
      }
      int from = (int) (write.position - start);
      payloads.put(write, window.slice(from, from + write.payloadBytes()));
    }
    return payloads;
  }

  private synchronized Bytes readSpilled(BufferedWrite write) throws RefusedException {
    requireOpen();
    return requireNonNull(file).read(write.position, write.payloadBytes());
  }

  /**
   * Moves payloads from the heap to the file. A refusal changes no write.
   *
   * @param kept all writes that are still needed. If they take less than half of the file, a new
   *     file with only these writes replaces it
   */
  Step<Step.Ok> spill(List<BufferedWrite> kept) {
    isUsed = true;
    return Step.on(
        disk,
        () -> {
          store(kept);
          return Step.OK;
        });
  }

  private synchronized void store(List<BufferedWrite> kept) throws RefusedException {
    requireOpen();
    long keptBytes = kept.stream().mapToLong(BufferedWrite::payloadBytes).sum();
    if (file != null && file.size() <= 2 * keptBytes) {
      move(kept.stream().filter(write -> write.payload != null).toList(), file);
      return;
    }
    TemporaryFile next = files.create();
    try {
      move(kept.stream().filter(write -> !write.isDeletion()).toList(), next);
    } catch (RefusedException | RuntimeException e) {
      next.close();
      throw e;
    }
    delete();
    file = next;
  }

  /**
   * Appends the payloads of these writes to a file, from the heap or from the present file. The
   * writes are changed only after all payloads are flushed. So if a full disk refuses one, each
   * write still finds its payload where it was.
   */
  private void move(List<BufferedWrite> writes, TemporaryFile to) throws RefusedException {
    long position = to.size();
    for (BufferedWrite write : writes) {
      to.append(read(write).orElseThrow());
    }
    to.flush();
    for (BufferedWrite write : writes) {
      write.payload = null;
      write.position = position;
      position += write.payloadBytes();
    }
  }

  private void requireOpen() throws RefusedException {
    if (isClosed) {
      throw Refusals.ENDED.asException();
    }
  }

  void close() {
    isClosed = true;
    if (isUsed) {
      try {
        disk.execute(this::delete);
      } catch (RejectedExecutionException e) {
        delete(); // A short wait is better than a file that stays.
      }
    }
  }

  private synchronized void delete() {
    if (file != null) {
      file.close();
      file = null;
    }
  }
}
