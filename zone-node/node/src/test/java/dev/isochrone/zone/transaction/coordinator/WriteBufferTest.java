package dev.isochrone.zone.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.row.RowVersion;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.zone.partition.TwoRegions;
import dev.isochrone.zone.transaction.protocol.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WriteBufferTest {
  private static final Directory DIRECTORY = TwoRegions.directory();
  private static final BufferedWrite.Target TARGET =
      new BufferedWrite.Target(new Home(TwoRegions.EU, 1, 0), new RowVersion.WrittenBy(1, 1));
  private static final List<StoredKey> KEYS =
      IntStream.range(0, 20)
          .mapToObj(i -> StoredKey.row(1, Slot.FIRST, new ByteWriter().u32(i).toBytes()))
          .toList();
  private static final List<Bytes> PAYLOADS =
      IntStream.range(0, 50).mapToObj(i -> Bytes.copyOf(new byte[1 + i * i * 80])).toList();

  /** The model copies all rows for each mark. */
  private record Copy(WriteMark mark, Map<StoredKey, Optional<Bytes>> rows) {}

  private final MemoryFiles files = new MemoryFiles();
  private final WriteBuffer buffer = new WriteBuffer(new PayloadFile(files, files));
  private final List<Copy> copies = new ArrayList<>();
  private Map<StoredKey, Optional<Bytes>> model = new HashMap<>();

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void operations_inRandomOrderWithAFailingDisk_matchCopiesOfAMap(long seed) {
    Random random = new Random(seed);
    WriteMark start = buffer.mark();
    for (int step = 0; step < 1_500; step++) {
      change(random);
      assertThat(rowsAsOf(WriteBuffer.NEWEST)).isEqualTo(model);
      copies.forEach(copy -> assertThat(rowsAsOf(copy.mark().number())).isEqualTo(copy.rows()));
      assertThat(buffer.bytes())
          .isEqualTo(
              model.entrySet().stream()
                  .mapToLong(
                      row -> new WriteBuffer.Write(row.getKey(), TARGET, row.getValue()).bytes())
                  .sum());
    }

    buffer.rollBackTo(start);
    copies.forEach(copy -> copy.mark().close());
    start.close();
    assertThat(buffer.heapBytes()).isZero();
    assertThat(files.open).hasSize(1);
    buffer.payloads().close();
    assertThat(files.open).isEmpty();
  }

  private void change(Random random) {
    int choice = random.nextInt(100);
    files.isFull = random.nextInt(4) == 0;
    if (choice < 10) {
      copies.add(new Copy(buffer.mark(), Map.copyOf(model)));
    } else if (choice < 22 && !copies.isEmpty()) {
      copies.remove(random.nextInt(copies.size())).mark().close();
    } else if (choice < 25 && !copies.isEmpty()) {
      int index = random.nextInt(copies.size());
      Copy target = copies.get(index);
      buffer.rollBackTo(target.mark());
      model = new HashMap<>(target.rows());
      copies
          .subList(index, copies.size())
          .replaceAll(later -> new Copy(later.mark(), target.rows()));
    } else {
      Optional<RefusalCode> refusal =
          write(
              random.nextInt(KEYS.size()),
              Optional.of(PAYLOADS.get(random.nextInt(PAYLOADS.size())))
                  .filter(any -> choice < 90));
      assertThat(refusal).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void putInBlock_amongSingleWritesAndMarks_endsLikeThem(long seed) {
    Random random = new Random(seed);
    WriteBuffer singles = new WriteBuffer(new PayloadFile(files, files));
    List<WriteMark> marks = List.of();
    for (int step = 0; step < 1_000; step++) {
      var key = StoredKey.row(random.nextInt(1, 4), Slot.FIRST, KEYS.get(step % 19).tuple());
      var payload =
          Optional.of(PAYLOADS.get(random.nextInt(5))).filter(any -> random.nextBoolean());
      var write = new WriteBuffer.Write(key, TARGET, payload);
      singles.put(write, DIRECTORY);
      if (key.tableId() != 2 && buffer.takesBlock(key.tableId())) {
        buffer.putInBlock(write, DIRECTORY);
      } else {
        buffer.put(write, DIRECTORY);
      }
      marks = step == 100 * seed - 50 ? List.of(buffer.mark(), singles.mark()) : marks;
    }
    assertThat(buffer.size()).isGreaterThan(singles.size());
    assertThat(describe(buffer.lastWrites())).isEqualTo(describe(singles.lastWrites()));

    assertThat(describe(buffer.find(KEYS.get(0), marks.get(0).number())))
        .isEqualTo(describe(singles.find(KEYS.get(0), marks.get(1).number())));
    buffer.rollBackTo(marks.get(0));
    singles.rollBackTo(marks.get(1));

    assertThat(describe(buffer.lastWrites())).isEqualTo(describe(singles.lastWrites()));
    assertThat(buffer.bytes()).isEqualTo(singles.bytes());
  }

  @Test
  void makeRoom_blockRepeatsItsRows_countsThemOnceNearTheLimit() {
    var write = new WriteBuffer.Write(KEYS.get(0), TARGET, Optional.empty());
    for (int i = 0; i < TransactionLimits.ROWS_MAX / 2; i++) {
      buffer.putInBlock(write, DIRECTORY);
    }

    var _ = buffer.makeRoom();

    assertThat(buffer.size()).isOne();
    assertThat(buffer.takesBlock(1)).isFalse();
  }

  private static List<String> describe(Iterator<BufferedWrite> writes) {
    return Streams.stream(writes).map(WriteBufferTest::describe).toList();
  }

  private static String describe(@Nullable BufferedWrite write) {
    return write == null
        ? ""
        : write.key.bytes().toHex() + " " + write.number + " " + write.payload;
  }

  @Test
  void put_sameRowsUnderReleasedSavepoints_fillsNeitherHeapNorFile() {
    Savepoints savepoints = new Savepoints(buffer);
    assertThat(savepoints.add("outer")).isEmpty();
    for (int i = 0; i < 20_000; i++) {
      assertThat(savepoints.add("statement")).isEmpty();
      assertThat(write(i % KEYS.size(), Optional.of(PAYLOADS.get(30)))).isEmpty();
      assertThat(savepoints.release("statement")).isEmpty();
    }

    assertThat(buffer.heapBytes()).isLessThan(WriteBuffer.HEAP_PAYLOAD_BYTES_MAX + 100_000);
    assertThat(files.open.get(0).size()).isLessThan(3 * buffer.bytes());
  }

  @Test
  @Tag("ci")
  void makeRoom_marksKeepTooManyWrites_isRefusedUntilOneIsClosed() {
    WriteMark last = buffer.mark();
    for (int i = 0; i <= TransactionLimits.REPLACED_WRITES_MAX + KEYS.size(); i++) {
      last = i % KEYS.size() == 0 ? buffer.mark() : last;
      buffer.put(
          new WriteBuffer.Write(KEYS.get(i % KEYS.size()), TARGET, Optional.empty()), DIRECTORY);
    }

    assertThat(write(0, Optional.empty())).contains(RefusalCode.TOO_LARGE);
    last.close();
    assertThat(write(0, Optional.empty())).isEmpty();
  }

  @Test
  void makeRoom_diskIsFull_isRefusedOnlyBeyondTheSizeOfACommit() {
    Optional<Bytes> payload = Optional.of(Bytes.copyOf(new byte[1 << 20]));
    files.isFull = true;
    List<Optional<RefusalCode>> refusals = new ArrayList<>();
    for (int i = 0; i < 36; i++) {
      var _ = buffer.mark();
      refusals.add(write(0, payload));
    }

    assertThat(refusals.subList(0, 32)).allMatch(Optional::isEmpty);
    assertThat(refusals.get(35)).contains(RefusalCode.DISK_FULL);
    files.isFull = false;
    assertThat(write(0, payload)).isEmpty();
  }

  private Optional<RefusalCode> write(int row, Optional<Bytes> payload) {
    if (buffer.makeRoom().future().join() instanceof Outcome.Refused<?> refused) {
      return Optional.of(refused.refusal().code());
    }
    buffer.put(new WriteBuffer.Write(KEYS.get(row), TARGET, payload), DIRECTORY);
    model.put(KEYS.get(row), payload);
    return Optional.empty();
  }

  private Map<StoredKey, Optional<Bytes>> rowsAsOf(long mark) {
    Step.Start<Map<StoredKey, Optional<Bytes>>> read =
        () -> {
          Map<StoredKey, Optional<Bytes>> rows = new HashMap<>();
          for (StoredKey key : buffer.ofTable(1)) {
            BufferedWrite write = buffer.find(key, mark);
            if (write != null) {
              rows.put(key, buffer.payloads().read(write));
            }
          }
          return Step.done(rows);
        };
    return buffer.payloads().reading(read).future().join().toOptional().orElseThrow();
  }
}
