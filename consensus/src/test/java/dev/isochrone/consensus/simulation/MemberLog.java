package dev.isochrone.consensus.simulation;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The simulated disk of a member: term, vote and log. Terms and votes are durable immediately;
 * entries are durable once they are synced, and {@link #crash} removes the others.
 *
 * <p>Invariants: {@code base <= synced <= last}; positions are contiguous from the base on; the
 * term never decreases.
 */
final class MemberLog {
  private long term;
  private Optional<MemberId> vote = Optional.empty();
  private LogPosition base = LogPosition.START;
  private final List<SimulatedLogEntry> entries = new ArrayList<>();
  private int synced;

  MemberLog copy() {
    MemberLog copy = new MemberLog();
    copy.term = term;
    copy.vote = vote;
    copy.base = base;
    copy.entries.addAll(entries);
    copy.synced = synced;
    return copy;
  }

  /** A copy that ends with a committed entry, in that entry's term. */
  MemberLog copyUpTo(LogPosition end) {
    MemberLog copy = copy();
    copy.truncateFrom(end.index() + 1);
    copy.term = end.term();
    copy.vote = Optional.empty();
    return copy;
  }

  long term() {
    return term;
  }

  /** Enters a later term, in which this member has not voted yet. */
  void advanceTerm(long newTerm) {
    if (newTerm <= term) {
      throw new IllegalStateException("term " + newTerm + " is not later than " + term);
    }
    term = newTerm;
    vote = Optional.empty();
  }

  /** Votes for the candidate in the current term, unless this member has voted for another one. */
  boolean vote(MemberId candidate) {
    vote = vote.or(() -> Optional.of(candidate));
    return vote.get().equals(candidate);
  }

  /** The position up to which entries were purged, or replaced by an installed state. */
  LogPosition base() {
    return base;
  }

  LogPosition last() {
    return entries.isEmpty() ? base : entries.get(entries.size() - 1).position();
  }

  long syncedIndex() {
    return base.index() + synced;
  }

  /** The position of the entry at this index; empty if the log does not contain it. */
  Optional<LogPosition> positionAt(long index) {
    if (index == base.index()) {
      return Optional.of(base);
    }
    boolean exists = index > base.index() && index <= last().index();
    return exists ? Optional.of(entry(index).position()) : Optional.empty();
  }

  SimulatedLogEntry entry(long index) {
    return entries.get(Math.toIntExact(index - base.index() - 1));
  }

  List<SimulatedLogEntry> entries(long from, int countMax) {
    int start = Math.toIntExact(from - base.index() - 1);
    return entries.subList(start, Math.min(entries.size(), start + countMax));
  }

  /** The size of the entries' content. A real log is slightly larger. */
  long bytes() {
    long bytes = 0;
    for (SimulatedLogEntry entry : entries) { // Nodes ask often, and a stream would allocate.
      bytes += entry.content().isPresent() ? entry.content().get().remaining() : 0;
    }
    return bytes;
  }

  void append(SimulatedLogEntry entry) {
    if (entry.position().index() != last().index() + 1 || entry.position().term() < last().term()) {
      throw new IllegalStateException("entry " + entry + " does not follow " + last());
    }
    entries.add(entry);
  }

  void truncateFrom(long index) {
    int keep = Math.toIntExact(index - base.index() - 1);
    entries.subList(keep, entries.size()).clear();
    synced = Math.min(synced, keep);
  }

  /** Makes everything up to the position durable, if the log still contains the position. */
  void sync(LogPosition upTo) {
    if (positionAt(upTo.index()).equals(Optional.of(upTo))) {
      synced = Math.max(synced, Math.toIntExact(upTo.index() - base.index()));
    }
  }

  void clear() {
    entries.clear();
    synced = 0;
    base = LogPosition.START;
  }

  void crash() {
    entries.subList(synced, entries.size()).clear();
  }

  /** Removes the entries up to the position, which must be in the log. */
  void purge(LogPosition upTo) {
    int count = Math.toIntExact(upTo.index() - base.index());
    if (count <= 0) {
      return;
    }
    if (count > synced) {
      throw new IllegalStateException(
          "can't purge up to " + upTo + ": the log is synced up to " + syncedIndex());
    }
    entries.subList(0, count).clear();
    synced -= count;
    base = upTo;
  }

  /**
   * Continues the log after an installed state. Removes the entries that the state covers, and all
   * others unless they follow the state's position.
   */
  void startAfter(LogPosition installed) {
    if (positionAt(installed.index()).equals(Optional.of(installed))) {
      sync(installed);
      purge(installed);
    } else {
      entries.clear();
      synced = 0;
      base = installed;
    }
  }
}
