package dev.isochrone.consensus.ratis;

import static dev.isochrone.consensus.ratis.LogFiles.MEMBERS;
import static dev.isochrone.consensus.ratis.LogFiles.VOTES;
import static dev.isochrone.consensus.ratis.LogFiles.sync;

import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.ReplicatedStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft group's directory on this member's disk. It has Ratis' log and votes, and small marker
 * files that record the member's history. Most methods are used while Ratis does not use the
 * directory.
 *
 * <p>The class covers three events in the life of a member:
 *
 * <ul>
 *   <li>A <i>founding</i>: a log is divided, and a new group continues the former one with a copy
 *       of its entries.
 *   <li>A start, which first checks that the log fits the state ({@link #prepare}).
 *   <li>Leaving the group. The member deletes its log, but keeps its votes and notes where the log
 *       ended. If it joins again, it must not vote for a candidate that lacks the deleted entries.
 * </ul>
 *
 * <p>To <i>cut</i> a log is to shorten it because its end is torn or damaged. The member may then
 * lack entries that it has acknowledged, so a {@code CutNote} restricts its votes. The <i>shelf</i>
 * has the old segments that are hidden from Ratis under other names, so that a start need not read
 * them.
 *
 * @param directory contains one directory per group
 */
record GroupFiles(Path directory, GroupId id) {
  private static final Logger LOG = LoggerFactory.getLogger(GroupFiles.class);

  /** Exists from the moment at which the deletion of a former member's files may begin. */
  private static final String LEFT = "left";

  /** Exists while a deletion is incomplete. */
  private static final String DELETING = "deleting";

  /** In the directory of the log: the position at which the member's deleted logs ended. */
  private static final String DELETED = "deleted";

  /** In the directory of the log: the member has applied entries that the group has given up. */
  private static final String DIVERGED = "diverged";

  private Path root() {
    return directory.resolve(id.toString());
  }

  /** The directory of the log and the votes. */
  Path log() {
    return root().resolve("current");
  }

  /**
   * Deletes Ratis' copy of the members that the last start has named. Ratis would refuse a start
   * with other members, and would use the copy for a start without any.
   */
  void forgetFounders() throws IOException {
    Files.deleteIfExists(log().resolve("raft-meta.bootstrap"));
  }

  boolean hasVotes() {
    return Files.exists(log().resolve(VOTES));
  }

  /**
   * Creates the files of a new group that continues the former group after a committed entry,
   * unless that was done before. Every member does this, so all of them begin with the same log and
   * members. The new log has the former entries up to that one, because the state may have to be
   * replayed from a checkpoint.
   *
   * @throws IOException also if Ratis renamed or deleted a file of the former group meanwhile. Then
   *     this can be repeated
   */
  void found(GroupFiles former, LogPosition end) throws IOException {
    if (hasVotes()) {
      return;
    }
    if (Files.isDirectory(log())) {
      deleteLog();
    }
    Files.createDirectories(log());
    for (LogSegmentReader segment : LogSegmentReader.list(former.log())) {
      if (segment.from() <= end.index()) {
        segment.copyUpTo(end.index(), log());
      }
    }
    new LogShelf(former.log()).linkInto(log());
    Path members = former.log().resolve(MEMBERS);
    if (Files.exists(members)) {
      LogEntryProto named = LogEntryProto.parseFrom(Files.readAllBytes(members));
      // Take over the stored members only if they date from the end or earlier. The term MOVED
      // marks members that are stored under an earlier index than the one at which the leader named
      // them, so they may be from after the end, whatever their index says.
      if (named.getIndex() <= end.index() && named.getTerm() != MembersGuard.MOVED) {
        Files.copy(members, log().resolve(MEMBERS));
      }
    }
    // This writes the votes, and thereby marks the founding as complete.
    LogFiles.beginTerm(log(), end.term());
    sync(root());
    sync(directory);
  }

  /**
   * Prepares the files of a member that has missed the founding of its group, and so starts with an
   * empty log. It gets the note of a log that was cut in term 0, and therefore votes only for a log
   * with entries. That is enough, because every entry has a later term than 0, and every log with
   * entries has those of the founding.
   */
  void noteMissedFounding() throws IOException {
    Files.createDirectories(log());
    if (!hasVotes()) {
      LogFiles.beginTerm(log(), 0);
    }
    if (CutNote.read(log()).isEmpty()) {
      new CutNote(0, CutNote.Cause.DAMAGED, Set.of()).write(log());
    }
    LogFiles.sync(root());
    LogFiles.sync(directory);
  }

  /**
   * Prepares the log for a start with this state.
   *
   * @param founders the members that count until the log has stored a change of members
   * @return the shelf of the log. All segments that connect to the log are back under Ratis' names,
   *     so the shelf has only those before a purged part
   * @throws LogLostException if there is a state, but its log is missing or begins after it
   * @throws LogDamagedException if the log needs a {@link #repair}
   */
  LogShelf prepare(List<Member> founders, ReplicatedStateMachine<?> state) throws IOException {
    if (Files.exists(log().resolve(DIVERGED))) {
      throw diverged();
    }
    checkLogExists(state.highestDurable());
    LogShelf shelf = new LogShelf(log());
    shelf.restore();
    checkNoGap(state.durableUpTo());
    if (Files.isDirectory(log())) {
      LogRepair repair = new LogRepair(log());
      repair.check(state);
      repair.checkSoleMember(founders, state);
    }
    deleteOutdatedLog(state.checkpointedUpTo());
    return shelf;
  }

  /**
   * The content of Ratis' file of members; empty if there is none. See {@link
   * RatisNode#storedMembers}.
   */
  byte[] storedMembers() throws IOException {
    Path members = log().resolve(MEMBERS);
    return Files.exists(members) ? Files.readAllBytes(members) : new byte[0];
  }

  /**
   * Prepares a start with another member's state, and stores that member's list of members. Returns
   * false if this log has an entry of another term at the state's index. See {@link
   * RatisNode#tryAdopt}.
   */
  boolean tryAdopt(LogPosition state, byte[] members) throws IOException {
    for (LogSegmentReader segment : LogSegmentReader.list(log())) {
      if (segment.read().entries().stream()
          .anyMatch(own -> own.getIndex() == state.index() && own.getTerm() != state.term())) {
        return false;
      }
    }
    // A log that ends before the state is deleted at the start, so the given members are safe. A
    // log that reaches the state stays, and could name other members at a later index. In that case
    // the given members are taken only if their index is not later than the state's. Empty members
    // come from a release that sends none.
    if (members.length > 0
        && (OfflineLog.end(log()).index() < state.index()
            || LogEntryProto.parseFrom(members).getIndex() <= state.index())) {
      LogFiles.replace(log().resolve(MEMBERS), ByteBuffer.wrap(members));
    }
    return true;
  }

  /** Cuts the log that {@link #prepare} has refused. */
  void repair(List<Member> founders, ReplicatedStateMachine<?> state) throws IOException {
    checkLogExists(state.highestDurable());
    LogRepair repair = new LogRepair(log());
    // A log that begins after the state can be repaired only with a state from another member.
    if (repair.isSoleMember(founders)) {
      checkNoGap(state.durableUpTo()); // No other member can send the state.
    }
    while (repair.cut(state)) {
      new LogShelf(log()).restore(); // Segments before a purged part may be the whole log now.
    }
  }

  /** Lets {@link #prepare} refuse the log from now on, and returns the reason. */
  IOException noteDiverged() {
    IOException reason = diverged();
    try {
      create(log().resolve(DIVERGED));
    } catch (IOException e) {
      reason.addSuppressed(e); // After a restart, the leader's entries show it again.
    }
    return reason;
  }

  private IOException diverged() {
    return new IOException(
        "%s has writes that the other replicas have given up, as after 'isochrone node accept-damage --without'. Start this server with an empty disk; see 'A lost disk' in docs/recovery/failures.md"
            .formatted(log()));
  }

  /**
   * Refuses a state without a log. Only a member that has never stored an entry may have a missing
   * or empty directory.
   */
  private void checkLogExists(LogPosition durable) throws IOException {
    if (durable.equals(LogPosition.START)) {
      return;
    }
    if (Files.isDirectory(log())) {
      try (Stream<Path> files = Files.list(log())) {
        if (files.findAny().isPresent()) {
          return;
        }
      }
    }
    throw new LogLostException(id, durable);
  }

  /** Without this check, Ratis would silently wait for purged entries. */
  private void checkNoGap(LogPosition durable) throws IOException {
    List<LogSegmentReader> files = LogSegmentReader.list(log());
    if (!files.isEmpty() && files.get(0).from() > durable.index() + 1) {
      throw new LogLostException(id, durable, files.get(0).from());
    }
  }

  /**
   * Deletes a log that ends before the checkpoint. This happens when a state was installed while
   * the member was down. Ratis would append after the end of the log, find a gap and never
   * continue.
   */
  private void deleteOutdatedLog(LogPosition checkpointed) throws IOException {
    List<LogSegmentReader> files = LogSegmentReader.list(log());
    if (!files.isEmpty() && files.get(files.size() - 1).end() < checkpointed.index()) {
      for (LogSegmentReader file : files) {
        // Delete in log order, so that the remaining files never have a gap.
        Files.delete(file.path());
      }
      LOG.info(
          "{}: the log ends before checkpoint {}; starting a new log after it", id, checkpointed);
    }
  }

  /**
   * Whether this member has ever left the group. It may have joined again since. But it must then
   * use only the members that its log names, because the members that it knew before could form a
   * majority without the present ones.
   */
  boolean hasLeft() {
    return Files.exists(root().resolve(LEFT));
  }

  /**
   * The last entry that this member may have acknowledged, and deleted when it left the group.
   * {@link LogPosition#START} if it never left, or has got these entries again.
   */
  LogPosition deletedUpTo() throws IOException {
    if (!hasLeft()) {
      return LogPosition.START;
    } else if (!Files.exists(log().resolve(DELETED))) {
      return endOfTerm(); // Release 0.2.0 has deleted the log, or there was none.
    }
    Properties note = LogFiles.properties(log().resolve(DELETED));
    try {
      return new LogPosition(
          Long.parseLong(note.getProperty("term", "")),
          Long.parseLong(note.getProperty("index", "")));
    } catch (IllegalArgumentException e) {
      return endOfTerm();
    }
  }

  /** Whether this member has left the group, and has not yet received the deleted entries again. */
  boolean isRejoining() throws IOException {
    return Files.exists(log().resolve(DELETED)) && !deletedUpTo().equals(LogPosition.START);
  }

  /** Replaces {@link #deletedUpTo} durably. */
  void noteDeletedUpTo(LogPosition last) throws IOException {
    LogFiles.replace(
        log().resolve(DELETED), "term=" + last.term() + "\nindex=" + last.index() + "\n");
  }

  /**
   * The last possible position in the member's present term. It stands in for an unknown end of the
   * log, because no entry that this member ever had is after it.
   */
  private LogPosition endOfTerm() throws IOException {
    return new LogPosition(hasVotes() ? LogFiles.term(log()) : 0, Long.MAX_VALUE);
  }

  /** Whether a deletion has begun and not ended. */
  boolean isDeleting() {
    return Files.exists(root().resolve(DELETING));
  }

  /** Notes durably that this member left the group, and that its log and state are incomplete. */
  void beginDeletion() throws IOException {
    Files.createDirectories(root());
    if (hasVotes() && !isDeleting()) {
      noteDeletedEntries();
    }
    create(root().resolve(LEFT));
    create(root().resolve(DELETING));
    sync(root());
  }

  /**
   * Notes the last entry that the member may have acknowledged, before its log is deleted. The note
   * of an earlier deletion stays if it is later, because the member may have left again before it
   * got those entries back.
   */
  private void noteDeletedEntries() throws IOException {
    LogPosition end = OfflineLog.end(log());
    // After a cut or an installed state, the log no longer shows how far the member has
    // acknowledged entries. Then only its term gives a limit. An installed state can leave an empty
    // log. A cut stops counting once the log has an entry of a later term than the cut, because
    // that term's leader had all committed entries.
    boolean isEndHidden =
        end.equals(LogPosition.START)
            || CutNote.read(log()).filter(note -> !note.isOvercomeBy(end)).isPresent();
    noteDeletedUpTo(
        Collections.max(
            List.of(deletedUpTo(), isEndHidden ? endOfTerm() : end), CutNote.UP_TO_DATE));
  }

  /** Deletes the log. The votes stay, because the member may join again. */
  void finishDeletion() throws IOException {
    if (Files.isDirectory(log())) {
      deleteLog();
    }
    Files.deleteIfExists(root().resolve(DELETING));
    sync(root());
  }

  private void deleteLog() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(log())) {
      files = all.filter(file -> !file.endsWith(VOTES) && !file.endsWith(DELETED)).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
    sync(log());
  }

  private static void create(Path file) throws IOException {
    if (!Files.exists(file)) {
      Files.createFile(file);
    }
  }
}
