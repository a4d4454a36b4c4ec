package dev.isochrone.zone.transaction.coordinator;

import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.SortBuffer;
import dev.isochrone.model.key.StoredKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Buffered writes of a transaction to one index, packed into a few arrays to save memory. {@link
 * WriteBuffer} keeps them in this form until it needs single writes, for example because a
 * statement reads the index. The buffer numbers all writes of the transaction in their order, so
 * that it can roll back to a savepoint. Not thread-safe.
 */
final class PackedWrites {
  private final SortBuffer writes = new SortBuffer();
  private final List<BufferedWrite.Target> targets = new ArrayList<>();

  /** The number of each write, in the order of {@code add}, as {@code targets} is. */
  private long[] numbers = new long[1];

  private long bytes;

  void add(WriteBuffer.Write write, BufferedWrite.Target target, long number) {
    numbers = size() < numbers.length ? numbers : Arrays.copyOf(numbers, 2 * numbers.length);
    numbers[size()] = number;
    targets.add(target);
    writes.add(write.key().bytes(), write.payload().orElse(Bytes.EMPTY));
    bytes += write.bytes();
  }

  /** The number of writes. Some may be of the same row. */
  int size() {
    return writes.size();
  }

  /** The size of all keys and payloads. */
  long bytes() {
    return bytes;
  }

  /**
   * Whether a write has this number or a higher one, so that a rollback to the number concerns
   * these writes.
   */
  boolean reaches(long number) {
    return numbers[size() - 1] >= number;
  }

  /** The writes by key, and those of one row from new to old. Each read makes a new object. */
  List<BufferedWrite> ascending() {
    return writes.ascending((index, key, payload) ->
        new BufferedWrite(
            new StoredKey(key),
            targets.get(index),
            numbers[index],
            payload.isEmpty() ? Optional.empty() : Optional.of(payload)));
  }
}
