package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that Raft drives for a {@link SharedLog}, one Raft group for several state
 * machines, such as partitions. Each of these <b>members</b> has a number, and an entry has a
 * <b>section</b> for each member's proposal. This class passes each section to the member that its
 * number names, and combines the members' positions and states.
 *
 * <p>A <b>fork</b>, such as the child of a split, gets its first state when another member applies
 * an entry. Until then it is <b>unborn</b>, and has no position that could hold the log back.
 */
final class SharedStateMachine implements ReplicatedStateMachine<SharedEntry> {
  private static final int NO_MEMBER = -1;

  private final SortedMap<Integer, SharedMember<?>> members;

  /** The number of this log, which is also that of its founder; see {@code decode}. */
  private final int log;

  private final Batching batching;
  private final SharedLog.LeavingListener leavingListener;

  /** Waits until the log can be used, because state machines may use it when they learn to lead. */
  private final Runnable awaitStart;

  /** The term in which this server leads the log; 0 if it does not. */
  private long leaderTerm;

  SharedStateMachine(
      SortedMap<Integer, SharedMember<?>> members,
      int log,
      Batching batching,
      SharedLog.LeavingListener leavingListener,
      Runnable awaitStart) {
    this.members = members;
    this.log = log;

    this.batching = batching;
    this.leavingListener = leavingListener;
    this.awaitStart = awaitStart;
  }

  @Override
  public void onAppend(SharedEntry entry) {
    entry.onAppend();
  }

  @Override
  public void apply(LogPosition position, ByteBuffer entry, @Nullable SharedEntry proposal) {
    int bytes = entry.remaining();
    List<SharedEntryCodec.Section> sections = decode(entry);
    batching.run(() -> {
      Optional<SharedEntryCodec.Leaving> leaving = SharedEntryCodec.decodeLeaving(sections.get(0));
      if (leaving.isEmpty()) {
        for (int i = 0; i < sections.size(); i++) {
          apply(position, sections.get(i), proposal, i);
        }
      } else {
        leave(position, leaving.get());
      }
      all().forEach(member -> member.endEntry(position, bytes, leaderTerm));
    });
  }

  /**
   * Splits an entry into sections. A plain entry, which has none, belongs to the founder: the
   * member that has the log's number and did not come from a split. If there is no founder, plain
   * entries were copied from the log that this one was divided from, and belong to no member.
   */
  private List<SharedEntryCodec.Section> decode(ByteBuffer entry) {
    if (SharedEntryCodec.isShared(entry)) {
      return SharedEntryCodec.decode(entry);
    }
    SharedMember<?> first = members.get(log);
    return List.of(
        new SharedEntryCodec.Section(
            (first != null && first.isFounderOf(log)) ? log : NO_MEMBER, entry));
  }

  /**
   * Applies an entry with which state machines leave a log. Their next log has a copy of this entry
   * too. There the entry names another log than the one that applies it, so they don't leave again,
   * and only note the entry's position.
   */
  private void leave(LogPosition position, SharedEntryCodec.Leaving leaving) {
    NavigableSet<Integer> numbers = new TreeSet<>(leaving.numbers());
    numbers.retainAll(members.keySet());
    boolean isLeaving = leaving.log() == log && !numbers.isEmpty();
    if (isLeaving) {
      leavingListener.onLeaving(position, numbers); // First, so that a restart knows it.
      numbers.forEach(number -> Objects.requireNonNull(members.get(number)).setLeft());
    }
    numbers.forEach(number -> Objects.requireNonNull(members.get(number)).endLog(position));
  }

  /**
   * Applies one section. If this server has proposed the entry, {@code proposal} passes the section
   * on, so that the member also gets its own proposal.
   *
   * @param index the section's place in the entry
   */
  private void apply(
      LogPosition position,
      SharedEntryCodec.Section section,
      @Nullable SharedEntry proposal,
      int index) {
    SharedMember<?> member = members.get(section.number());
    if (member == null) {
      skip(section); // It has left, or is a fork that will fetch a state.
    } else if (proposal == null) {
      member.apply(position, section.bytes(), null);
    } else {
      proposal.apply(index, position, section.bytes());
    }
  }

  @Override
  public void onSkipped(ByteBuffer entry) {
    decode(entry).stream().filter(SharedEntryCodec.Section::isEntry).forEach(this::skip);
  }

  /**
   * Reports a skipped section to an arbitrary state machine of this log, because the one that it
   * belongs to may have left.
   */
  private void skip(SharedEntryCodec.Section section) {
    all().stream().findFirst().ifPresent(member -> member.state().onSkipped(section.bytes()));
  }

  @Override
  public void onLeadershipChange(long term, boolean isLeader) {
    awaitStart.run();
    leaderTerm = isLeader ? term : 0;
    all().forEach(member -> member.onLeadershipChange(term, isLeader));
  }

  /**
   * The lowest durable position of the members that are born. After a restart, the log is replayed
   * from there.
   */
  @Override
  public LogPosition durableUpTo() {
    return lowest(
        all().stream()
            .filter(member -> !member.isUnborn())
            .map(member -> member.state().durableUpTo()));
  }

  @Override
  public LogPosition highestDurable() {
    return Collections.max(all().stream().map(member -> member.state().durableUpTo()).toList());
  }

  @Override
  public LogPosition checkpointedUpTo() {
    return purgeableUpTo(all());
  }

  static LogPosition purgeableUpTo(Collection<SharedMember<?>> members) {
    return lowest(members.stream().flatMap(member -> member.purgeableUpTo().stream()));
  }

  static LogPosition lowest(Stream<LogPosition> positions) {
    return positions.min(Comparator.naturalOrder()).orElse(LogPosition.START);
  }

  @Override
  public StateSource export() throws IOException {
    return SharedState.of(all(), member -> member.state().export());
  }

  @Override
  public void install(StateSource source) throws IOException {
    for (Map.Entry<Integer, StateSource> part : ((SharedState) source).parts().entrySet()) {
      SharedMember<?> member = members.get(part.getKey());
      if (member != null) {
        member.install(part.getValue());
      }
    }
  }

  private Collection<SharedMember<?>> all() {
    return members.values();
  }
}
