package dev.isochrone.sql.operator;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.SpillFile;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers many searches of a spilled hash table by one pass over it. This is a grace hash join that
 * keeps the order of the outer rows:
 *
 * <ol>
 *   <li>The table is divided into parts that fit the memory. The hash of each outer row joins the
 *       questions of its part.
 *   <li>One part after another is loaded, and its answers are written in the order of its
 *       questions.
 *   <li>The join passes over the outer rows again. Each finds its answer next in its part's queue.
 * </ol>
 *
 * An answer has all rows of its hash, so any search for that hash can use it.
 */
final class PartitionedSearches {
  private static final int PART_BYTES_MIN = 256 << 10;
  private static final int PARTS_MAX = 256;
  private static final int BUFFER_BYTES = 4 << 10;

  /** A larger answer is not copied: its own search reads little besides it. */
  private static final int ANSWER_BYTES_MAX = 1 << 10;

  private final RowIndex.OnDisk table;
  private final Memory.Account memory;

  /** The least hash of each part. */
  private final int[] leastHashes;

  private final List<FileQueue> questions;
  private final List<FileQueue> answers;

  PartitionedSearches(RowIndex.OnDisk table, Memory.Account memory) {
    this.table = table;
    this.memory = memory;
    this.leastHashes = table.divide(Math.max(PART_BYTES_MIN, table.bytes() / PARTS_MAX));
    this.questions = Stream.generate(FileQueue::new).limit(leastHashes.length).toList();
    this.answers = Stream.generate(FileQueue::new).limit(leastHashes.length).toList();
  }

  /** Announces the next search. */
  void ask(int hash) {
    questions.get(partOf(hash)).add(new ByteWriter(Integer.BYTES).u32(hash).toBytes());
  }

  /** Ends the questions, and hands the answers to the table. */
  void answerAll(Runnable checkCancelled) {
    for (int part = 0; part < leastHashes.length; part++) {
      int greatest = part + 1 < leastHashes.length ? leastHashes[part + 1] - 1 : Integer.MAX_VALUE;
      RowIndex rows = table.load(leastHashes[part], greatest, memory).orElse(null);
      for (ByteReader in; rows != null && (in = questions.get(part).next()) != null; ) {
        checkCancelled.run();
        answer(rows, in, answers.get(part));
      }
      memory.clear();
    }
    memory.add((long) BUFFER_BYTES * leastHashes.length);
    table.use(this);
  }

  /** An answer is the hash, the number of rows plus one or else 0, and the rows. */
  private static void answer(RowIndex rows, ByteReader question, FileQueue answers) {
    try {
      int hash = question.u32();
      ByteWriter found = new ByteWriter();
      int count = 0;
      for (Iterator<Bytes> each = rows.find(hash);
          each.hasNext() && found.size() <= ANSWER_BYTES_MAX;
          count++) {
        found.bytes(each.next());
      }
      ByteWriter out = new ByteWriter().u32(hash);
      answers.add(
          (found.size() > ANSWER_BYTES_MAX
                  ? out.varint(0)
                  : out.varint(count + 1).raw(found.toBytes()))
              .toBytes());
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  /** The rows with a hash; null if it has no answer. It drops those of the searches before. */
  @Nullable List<Bytes> find(int hash) {
    FileQueue queue = answers.get(partOf(hash));
    try {
      for (ByteReader in; (in = queue.next()) != null; ) {
        int found = in.u32();
        int count = (int) in.varint() - 1;
        List<Bytes> rows = new ArrayList<>();
        while (rows.size() < count) {
          rows.add(in.bytes());
        }
        if (found == hash) {
          return count < 0 ? null : rows;
        }
      }
      return null;
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  private int partOf(int hash) {
    int at = Arrays.binarySearch(leastHashes, hash);
    return at < 0 ? -at - 2 : at;
  }

  /** Records in the statement's file. All are added before the first one is read. */
  private final class FileQueue {
    private record Piece(long from, long to) {}

    private final Queue<Piece> pieces = new ArrayDeque<>();
    private ByteWriter tail = new ByteWriter();
    private ByteReader head = new ByteReader(Bytes.EMPTY);

    void add(Bytes record) {
      if (tail.raw(record).size() >= BUFFER_BYTES) {
        SpillFile file = memory.file();
        pieces.add(new Piece(file.size(), file.size() + tail.size()));
        file.append(takeTail());
      }
    }

    /** A reader at the next record, which the caller must read whole; null at the end. */
    @Nullable ByteReader next() {
      if (head.remaining() == 0) {
        Piece piece = pieces.poll();
        head =
            piece == null
                ? new ByteReader(takeTail())
                : memory.file().read(piece.from(), piece.to());
      }
      return head.remaining() == 0 ? null : head;
    }

    private Bytes takeTail() {
      Bytes taken = tail.toBytes();
      tail = new ByteWriter();
      return taken;
    }
  }
}
