package dev.isochrone.sql.spill;

import dev.isochrone.model.SharedMemory;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.Key;
import dev.isochrone.sql.budget.Budget;
import dev.isochrone.sql.budget.Limit;
import dev.isochrone.sql.budget.NodeBudget;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.type.Json;
import dev.isochrone.sql.type.SqlArray;
import dev.isochrone.sql.type.TextValue;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that one statement holds, and tells its parts when to spill to a temporary
 * file. A <b>part</b> is anything that keeps rows, such as a sort or a hash table. It opens an
 * {@code Account}, adds the sizes of its rows, and spills once the account is full.
 *
 * <p>The memory reserves whole blocks from the node as its accounts grow. It also counts
 * <b>pages</b>, the batches of rows that scans have fetched from the store. It fails the statement
 * above {@code BYTES_MAX}, or if the node has no more memory.
 */
public final class Memory {
  public static final long BYTES_MAX = 32 << 20;

  public static final int BLOCK_BYTES = NodeBudget.BLOCK_BYTES;

  /** An open file has ciphers and buffers. */
  private static final int FILE_BYTES = 32 << 10;

  /** The estimate for the largest {@code jsonb}. */
  private static final long ROW_BYTES_MAX = 64 << 20;

  /** The key in {@code pages} under which {@code holdValues} counts. */
  private static final int NO_TABLE = -1;

  private static final int REFERENCE_BYTES = 8;
  private static final int OBJECT_BYTES = 24;

  /** A statement spills early if it comes so near to what its node allows. */
  private static final int MARGIN_BYTES = 8 << 20;

  private final Budget budget;
  private final SharedMemory.Share share;
  private final long workBytes;
  private final Supplier<SpillFile> files;
  private final IdentityHashMap<Object, Account> accounts = new IdentityHashMap<>(2);
  private @Nullable SpillFile file;
  private long total;
  private long peak;
  private long takenBlocks;

  /** By table, the size of the last page that the store has read. No spill makes these smaller. */
  private final Map<Integer, Long> pages = new HashMap<>(2);

  private long pageBytes;
  private final ObjLongConsumer<Integer> pageCounter = this::onPage;

  /** Whether pages count: from {@code countPages} until {@code release}. */
  private boolean isReading;

  /**
   * The size of the largest row so far. The statement may exceed its limit by two such rows,
   * because no part can spill less than a row.
   */
  private long rowBytes;

  /**
   * Takes its blocks from the budget of a session.
   *
   * @param workBytes what the parts that can spill share; at most {@link #BYTES_MAX}
   */
  public Memory(Budget budget, long workBytes, Supplier<SpillFile> files) {
    this.budget = budget;
    this.share = budget.newShare();
    this.workBytes = workBytes;
    this.files = files;
  }

  /** For work whose caller limits its size. It never spills. */
  public static Memory withoutFile() {
    return new Memory(
        Budget.unlimited(),
        Long.MAX_VALUE,
        () -> {
          throw new IllegalStateException("no account is ever full");
        });
  }

  /**
   * Another memory of the same node, for rows that outlive the statement or have their own limit.
   */
  public Memory sibling() {
    return new Memory(budget, workBytes, files);
  }

  public long bytes() {
    return total;
  }

  /**
   * The bytes of the accounts plus what no spill frees: pages, reserved blocks and the file's
   * buffers.
   */
  public long allBytes() {
    return Math.max(total + pageBytes, takenBlocks * BLOCK_BYTES) + (file == null ? 0 : FILE_BYTES);
  }

  /**
   * Charges the pages that the store reads for the session to this memory, until this method is
   * called on another one.
   */
  public void countPages() {
    isReading = true;
    budget.countPagesBy(pageCounter);
  }

  private void onPage(int tableId, long bytes) {
    if (isReading) {
      pageBytes += bytes - Objects.requireNonNullElse(pages.put(tableId, bytes), 0L);
      take();
    }
  }

  /**
   * Counts the values of the row that is being computed. The largest such row counts until the
   * release.
   */
  public void holdValues(long bytes) {
    if (isReading && bytes > pages.getOrDefault(NO_TABLE, 0L)) {
      onPage(NO_TABLE, bytes);
    }
  }

  /**
   * Whether it may create a temporary file. Only {@code withoutFile} gives a memory that may not.
   */
  public boolean canSpill() {
    return workBytes != Long.MAX_VALUE;
  }

  public long peakBytes() {
    return peak;
  }

  public long spilledBytes() {
    return file == null ? 0 : file.size();
  }

  /** Returns all blocks to the node and deletes the file, when the statement has ended. */
  public void release() {
    accounts.values().forEach(Account::clear);
    accounts.clear();
    pages.clear();
    pageBytes = 0;
    isReading = false;
    share.resize(0);
    budget.add(Limit.MEMORY, -takenBlocks * BLOCK_BYTES);
    takenBlocks = 0;
    if (file != null) {
      file.close();
      file = null;
    }
  }

