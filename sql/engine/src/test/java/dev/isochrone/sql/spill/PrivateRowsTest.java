package dev.isochrone.sql.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.ScanDirection;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.EncodedWrite;
import dev.isochrone.sql.store.StoreTransaction.Write;
import dev.isochrone.testing.ForSeeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // One test measures the heap.
class PrivateRowsTest {
  private long freeBytes = Long.MAX_VALUE / 2;
  private final SpillSpace space =
      new SpillSpace(Path.of(System.getProperty("java.io.tmpdir")), () -> freeBytes);
  private final Random names = new Random(1);
  private final Scratch scratch = new Scratch(() -> new SpillFile(space, names::nextLong), 30_000);
  private final PrivateRows rows = scratch.newRows();

  private record Savepoint(long mark, int writes) {}

  @AfterEach
  void freeAll() {
    scratch.keepOnly(List.of());
    assertThat(space.usedBytes()).isZero();
  }

  @Test
  void files_nearTheMarkForWrites_stayBelowIt_unlessTheNodeIsFull() {
    SpillSpace near = new SpillSpace(space.directory(), () -> 8_000, () -> 100);
    assertThatThrownBy(() -> near.reserve(0, 100)).hasMessageContaining("share");

    SpillSpace full = new SpillSpace(space.directory(), () -> 7_000, () -> -900);
    full.reserve(0, 100);
    assertThat(full.usedBytes()).isEqualTo(100);
  }

