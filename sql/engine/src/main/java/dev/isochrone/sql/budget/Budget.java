package dev.isochrone.sql.budget;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.SharedMemory;
import dev.isochrone.sql.error.SqlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Accounts for the memory, files and processor time that one session uses, and enforces the limits
 * of its node, its role and its database. Not thread-safe.
 *
 * <p>Memory is of two kinds. A running statement takes its memory from {@code newShare}. What the
 * session <b>keeps</b> between statements, such as cursors and settings, is reported by the sources
 * that {@code count} registers, and must be asked for with {@code keep}.
 *
 * <p>A statement that has used a slice of processor time is <b>long</b>. While short statements run
 * at the node, it rests after each slice; see {@code giveWay}.
 */
public final class Budget implements AutoCloseable {
  /**
   * The longest wait for permission to run a statement. The running statements may wait for this
   * session's locks, so the session's own wait must end.
   */
  private static final Duration SLOT_WAIT_MAX = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(100);

  /** A statement is long after so much processor time, and then rests after each further slice. */
  private static final Duration SLICE = Duration.ofMillis(10);

  /**
   * How many steps of work pass between two readings of the processor time. A reading costs more
   * than a row does.
   */
  private static final int STEPS_PER_LOOK = 256;

  /** A role or database, with its stored settings. */
  public record Holder(String description, Map<String, String> settings) {}

  /** The role or database for which the session counts, with what all its sessions use. */
  private record Group(String description, Usage usage, Map<Limit, Long> limits) {
    long max(Limit limit) {
      return limits.getOrDefault(limit, Long.MAX_VALUE);
    }
  }

  private final NodeBudget node;

  /** The node's memory that is reserved for what the session keeps. */
  private final SharedMemory.Share share;

  private final List<LongSupplier> keepers = new ArrayList<>();

  /** What this session has added to the usage of each of its groups. */
  private final Map<Limit, Long> taken = new EnumMap<>(Limit.class);

  /** The semaphores of which the running statement holds a permit. */
  private final List<Semaphore> slots = new ArrayList<>();

  /** The role comes first. Work without a session has no groups. */
  private List<Group> groups = List.of();

  /**
   * The memory of the session's private rows, such as those of temporary tables. It counts as kept.
   */
  private long rowBytes;

  private ObjLongConsumer<Integer> pages = (table, bytes) -> {};

  // The next three fields describe the running statement.
  private int steps;
  private OptionalLong sliceBeganNanos = OptionalLong.empty();
  private boolean isLong;

  public Budget(NodeBudget node) {
    this(node, node.kept.newShare());
  }

  Budget(NodeBudget node, SharedMemory.Share share) {
    this.node = node;
    this.share = share;
  }

  /** For work whose caller limits its size. */
  public static Budget unlimited() {
    return new Budget(new NodeBudget(Long.MAX_VALUE, () -> 0));
  }

  /** Counts the session for its role and its database from now on, with their present limits. */
  public void obey(List<Holder> holders) {
    List<Group> next = holders.stream().map(this::join).toList();
    leave();
    groups = next;
  }

  private Group join(Holder holder) {
    Usage usage = node.join(holder.description());
    taken.forEach(usage::add);
    return new Group(
        holder.description(),
        usage,
        Maps.toMap(List.of(Limit.values()), limit -> limit.in(holder.settings())));
  }

  private void leave() {
    for (Group group : groups) {
      taken.forEach((limit, amount) -> group.usage().add(limit, -amount));
      node.leave(group.description());
    }
    groups = List.of();
  }

  /** Counts an amount for the role and the database, or throws if either has too little left. */
  public void take(Limit limit, long amount) {
    add(limit, amount);
    Optional<Group> full = amount > 0 ? findExceeded(limit, 0) : Optional.empty();
    if (full.isPresent()) {
      add(limit, -amount);
      throw limit.exceededBy(full.get().description());
    }
  }

  /**
   * Counts an amount for the role and the database without checking their limits. A negative amount
   * is given back.
   */
  public void add(Limit limit, long amount) {
    if (amount != 0) {
      taken.merge(limit, amount, Long::sum);
      groups.forEach(group -> group.usage().add(limit, amount));
    }
  }

  /**
   * Finds a group whose usage plus {@code more} exceeds its limit. Adding 0 only reads the usage.
   */
  private Optional<Group> findExceeded(Limit limit, long more) {
    for (Group group : groups) {
      if (group.max(limit) < Long.MAX_VALUE
          && group.usage().add(limit, 0) + more > group.max(limit)) {
        return Optional.of(group);
      }
    }
    return Optional.empty();
  }

  /** A statement's part of the node's memory. */
  public SharedMemory.Share newShare() {
    return node.running.newShare();
  }

  /**
   * Whether the node, the role and the database all have so much memory left. The node must also
   * have at least its {@code reserveBytes} free, which running statements need for their pages and
   * buffers.
   */
  public boolean hasRoomFor(long bytes) {
    return node.running.freeBytes() >= Math.max(bytes, node.reserveBytes)
        && findExceeded(Limit.MEMORY, bytes).isEmpty();
  }

