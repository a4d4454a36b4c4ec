package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.Proposal;
import dev.isochrone.consensus.ProposeOutcome;
import dev.isochrone.consensus.ProposeOutcome.Reason;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateTransfer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One Raft group for several state machines, such as the partitions on the same nodes. While two
 * entries are in flight, the proposals of all state machines wait and then share the next entry.
 * First {@link #add} all state machines, then {@link #start} the log. In this class, a "member" is
 * one of these state machines, with a number that identifies it. A <b>part</b> is a proposal for
 * one state machine, and a <b>section</b> is the part's form in the entry. A proposal can name
 * several state machines as its "sharers", and then has a part for each, all in the same entry.
 *
 * <p>The log can be purged only up to the lowest checkpoint of its state machines, so each must
 * propose something from time to time, even if it has nothing to do.
 *
 * <p>A <b>fork</b> is a state machine that gets its first state from another one, when that one
 * applies an entry. The child of a split is a fork. Until it has that state, it is <b>unborn</b>:
 * it proposes nothing, and skips its entries. So it can be added while the log runs.
 *
 * <p>State machines can move to a new log: {@code leave} proposes the entry that ends their use of
 * this log, and the new log then takes them over with {@code adopt}.
 *
 * <p>The <b>founder</b> is the state machine that has the log's number and is no fork. While it is
 * alone, its entries are <b>plain</b>: they have no sections, as in earlier releases.
 *
 * <p>Thread-safe, except for {@code add} and {@code start}.
 */
public final class SharedLog {
  private static final int IN_FLIGHT_MAX = 2;

  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final GroupId id;
  private final int number;
  private final MemberId self;
  private final int entryBytesMax;
  private final Batching batching;
  private final LeavingListener leavingListener;

  /** State machines can leave at any time. */
  private final SortedMap<Integer, SharedMember<?>> members = new ConcurrentSkipListMap<>();

  private final CompletableFuture<Group<SharedEntry>> started = new CompletableFuture<>();
  private final AtomicInteger pumpRequests = new AtomicInteger();
  private final Runnable pump = this::pump;

  private final Deque<Waiting> waiting = new ArrayDeque<>(); // guarded by this
  private int inFlight; // guarded by this

  /**
   * The entry from {@code leave} until it is proposed, which happens before any waiting proposal.
   */
  private @Nullable SharedEntry nextLeaving; // guarded by this

  /** A proposal for these state machines, which no entry has taken yet. */
  private record Waiting(
      List<SharedEntry.Part<?>> parts, CompletableFuture<ProposeOutcome> outcome) {
    List<Integer> numbers() {
      return parts.stream().map(part -> part.member().number()).toList();
    }

    /**
     * Whether this proposal may come next in an entry with these parts. All sections of one
     * proposal object get the same time, so no other section may come between them. If the entry
     * already has the object, it must therefore be the last one.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean mayFollow(List<SharedEntry.Part<?>> earlier) {
      SharedEntry.Part<?> first = parts.get(0);
      return first.repeats(earlier)
          || earlier.stream().noneMatch(part -> part.proposal() == first.proposal());
    }

    /** What it adds to an entry with these parts. */
    int bytesAfter(List<SharedEntry.Part<?>> earlier) {
      SharedEntry.Part<?> first = parts.get(0);
      return parts.size() * SharedEntryCodec.SECTION_HEADER_BYTES
          + (first.repeats(earlier) ? 0 : first.proposal().entry().length);
    }
  }

  /** Learns which state machines leave the log. */
  @FunctionalInterface
  public interface LeavingListener {
    /**
     * Called before the entry is applied, on the apply thread. Must note durably that these state
     * machines leave at this position: they must never serve from this log again.
     */
    void onLeaving(LogPosition position, NavigableSet<Integer> numbers);
  }

  /** Joins the Raft group that drives the given state machine. */
  @FunctionalInterface
  public interface Joiner {
    Group<SharedEntry> join(ReplicatedStateMachine<SharedEntry> state, StateTransfer transfer)
        throws IOException;
  }

  /**
   * Creates a log without state machines.
   *
   * @param number distinguishes it from the logs that its state machines had before; at most 65,535
   * @param entryBytesMax the limit of the group's entries; a state machine's entry must be smaller
   *     by {@link SharedEntryCodec#OVERHEAD_BYTES}
   * @param batching proposals of one unit of work share an entry
   */
  public SharedLog(
      GroupId id,
      int number,
      MemberId self,
      int entryBytesMax,
      Batching batching,
      LeavingListener leavingListener) {
    this.id = id;
    this.number = number;
    this.self = self;
    this.entryBytesMax = entryBytesMax;
    this.batching = batching;
    this.leavingListener = leavingListener;
  }

  /**
   * Adds a state machine. Its group has no leader until {@link #start}. Closing it closes the log.
   *
   * @param number its number in the log's entries, at most 65,535; always the same
   * @param transfer fetches the state of this state machine
   */
  public <P extends Proposal> Group<P> add(
      int number, ReplicatedStateMachine<P> state, StateTransfer transfer) {
    return add(new SharedMember<>(this, number, state, transfer, /* isFork= */ false));
  }

  /** Adds a fork; after the start only if it is unborn. */
  public <P extends Proposal> Group<P> addFork(
      int number, ReplicatedStateMachine<P> state, StateTransfer transfer) {
    return add(new SharedMember<>(this, number, state, transfer, /* isFork= */ true));
  }

  private <P extends Proposal> Group<P> add(SharedMember<P> member) {
    int number = member.number();
    if (number != (number & 0xffff) || (started.isDone() && !member.isUnborn())) {
      throw new IllegalArgumentException("can't add the state machine " + number + " to " + id);
    }
    member.state().onShared(member::findUnborn);
    if (members.putIfAbsent(number, member) != null) {
      throw new IllegalArgumentException(id + " already has the state machine " + number);
    }
    return member;
  }

  /** Whether this is the group of an unborn fork. */
  public static boolean isUnborn(Group<?> group) {
    return group instanceof SharedMember<?> member && member.isUnborn();
  }

  Optional<ReplicatedStateMachine<?>> findUnborn(int number) {
    return Optional.ofNullable(members.get(number))
        .filter(member -> member.isUnborn() && !member.hasLeft())
        .map(member -> member.state());
  }

  /** The log keeps the entries after this position. */
  public LogPosition purgeableUpTo() {
    return SharedStateMachine.purgeableUpTo(members.values());
  }

  /** Notes that a state machine left the log before the last restart, and needs another one. */
  public void setLeft(int number) {
    Objects.requireNonNull(members.get(number)).setLeft();
  }

  /**
   * Takes over state machines that have left another log. Call it before this log starts.
   *
   * @param from the other log, which must have applied the entry with which they left
   */
  public void adopt(SharedLog from, NavigableSet<Integer> numbers) {
    for (int number : numbers) {
      SharedMember<?> member = Objects.requireNonNull(from.members.get(number));
      if (!member.hasLeft() || started.isDone()) {
        throw new IllegalStateException(number + " can't move from " + from.id + " to " + id);
      }

      from.members.remove(number);
      member.moveTo(this);
      members.put(number, member);
    }
  }

  /**
   * Proposes an entry with which these state machines leave the log, if this node leads it. They
   * serve nothing from now on, unless the proposal fails. Completes with the proposal's outcome.
   */
  public CompletableFuture<ProposeOutcome> leave(NavigableSet<Integer> numbers) {
    SharedEntry entry = new SharedEntry(number, numbers);
    List<SharedMember<?>> leaving =
        numbers.stream().<SharedMember<?>>map(n -> Objects.requireNonNull(members.get(n))).toList();
    List<Waiting> tooLate;
    synchronized (this) {
      if (group().isEmpty() || nextLeaving != null) {
        return refused(Reason.OVERLOADED);
      }
      leaving.forEach(member -> member.setLeaving(true));
      tooLate =
          waiting.stream().filter(each -> !Collections.disjoint(numbers, each.numbers())).toList();
      waiting.removeAll(tooLate);
      nextLeaving = entry;
    }
    tooLate.forEach(each ->
        each.outcome().complete(new ProposeOutcome.Refused(Reason.NOT_LEADER, Optional.empty())));
    pump();
    return entry
        .left()
        .thenApply(outcome -> {
          if (!(outcome instanceof ProposeOutcome.Applied)) {
            // The entry may still be committed. Clearing the mark is safe all the same. The mark
            // only keeps this node from serving and proposing, so it has no effect while another
            // node leads. And the next leader knows whether the state machines have left.
            leaving.forEach(member -> member.setLeaving(false));
          }
          return outcome;
        });
  }

  /** Joins the group with all state machines. */
  public void start(Joiner joiner) throws IOException {
    SharedStateMachine state =
        new SharedStateMachine(
            Collections.unmodifiableSortedMap(members),
            number,
            batching,
            leavingListener,
            this::awaitStart);
    try {
      started.complete(
          joiner.join(
              state, from -> SharedState.of(members.values(), member -> member.fetch(from))));
    } catch (IOException | RuntimeException e) {
      started.completeExceptionally(e);
      throw e;
    }
  }

  /**
   * Waits until the log has started. The wait has a limit, because the caller can hold a lock that
   * a failed start needs.
   */
  private void awaitStart() {
    try {
      var _ = started.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(id + " was closed before it had started", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(id + " did not start", e);
    }
  }

  GroupId id() {
    return id;
  }

  MemberId self() {
    return self;
  }

  /** The group; empty before the start. */
  Optional<Group<SharedEntry>> group() {
    return started.isDone() && !started.isCompletedExceptionally()
        ? Optional.of(started.join())
        : Optional.empty();
  }

  void close() {
    group().ifPresent(Group::close);
  }

  <P extends Proposal> CompletableFuture<ProposeOutcome> propose(
      SharedMember<P> member, P proposal) {
    CompletableFuture<ProposeOutcome> outcome = new CompletableFuture<>();
    List<SharedEntry.Part<?>> parts = new ArrayList<>();
    Set<Integer> sharers = proposal.sharers();
    for (int sharer : sharers.isEmpty() ? Set.of(member.number()) : sharers) {
      @SuppressWarnings("unchecked") // State machines that share a proposal have its type.
      SharedMember<P> found = (SharedMember<P>) members.get(sharer);
      if (found == null || group().isEmpty()) {
        return refused(Reason.NOT_LEADER);
      }
      parts.add(new SharedEntry.Part<>(found, proposal, outcome));
    }
    Waiting next = new Waiting(parts, outcome);
    if (next.bytesAfter(List.of()) > entryBytesMax - SharedEntryCodec.HEADER_BYTES) {
      return refused(Reason.TOO_LARGE);
    }
    synchronized (this) {
      if (parts.stream().anyMatch(part -> part.member().isLeaving() || part.member().isUnborn())) {
        return refused(Reason.NOT_LEADER);
      }
      waiting.add(next);
    }
    batching.defer(pump);
    return outcome;
  }

  private static CompletableFuture<ProposeOutcome> refused(Reason reason) {
    return CompletableFuture.completedFuture(new ProposeOutcome.Refused(reason, Optional.empty()));
  }

  /**
   * Proposes what waits until the limit of entries in flight is reached. One thread at a time does
   * this, so that entries are proposed in the order in which they were built. Other callers,
   * including a proposal that completes immediately, only increase the counter, and the active
   * thread runs another round.
   */
  private void pump() {
    if (pumpRequests.getAndIncrement() != 0) {
      return;
    }
    int handled = 1;
    while (handled != 0) {
      Optional<SharedEntry> next = next();
      while (next.isPresent()) {
        send(next.get());
        next = next();
      }
      handled = pumpRequests.addAndGet(-handled);
    }
  }

  /**
   * Builds the next entry from the queue; empty if nothing can be proposed now. The entry of {@code
   * leave} comes first, and has no parts. Otherwise a waiting proposal is taken if it meets three
   * conditions:
   *
   * <ul>
   *   <li>No earlier proposal in the queue is for one of its state machines. An entry has at most
   *       one part of each state machine, because a state machine's positions must grow.
   *   <li>It fits into the rest of the entry.
   *   <li>It does not separate the sections of one proposal object; see {@code mayFollow}.
   * </ul>
   *
   * <p>The first proposal always meets them, so the entry is never empty.
   */
  private synchronized Optional<SharedEntry> next() {
    SharedEntry leaving = nextLeaving;
    if (inFlight == IN_FLIGHT_MAX || (waiting.isEmpty() && leaving == null)) {
      return Optional.empty();
    } else if (leaving != null) {
      nextLeaving = null;
      inFlight++;
      return Optional.of(leaving);
    }
    List<SharedEntry.Part<?>> parts = new ArrayList<>();
    Deque<Waiting> later = new ArrayDeque<>();
    Set<Integer> seen = new HashSet<>();
    int bytesLeft = entryBytesMax - SharedEntryCodec.HEADER_BYTES;
    while (!waiting.isEmpty()) {
      Waiting next = waiting.remove();
      int bytes = next.bytesAfter(parts);
      if (Collections.disjoint(seen, next.numbers())
          && bytes <= bytesLeft
          && next.mayFollow(parts)) {
        bytesLeft -= bytes;
        parts.addAll(next.parts());
      } else {
        later.add(next);
      }
      // Postponed proposals count as seen too, so that no later proposal of the same state machine
      // overtakes them.
      seen.addAll(next.numbers());
    }
    waiting.addAll(later);
    inFlight++;
    boolean isPlain = members.size() == 1 && parts.get(0).member().isFounderOf(number);
    return Optional.of(new SharedEntry(parts, isPlain));
  }

  private void send(SharedEntry entry) {
    var _ =
        group()
            .orElseThrow()
            .propose(entry)
            .thenAccept(outcome -> {
              synchronized (this) {
                inFlight--;
              }
              batching.run(() -> entry.complete(outcome));
              pump();
            });
  }
}
