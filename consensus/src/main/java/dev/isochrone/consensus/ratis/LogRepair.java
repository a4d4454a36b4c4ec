package dev.isochrone.consensus.ratis;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.ReplicatedStateMachine;
import dev.isochrone.consensus.ratis.CutNote.Cause;
import dev.isochrone.consensus.ratis.SegmentContent.Rest;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds where the Raft log of a group's member is torn or damaged, and cuts it there, before Ratis
 * opens it. A log is <i>torn</i> if its end looks like a write that a power loss has interrupted,
 * and <i>damaged</i> if it has any other defect. A <i>cut</i> sets the bad entry and all later ones
 * aside, in files that Ratis ignores. The member keeps its votes, and gets the entries or a state
 * from a leader.
 *
 * <p>The <i>state</i> is the member's state machine. It has stored the effects of all entries up to
 * {@code durableUpTo}, and needs only the later ones. It also has a second copy, the checkpoint,
 * which can be older.
 *
 * <p>A cut first writes a {@link CutNote}, a file which says that the member may lack entries that
 * it has acknowledged. The note counts until the log has an entry of a later term, which
 * "overcomes" it. A cut that is interrupted is completed at the next start, because the note comes
 * first, and segments are removed from the end.
 *
 * @param log the directory of the segments, none of which is hidden from Ratis on the {@link
 *     LogShelf}
 */