  /** Sets what counts the pages that the store reads. */
  public void countPagesBy(ObjLongConsumer<Integer> counter) {
    pages = counter;
  }

  /** Notes the size of the page that a scan of a table now holds. */
  public void onPage(int tableId, long bytes) {
    // A page is much work, so the next step reads the processor time.
    steps = STEPS_PER_LOOK;
    pages.accept(tableId, bytes);
  }

  /** Adds a source of the bytes that the session keeps. It is asked often. */
  public void count(LongSupplier keptBytes) {
    keepers.add(keptBytes);
  }

  /** Counts private rows, which only this session sees, as they arrive in memory or leave it. */
  public void addRows(long bytes) {
    rowBytes += bytes;
  }

  /**
   * Reserves memory for the session to keep, or throws if there is no room. Call it before
   * allocating that memory.
   */
  public void keep(long moreBytes) {
    if (!tryKeep(moreBytes)) {
      throw findExceeded(Limit.MEMORY, keptBytes() + moreBytes - share.bytes())
          .map(group -> Limit.MEMORY.exceededBy(group.description()))
          .orElseGet(() ->
              SqlState.OUT_OF_MEMORY
                  .error("the session keeps more memory than this node has left for it")
                  .withHint(
                      "Close cursors, deallocate statements, end the transaction, or use another node."));
    }
  }

  /**
   * Reserves what the session keeps now, and so much more. Returns false, and changes nothing, if
   * there is no room: the node's memory for what sessions keep does not suffice, or the growth
   * exceeds the limit of the role or the database. A share is rounded down to whole blocks, so the
   * method counts the change of {@code share.bytes()}, and not {@code moreBytes}.
   */
  public boolean tryKeep(long moreBytes) {
    long before = share.bytes();
    long wanted = keptBytes() + moreBytes;
    if (wanted > node.keptBytesMax || !share.tryResize(wanted)) {
      return false;
    } else if (share.bytes() > before
        && findExceeded(Limit.MEMORY, share.bytes() - before).isPresent()) {
      share.resize(before);
      return false;
    }
    add(Limit.MEMORY, share.bytes() - before);
    return true;
  }

  /** Gives back what the session no longer keeps. Call it after each request. */
  public void recount() {
    long before = share.bytes();
    share.resize(keptBytes());
    add(Limit.MEMORY, share.bytes() - before);
  }

  private long keptBytes() {
    long sum = rowBytes;
    for (LongSupplier keeper : keepers) {
      sum += keeper.getAsLong();
    }
    return sum;
  }

  public boolean limitsStatements() {
    return Iterables.any(groups, group -> group.max(Limit.STATEMENTS) < Long.MAX_VALUE);
  }

  /**
   * Waits until the role and the database may run a further statement. The statement holds one
   * permit, or slot, of each until {@code endStatement}.
   */
  public void awaitSlot(Runnable checkCancelled) {
    for (Group group : groups) {
      if (group.max(Limit.STATEMENTS) < Long.MAX_VALUE) {
        Semaphore free = group.usage().slots(group.max(Limit.STATEMENTS));
        TimeLimit limit = TimeLimit.in(SLOT_WAIT_MAX, node.ticker);
        while (!Uninterruptibles.tryAcquireUninterruptibly(free, POLL)) {
          checkCancelled.run();
          if (limit.isExpired()) {
            throw Limit.STATEMENTS.exceededBy(group.description());
          }
        }
        slots.add(free);
      }
    }
  }

  /** Counts a small piece of work, such as a row. Returns whether to call {@link #giveWay} now. */
  public boolean isLookDue() {
    return ++steps > STEPS_PER_LOOK && !groups.isEmpty();
  }

  /**
   * Measures the statement's processor time. After each full slice, the statement rests if short
   * statements are running.
   *
   * @param isAwaited whether others may be waiting for the statement's end; it does not rest then
   */
  public void giveWay(BooleanSupplier isAwaited, Runnable checkCancelled) {
    steps = 0;
    long now = node.threadNanos();
    long workNanos = now - sliceBeganNanos.orElse(now);
    if (sliceBeganNanos.isEmpty() || workNanos >= SLICE.toNanos()) {
      sliceBeganNanos = OptionalLong.of(now);
    }
    if (workNanos >= SLICE.toNanos()) {
      isLong = true;
      rest(
          isAwaited.getAsBoolean() ? 0 : node.restNanos(groups.get(0).usage(), workNanos),
          checkCancelled);
    }
  }

  private static void rest(long nanos, Runnable checkCancelled) {
    for (long left = nanos; left > 0; left -= POLL.toNanos()) {
      LockSupport.parkNanos(Math.min(left, POLL.toNanos()));
      checkCancelled.run();
    }
  }

  public void endStatement() {
    slots.forEach(Semaphore::release);
    slots.clear();
    if (!isLong) {
      node.onShortStatement();
    }
    steps = 0;
    sliceBeganNanos = OptionalLong.empty();
    isLong = false;
  }

  /** Gives back all that the session has kept. */
  @Override
  public void close() {
    leave();
    share.close();
  }
}