  private void grow() {
    if (total > BYTES_MAX + 2 * Math.min(rowBytes, ROW_BYTES_MAX)) {
      throw tooMuch("keep its rows")
          .withHint(
              "Read fewer rows or columns, or add a LIMIT. docs/developing/queries.md lists what can't spill.");
    }
    take();
  }

  /** Reserves further blocks from the node, the role and the database, or throws. */
  private void take() {
    long blocks = (total + pageBytes) / BLOCK_BYTES;
    if (blocks > takenBlocks) {
      if (!share.tryResize(blocks * BLOCK_BYTES)) {
        throw SqlState.OUT_OF_MEMORY
            .error("the statement is too large for the memory that others leave at this node")
            .withHint("Try again, use another node, or give the node a larger heap.");
      }
      budget.take(Limit.MEMORY, (blocks - takenBlocks) * BLOCK_BYTES);
      takenBlocks = blocks;
    }
  }

  public static SqlException tooMuch(String purpose) {
    return SqlState.OUT_OF_MEMORY.error(
        "the statement needs more than %s MiB to %s", BYTES_MAX >> 20, purpose);
  }

  /** The share of one part of the plan. */
  public final class Account {
    private long bytes;
    private Runnable onClear = () -> {};

    public void add(long more) {
      bytes += more;
      total += more;
      peak = Math.max(peak, total);
      if (more > 0 && (total + pageBytes) / BLOCK_BYTES > takenBlocks) {
        grow();
      }
    }

    /** Counts a row, and returns it. */
    public @Nullable Object[] hold(@Nullable Object[] row) {
      long size = OBJECT_BYTES + sizeOf(Arrays.asList(row));
      rowBytes = Math.max(rowBytes, size);
      add(size);
      return row;
    }

    public long bytes() {
      return bytes;
    }

    /**
     * Whether the account's part should spill. It should once it has half of the work memory that
     * the other parts leave, and at least 1/256 of all. With 32 MiB, a part that is alone spills at
     * 16 MiB, and one beside 16 MiB of others at 8 MiB. It also should if it has over a block, and
     * the node, role or database is short of memory.
     */
    public boolean isFull() {
      return bytes > Math.max(workBytes / 256, (workBytes - total + bytes) / 2)
          || (bytes > BLOCK_BYTES && !budget.hasRoomFor(total + MARGIN_BYTES));
    }

    /** The file of the statement. */
    public SpillFile file() {
      if (file == null) {
        file = files.get();
      }
      return file;
    }

    /** Rows with files of their own, which {@link #clear} frees. */
    public PrivateRows newSortedRows() {
      Scratch scratch = new Scratch(files, workBytes / 8, budget);
      onClear(() -> scratch.keepOnly(List.of()));
      return scratch.newRows();
    }

    /** Flushes the file, if there is one. */
    void flush() {
      if (file != null) {
        file.flush();
      }
    }

    /** Runs an action once, when the part starts again or the statement ends. */
    public void onClear(Runnable action) {
      onClear = action;
    }

    public void clear() {
      total -= bytes;
      bytes = 0;
      onClear.run();
      onClear = () -> {};
    }
  }

  /**
   * Returns an empty account for a part, which {@code owner} identifies. If the owner has an
   * account already, that is cleared and reused, because a part that starts again has dropped what
   * it held. A part that needs a second account passes its first account as the owner.
   */
  public Account open(Object owner) {
    Account account = accounts.computeIfAbsent(owner, any -> new Account());
    account.clear();
    return account;
  }

  public static long sizeOf(@Nullable Object value) {
    if (value == null || value instanceof Boolean) {
      return 0;
    } else if (value instanceof String text) {
      return 2L * OBJECT_BYTES + text.length();
    } else if (value instanceof Bytes bytes) {
      return 2L * OBJECT_BYTES + bytes.length();
    } else if (value instanceof BigDecimal number) {
      return 2L * OBJECT_BYTES + number.precision() / 2;
    } else if (value instanceof SqlArray array) {
      return sizeOf(array.elements());
    } else if (value instanceof Json json) {
      return 4L * json.format().length();
    } else if (value instanceof TextValue other) {
      return 2L * OBJECT_BYTES + 4L * other.text().length();
    } else if (value instanceof Key key) {
      return 4L * OBJECT_BYTES * key.parts().size();
    } else if (value instanceof List<?> values) {
      long bytes = OBJECT_BYTES;
      for (Object each : values) {
        bytes += REFERENCE_BYTES + sizeOf(each);
      }
      return bytes;
    }
    return OBJECT_BYTES;
  }
}