record LogRepair(Path log) {
  private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);

  /** The prefix of the segments that a cut has set aside. */
  private static final String ASIDE = "damaged_";

  private static final String ADVICE = "see 'A damaged replica' in docs/recovery/failures.md";

  /**
   * What keeps a log from being used.
   *
   * @param index the first entry that can't stay
   */
  private record Damage(long index, Cause cause, String description) {}

  /**
   * Checks the entries that the state needs, and removes an incomplete last one.
   *
   * @throws LogDamagedException if the log must be {@link #cut}
   */
  void check(ReplicatedStateMachine<?> state) throws IOException {
    Optional<Damage> damage = find(state);
    if (damage.isPresent()) {
      throw new LogDamagedException(damage.get().description());
    }
  }

  /**
   * Finds the first defect, without reading the segments that end before the durable state. An
   * incomplete last entry is no defect, and is removed here. {@code next} is the index after the
   * last good entry so far.
   */
  private Optional<Damage> find(ReplicatedStateMachine<?> state) throws IOException {
    long durable = state.durableUpTo().index();
    List<LogSegmentReader> segments = LogSegmentReader.list(log);
    if (segments.isEmpty()) {
      return Optional.empty();
      // The log begins after a gap: neither the state nor the log has the entries between them.
    } else if (segments.get(0).from() > durable + 1) {
      return Optional.of(new Damage(0, Cause.DAMAGED, "the state before " + log + " is lost"));
    }
    long next = 0;
    for (LogSegmentReader segment : segments) {
      if (!segment.mayContain(durable)) {
        next = segment.to().orElseThrow() + 1;
        continue;
      }
      SegmentContent content = segment.read();
      next = content.next();
      if (content.rest() == Rest.INCOMPLETE) {
        segment.truncate(content.bytesBefore(next));
        LOG.warn("removed an incomplete entry at the end of {}", segment.path());
      } else if (content.rest() != Rest.NONE) {
        // An entry that the state contains was written completely, so a hole in it is damage.
        boolean isTorn = content.rest() == Rest.TORN && next > durable;
        String description =
            "%s is %s at entry %s".formatted(segment.path(), isTorn ? "torn" : "damaged", next);
        return Optional.of(new Damage(next, isTorn ? Cause.TORN : Cause.DAMAGED, description));
      }
    }
    // A log that ends before the durable state has lost applied entries. But if it even ends before
    // the checkpoint, it is only outdated: the member has installed a state from a leader, which is
    // ahead of its log.
    return next <= durable && next > state.checkpointedUpTo().index()
        ? Optional.of(new Damage(next, Cause.DAMAGED, log + " lacks entries that were applied"))
        : Optional.empty();
  }

  /**
   * Sets aside the entries that can't be used, and notes that they may have been acknowledged.
   *
   * @return false if all of the log can be used
   */
  boolean cut(ReplicatedStateMachine<?> state) throws IOException {
    Optional<Damage> found = find(state);
    if (found.isEmpty()) {
      return false;
    }
    Damage damage = found.get();
    long term = LogFiles.term(log);
    // A new tear must not replace the stricter note of earlier damage that still counts.
    boolean isStillDamaged =
        CutNote.read(log)
            .filter(note -> note.cause() == Cause.DAMAGED)
            .filter(note -> !note.isOvercomeBy(state.durableUpTo()))
            .isPresent();
    new CutNote(term, isStillDamaged ? Cause.DAMAGED : damage.cause(), Set.of()).write(log);
    // Begin a new term. This deposes a leader that still counts on the lost entries, and would
    // never resend them.
    LogFiles.beginTerm(log, term + 1);
    // Ratis can't continue a log that ends before the state, so such a log is set aside as a whole.
    long index = damage.index() <= state.durableUpTo().index() ? 0 : damage.index();
    List<LogSegmentReader> segments = LogSegmentReader.list(log);
    for (int i = segments.size() - 1; i >= 0 && segments.get(i).mayContain(index); i--) {
      setAside(segments.get(i), index);
    }
    LOG.warn(
        "{}. The rest is set aside, and comes back from a leader. If none is elected, {}",
        damage.description(),
        ADVICE);
    return true;
  }

  /**
   * Sets aside the entries of a segment from this index on. It never writes into the segment's
   * file, because another log may share that file through a hard link.
   */
  private void setAside(LogSegmentReader segment, long index) throws IOException {
    Path aside = log.resolve(ASIDE + segment.ratisName());
    Files.deleteIfExists(aside);
    if (segment.from() >= index) {
      LogFiles.move(segment.path(), aside);
      return;
    }
    SegmentContent content = segment.read();
    Files.createLink(aside, segment.path());
    Path open = log.resolve("log_inprogress_" + segment.from());
    LogFiles.move(segment.path(), open);
    LogFiles.replace(open, content.before(index));
  }

  /**
   * Refuses to start a group's only member if its log was cut after damage. The member would elect
   * itself without entries that it acknowledged. A torn log alone is accepted.
   *
   * <p>Whatever the cause of the cut, the member is also refused if the partitions of a shared log
   * disagree. {@code highestDurable} is the position of the partition that has stored the most, and
   * {@code durableUpTo} is what all of them have stored. If the first is beyond both the second and
   * the end of the log, one partition has entries that the others can never get. New entries would
   * also take their places, and that partition would skip these.
   */
  void checkSoleMember(List<Member> founders, ReplicatedStateMachine<?> state) throws IOException {
    Optional<CutNote> note = CutNote.read(log);
    if (note.isEmpty() || !isSoleMember(founders)) {
      return;
    }
    LogPosition end = OfflineLog.end(log);
    if (note.get().isOvercomeBy(end)) {
      return;
    } else if (state.highestDurable().isAfter(end)
        && state.highestDurable().isAfter(state.durableUpTo())) {
      throw new IOException( // That partition would skip the entries that take their place.
          "%s has lost entries that only some of its partitions have stored, and has no other member; %s"
              .formatted(log, ADVICE));
    } else if (note.get().cause() == Cause.DAMAGED) {
      throw new IOException(
          "%s has lost entries that may have been acknowledged, and has no other member. To go on without them, run 'isochrone node accept-damage'; %s"
              .formatted(log, ADVICE));
    }
  }

  /**
   * Whether Ratis would let this member lead without another vote. During a change of the members,
   * one member in either the old or the new set counts.
   *
   * @param founders the group's first members, which count until a change of the members is applied
   */
  boolean isSoleMember(List<Member> founders) throws IOException {
    Path file = log.resolve(LogFiles.MEMBERS);
    if (!Files.exists(file)) {
      return founders.size() == 1;
    }
    RaftConfigurationProto members =
        LogEntryProto.parseFrom(Files.readAllBytes(file)).getConfigurationEntry();
    return members.getPeersCount() == 1 || members.getOldPeersCount() == 1;
  }

  /** Deletes the segments that were set aside. Ratis may be using the log. */
  void deleteAside() throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(log, ASIDE + "*")) {
      for (Path file : files) {
        Files.delete(file);
      }
    }
  }
}