  @ForSeeds(10)
  void reads_amongRandomWritesAndRollbacks_equalThoseOfALog(long seed) {
    Random random = new Random(seed);
    PrivateRows other = scratch.newRows();
    List<Write> log = new ArrayList<>();
    List<Savepoint> savepoints = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      savepoints.add(new Savepoint(scratch.mark(), log.size()));
      int chosen = Math.max(0, savepoints.size() - 1 - random.nextInt(4));
      Savepoint at = savepoints.get(chosen);
      NavigableMap<Integer, Write> then = replay(log.subList(0, at.writes()));
      int from = random.nextInt(600);
      int to = from + random.nextInt(600);
      NavigableMap<Integer, Write> part = then.tailMap(from, true).headMap(to, false);
      boolean isAscending = random.nextBoolean();
      Iterator<Write> scan =
          rows.scan(
              ScanRange.ALL.from(Key.of(from)).to(Key.of(to)),
              isAscending ? ScanDirection.ASCENDING : ScanDirection.DESCENDING,
              chosen == savepoints.size() - 1 ? Scratch.NEWEST : at.mark());
      List<Write> scanned = Lists.newArrayList(Iterators.limit(scan, random.nextInt(20)));
      for (int i = random.nextInt(40); i > 0; i--) {
        int id = seed % 3 == 0 ? log.size() : random.nextInt(1 + random.nextInt(1_000));
        Write write =
            random.nextInt(5) == 0 ? Write.delete(Key.of(id)) : put(id, random.nextInt(2_000));
        rows.write(List.of(write));
        log.add(write);
        other.write(List.of(put(id, 1)));
      }
      if (random.nextInt(8) == 0) {
        scratch.rollBackTo(at.mark());
        log.subList(at.writes(), log.size()).clear();
        savepoints.subList(chosen + 1, savepoints.size()).clear();
      }
      scan.forEachRemaining(scanned::add);
      assertThat(scanned)
          .isEqualTo(List.copyOf((isAscending ? part : part.descendingMap()).values()));
      Set<Integer> later = replay(log.subList(at.writes(), log.size())).keySet();
      for (int id = from; id < from + 20; id++) {
        assertThat(rows.find(Key.of(id), at.mark())).isEqualTo(Optional.ofNullable(then.get(id)));
        assertThat(rows.isWrittenSince(Key.of(id), at.mark())).isEqualTo(later.contains(id));
      }
      assertThat(rows.isEmpty()).isEqualTo(log.isEmpty());
    }
    assertThat(space.usedBytes()).isPositive();
  }

  @Test
  void sortBySlot_hasTheLastWriteOfEachKey() {
    List<Write> log =
        new Random(1)
            .ints(3_000, 0, 2_000)
            .mapToObj(id -> id % 9 == 0 ? Write.delete(Key.of(id)) : put(id, names.nextInt(50)))
            .toList();
    rows.write(log);
    long mark = scratch.mark();
    rows.write(List.of(put(-1, 1)));
    scratch.rollBackTo(mark);

    assertThat(
            Lists.transform(Lists.newArrayList(rows.sortBySlot(1, () -> {})), EncodedWrite::decode))
        .isEqualTo(
            replay(log).values().stream()
                .sorted(Comparator.comparing(write -> Slot.of(KeyTuple.encode(write.key()))))
                .toList());
  }

  @Test
  void groupBySlot_fewPartitionKeys_equalsTheSort() {
    List<String> groups = List.of("", "a", "a\0", "a\0b", "ab", "b");
    for (int n = 0; n < 3_000; n++) {
      Key key = Key.of(groups.get(names.nextInt(groups.size())), names.nextInt(300));
      rows.write(List.of(new Write(key, put(0, names.nextInt(50)).document())));
    }

    assertThat(rows.groupBySlot(1).orElseThrow())
        .containsExactlyElementsOf(rows.sortBySlot(1, () -> {}));
    assertThat(rows.groupBySlot(2)).isEmpty();
  }

  @Test
  void scan_thatHasEnded_keepsNoBlocks() {
    Scratch roomy =
        new Scratch(
            () -> new SpillFile(space, names::nextLong),
            Scratch.MEMORY_BYTES_MAX); // Its segments have many blocks.
    PrivateRows many = roomy.newRows();
    many.write(IntStream.range(0, 50_000).mapToObj(id -> put(id, 10)).toList());
    assertThat(many.hasSpilled()).isTrue();
    List<Iterator<Write>> ended = new ArrayList<>();

    long before = usedHeapBytes();
    for (int n = 0; n < 5_000; n++) {
      int id = n * 997 % 20_000;
      ScanRange one = ScanRange.ALL.from(Key.of(id)).to(Key.of(id + 1));
      ended.add(many.scan(one, ScanDirection.ASCENDING, Scratch.NEWEST));
      assertThat(Iterators.size(ended.get(n))).isOne();
    }
    long keptBytes = usedHeapBytes() - before;
    roomy.keepOnly(List.of());

    assertThat(keptBytes / ended.size()).isLessThan(4_000);
  }

  @Test
  void write_unreadRows_areFiledOnce_andTheirRepeatedKeyIsFound() {
    rows.write(IntStream.range(0, 1_000).mapToObj(n -> put(n * 7 % 1_000, 1_000)).toList());
    assertThat(rows.findRepeatedKey(() -> {})).isEmpty();

    rows.write(List.of(put(7, 1)));

    assertThat(rows.findRepeatedKey(() -> {})).contains(Key.of(7));
    assertThat(space.usedBytes()).isLessThan(1_100_000);
  }

  @Test
  void keepOnly_rowsThatEachTransactionReplaces_doNotGrow() {
    for (int id = 0; id < 2_000; id++) {
      rows.write(List.of(put(0, id), Write.delete(Key.of(id + 1)), put(id + 2, 100)));
      long mark = scratch.mark();
      rows.write(List.of(put(-1, 1)));
      scratch.rollBackTo(mark);
      scratch.keepOnly(List.of(rows));
    }
    assertThat(space.usedBytes()).isZero();
    assertThat(present()).containsExactly(put(0, 1_999), put(2_001, 100));
  }

  @Test
  void write_fullDisk_isRefusedAndKeepsEarlierRows() {
    List<Write> earlier = IntStream.range(0, 100).mapToObj(id -> put(id, 1_000)).toList();
    rows.write(earlier);
    scratch.keepOnly(List.of(rows));
    long mark = scratch.mark();
    rows.write(List.of(put(0, 1)));
    freeBytes = 0;
    assertRefused(Collections.nCopies(100, put(1, 999)), "53100");
    scratch.rollBackTo(mark);
    assertThat(present()).isEqualTo(earlier);
  }

  @Test
  void write_tooLarge_isRefused() {
    assertRefused(List.of(put(1, DocumentCodec.BYTES_MAX)), "54000");
    assertRefused(List.of(Write.delete(Key.of("k".repeat(KeyTuple.BYTES_MAX)))), "54000");
  }

  private void assertRefused(List<Write> writes, String code) {
    assertThatThrownBy(() -> rows.write(writes))
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.state().code()).isEqualTo(code));
  }

  private List<Write> present() {
    return Streams.stream(rows.scan(ScanRange.ALL, ScanDirection.ASCENDING, Scratch.NEWEST))
        .filter(write -> write.document().isPresent())
        .toList();
  }

  private static NavigableMap<Integer, Write> replay(List<Write> log) {
    NavigableMap<Integer, Write> last = new TreeMap<>();
    log.forEach(
        write -> last.put((int) ((KeyPart.Int64) write.key().parts().get(0)).value(), write));
    return last;
  }

  private static long usedHeapBytes() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private static Write put(int id, int length) {
    return new Write(Key.of(id), Optional.of(Document.of(Map.of("v", "x".repeat(length)))));
  }
}
