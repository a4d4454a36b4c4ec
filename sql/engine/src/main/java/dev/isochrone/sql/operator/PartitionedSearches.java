package dev.isochrone.sql.operator;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.sql.spill.Memory;
import dev.isochrone.sql.spill.ValueCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers many searches of a {@link SpilledIndex} by one pass over it. That hash table is in a
 * file, divided into parts by hash. This is a grace hash join that keeps the order of the outer
 * rows:
 *
 * <ol>
 *   <li>The hash of each outer row is added, as a <b>question</b>, to the queue of its part.
 *   <li>One part after another is loaded, and its <b>answers</b> are written in the order of its
 *       questions.
 *   <li>The join passes over the outer rows again. Each finds its answer next in its part's queue.
 * </ol>
 *
 * <p>An answer has all rows of its hash, so any search for that hash can use it. Neighbours with
 * the same hash, such as the children of one parent, share a question. A part that doesn't fit the
 * memory gets no answers, and the table then serves its searches one by one.
 */
final class PartitionedSearches {
  /**
   * A larger answer is not copied. A single search for it reads little more than these rows anyway.
   */
  private static final int ANSWER_BYTES_MAX = 1 << 10;

  private final SpilledIndex table;
  private final Memory.Account memory;
  private final List<FileQueue> questions;
  private final List<FileQueue.Reader> answers = new ArrayList<>();
  private final ByteWriter found = new ByteWriter();

  // The last hash that was asked for, and the last one that was searched for. No hash equals the
  // initial values.
  private long asked = Long.MAX_VALUE;
  private long searched = Long.MAX_VALUE;
  private @Nullable List<Bytes> lastAnswer;

  PartitionedSearches(SpilledIndex table, Memory.Account memory) {
    this.table = table;
    this.memory = memory;
    this.questions = Stream.generate(() -> new FileQueue(memory)).limit(table.partCount()).toList();
  }

  /** Announces the next search. */
  void ask(int hash) {
    if (hash != asked) {
      asked = hash;
      questions.get(table.partOf(hash)).add(out -> out.u32(hash));
    }
  }

  /** Ends the questions, and hands the answers to the table. */
  void answerAll(Runnable checkCancelled) {
    memory.clear();
    for (int part = 0; part < questions.size(); part++) {
      FileQueue queue = new FileQueue(memory);
      RowIndex rows = questions.get(part).isEmpty() ? null : table.load(part, memory).orElse(null);
      FileQueue.Reader each = questions.get(part).read();
      for (ByteReader in; rows != null && (in = each.next()) != null; ) {
        checkCancelled.run();
        answer(rows, in, queue);
      }
      answers.add(queue.read());
      memory.clear();
    }
    memory.add((long) FileQueue.PIECE_BYTES * answers.size());
    table.use(this);
  }

  /**
   * Writes the answer to one question: the hash, the number of rows plus one, and the rows. An
   * answer that is too large has 0 for the number, and no rows.
   */
  private void answer(RowIndex rows, ByteReader question, FileQueue queue) {
    try {
      int hash = question.u32();
      int count = 0;
      found.clear();
      for (Iterator<Bytes> each = rows.find(hash);
          each.hasNext() && found.size() <= ANSWER_BYTES_MAX;
          count++) {
        found.bytes(each.next());
      }
      int header = count + 1;
      queue.add(
          found.size() > ANSWER_BYTES_MAX
              ? out -> out.u32(hash).varint(0)
              : out -> out.u32(hash).varint(header).raw(found));
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }

  /**
   * The rows with a hash; null if it has no answer. Searches must come in the order of the
   * questions, because this drops the earlier answers of the part.
   */
  @Nullable List<Bytes> find(int hash) {
    if (hash != searched) {
      searched = hash;
      lastAnswer = next(answers.get(table.partOf(hash)), hash);
    }
    return lastAnswer;
  }

  private static @Nullable List<Bytes> next(FileQueue.Reader queue, int hash) {
    try {
      for (ByteReader in; (in = queue.next()) != null; ) {
        int answered = in.u32();
        int count = (int) in.varint() - 1;
        List<Bytes> rows = new ArrayList<>(Math.max(0, count));
        while (rows.size() < count) {
          rows.add(in.bytes());
        }
        if (answered == hash) {
          return count < 0 ? null : rows;
        }
      }
      return null;
    } catch (FormatException e) {
      throw ValueCodec.damaged();
    }
  }
}
