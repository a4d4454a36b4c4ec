package dev.isochrone.consensus.shared;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.StateSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes each section of a shared entry to its state machine. */
final class SharedStateMachine implements ReplicatedStateMachine<SharedEntry> {
  private final SortedMap<Integer, SharedMember<?>> members;
  private final int log;
  private final Set<Integer> former;
  private final Batching batching;
  private final SharedLog.LeavingListener leavingListener;

  /** Waits until the log can be used, because state machines may use it when they learn to lead. */
  private final Runnable awaitStart;

  SharedStateMachine(
      SortedMap<Integer, SharedMember<?>> members,
      int log,
      Set<Integer> former,
      Batching batching,
      SharedLog.LeavingListener leavingListener,
      Runnable awaitStart) {
    this.members = members;
    this.log = log;
    this.former = former;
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
    List<SharedEntryCodec.Section> sections = SharedEntryCodec.decode(entry);
    batching.run(
        () -> {
          Optional<SharedEntryCodec.Leaving> leaving =
              SharedEntryCodec.decodeLeaving(sections.get(0));
          if (leaving.isEmpty()) {
            for (int i = 0; i < sections.size(); i++) {
              apply(position, sections.get(i), proposal, i);
            }
          } else {
            leave(position, leaving.get());
          }
          all().forEach(member -> member.endEntry(position, sections));
        });
  }

  /** The next log contains this entry, too. There, the state machines have left another one. */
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

  private void apply(
      LogPosition position,
      SharedEntryCodec.Section section,
      @Nullable SharedEntry proposal,
      int index) {
    SharedMember<?> member = members.get(section.number());
    if (member == null && former.contains(section.number())) {
      skip(section); // Its state has this entry, and more.
      return;
    } else if (member == null) {
      throw new IllegalStateException(
          "entry " + position + " is for the unknown state machine " + section.number());
    }
    if (proposal == null) {
      member.apply(position, section.bytes(), null);
    } else {
      proposal.apply(index, position, section.bytes());
    }
  }

  @Override
  public void onSkipped(ByteBuffer entry) {
    SharedEntryCodec.decode(entry).stream()
        .filter(SharedEntryCodec.Section::isEntry)
        .forEach(this::skip);
  }

  /** Tells any one of the state machines, because the section's own may have left. */
  private void skip(SharedEntryCodec.Section section) {
    all().stream().findFirst().ifPresent(member -> member.state().onSkipped(section.bytes()));
  }

  @Override
  public void onLeadershipChange(long term, boolean isLeader) {
    awaitStart.run();
    all().forEach(member -> member.onLeadershipChange(term, isLeader));
  }

  /** The lowest position: the log is replayed from there. */
  @Override
  public LogPosition durableUpTo() {
    return lowest(member -> member.state().durableUpTo());
  }

  @Override
  public LogPosition highestDurable() {
    return Collections.max(all().stream().map(member -> member.state().durableUpTo()).toList());
  }

  @Override
  public LogPosition checkpointedUpTo() {
    return lowest(member -> member.state().checkpointedUpTo());
  }

  private LogPosition lowest(Function<SharedMember<?>, LogPosition> position) {
    return Collections.min(all().stream().map(position).toList());
  }

  @Override
  public StateSource export() throws IOException {
    return SharedState.of(all(), member -> member.state().export());
  }

  @Override
  public void install(StateSource source) throws IOException {
    List<StateSource> parts = ((SharedState) source).parts();
    int next = 0;
    for (SharedMember<?> member : all()) {
      member.install(parts.get(next));
      next++;
    }
  }

  private Collection<SharedMember<?>> all() {
    return members.values();
  }
}
