package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A file beside a member's log, which says that the log was cut: it was shortened because its end
 * was torn or damaged. The member may therefore lack entries that it acknowledged.
 *
 * <p>Raft relies on each member to refuse a candidate that lacks such entries. Suppose that A and B
 * have acknowledged a write that C lacks. If B loses the write and then votes for C, the write is
 * gone. B can no longer tell this from its own log, so {@link #admits} decides for which candidates
 * it may vote.
 *
 * @param term the member's term at the cut; no lost entry has a later one
 * @param without members that an operator has declared lost for good
 */
record CutNote(long term, Cause cause, Set<MemberId> without) {
  private static final String NAME = "cut";

  /** Raft's order of logs by their last entries. */
  static final Comparator<LogPosition> UP_TO_DATE =
      Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

  /** Why the log was cut. */
  enum Cause {
    /** The end of the log looked like an interrupted write, which was never acknowledged. */
    TORN,
    /** Entries that were completely written are gone. */
    DAMAGED,
    /** An operator has accepted that entries which no other member has are lost. */
    ACCEPTED
  }

  /**
   * Whether a log that ends here has all committed entries that the member lost. That is so if its
   * last entry has a later term than the cut: the leader of that term had all committed entries,
   * and appended its own after them.
   */
  boolean isOvercomeBy(LogPosition last) {
    return last.term() > term;
  }

  /**
   * Whether a log that now ends here may have had committed entries with greater indexes. After
   * damage it may, until the log has an entry of a later term than the cut. An accepted loss always
   * counts, and a torn end never does.
   */
  boolean hidesEnd(LogPosition last) {
    return cause == Cause.ACCEPTED || (cause == Cause.DAMAGED && !isOvercomeBy(last));
  }

  /**
   * Whether the member may help to elect a candidate, which may be the member itself. A candidate
   * whose log ends in a later term than the cut is always admitted.
   *
   * <p>Any other candidate must have the best log of all members, because then it has each
   * committed entry that any member still has. So each other member, except those in {@code
   * without}, must have said where its log ends, and that end must not be after the candidate's.
   * This second way is closed if the group has no other member. After damage, it is open only once
   * an operator has accepted the possible loss, which changes the cause to {@code ACCEPTED}.
   *
   * @param candidate where the candidate's log ends
   * @param others the other members
   * @param ends where their logs end, as they have said since the cut
   */
  boolean admits(
      LogPosition candidate, Collection<MemberId> others, Map<MemberId, LogPosition> ends) {
    return isOvercomeBy(candidate)
        || (cause != Cause.DAMAGED
            && !others.isEmpty()
            && others.stream()
                .filter(member -> !without.contains(member))
                .map(ends::get)
                .allMatch(end -> end != null && UP_TO_DATE.compare(candidate, end) >= 0));
  }

  /** The note in the directory of a log. */
  static Optional<CutNote> read(Path log) throws IOException {
    Path file = log.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Properties note = LogFiles.properties(file);
      return Optional.of(
          new CutNote(
              Long.parseLong(note.getProperty("term", "")),
              Cause.valueOf(note.getProperty("cause", "")),
              Stream.of(note.getProperty("without", "").split(","))
                  .filter(name -> !name.isEmpty())
                  .map(MemberId::new)
                  .collect(Collectors.toSet())));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged", e);
    }
  }

  /** Writes the note durably. */
  void write(Path log) throws IOException {
    String lost = without.stream().map(MemberId::name).sorted().collect(Collectors.joining(","));
    LogFiles.replace(
        log.resolve(NAME), "term=" + term + "\ncause=" + cause + "\nwithout=" + lost + "\n");
  }

  static void delete(Path log) throws IOException {
    Files.deleteIfExists(log.resolve(NAME));
  }
}
