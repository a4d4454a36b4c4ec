package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.consensus.Group;
import dev.isochrone.consensus.GroupContext;
import dev.isochrone.consensus.GroupId;
import dev.isochrone.consensus.LogPosition;
import dev.isochrone.consensus.Member;
import dev.isochrone.consensus.MemberId;
import dev.isochrone.consensus.RecordingStateMachine;
import dev.isochrone.consensus.TestProposal;
import dev.isochrone.testing.TestPorts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Reads a log of several segments from a copy that each test may damage. */
@TestInstance(Lifecycle.PER_CLASS)
@Tag("ci")
class OfflineLogTest {
  private static final int ENTRY_COUNT = 300;

  private final GroupId group = new GroupId(UUID.randomUUID());
  private final RecordingStateMachine stateMachine = new RecordingStateMachine();
  private Path original;
  private Path copy;

  @BeforeAll
  void write(@TempDir Path directory) throws IOException {
    original = directory;
    ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
    Member self = new Member(new MemberId("m0"), "127.0.0.1", TestPorts.free());
    RatisConfig config =
        RatisGroupContractTest.smallSegments(
            RatisConfig.of(self, directory, RatisGroupContractTest.CONFIG));
    try (RatisNode node = RatisNode.start(config, scheduler, ConnectionGate.OPEN)) {
      Group<TestProposal> member =
          node.join(group, List.of(self), stateMachine, singleMemberContext());
      await().atMost(Duration.ofSeconds(60)).until(member::isLeader);
      for (int i = 0; i < ENTRY_COUNT; i++) {
        var _ = member.propose(new TestProposal("note " + i + ".".repeat(i))).join();
      }
    } finally {
      scheduler.shutdownNow();
    }
  }

  @BeforeEach
  void copy(@TempDir Path scratch) throws IOException {
    copy = scratch;
    try (Stream<Path> files = Files.walk(original)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path to = scratch.resolve(original.relativize(file));
        Files.createDirectories(to.getParent());
        Files.copy(file, to);
      }
    }
  }

  @Test
  void entries_equalAppliedEntriesAndChangeNoFile() throws IOException {
    Files.createFile(current().resolve("log_inprogress_9999"));
    Map<Path, Integer> before = contents();

    assertThat(log().group()).isEqualTo(group);
    assertThat(read(0)).isEqualTo(stateMachine.entries());
    assertThat(log().end()).isEqualTo(stateMachine.entries().get(ENTRY_COUNT - 1).position());
    assertThat(segments()).hasSizeGreaterThan(3);
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void entries_shelvedSegments_areRead() throws IOException {
    LogPosition last = stateMachine.entries().get(ENTRY_COUNT - 1).position();
    new LogShelf(current()).shelveBefore(last.index(), /* keptBytes= */ 0);

    assertThat(LogSegmentReader.list(current())).hasSize(1);
    assertThat(read(0)).isEqualTo(stateMachine.entries());
  }

  @Test
  void entries_fromIndex_startThere() throws IOException {
    LogPosition middle = stateMachine.entries().get(ENTRY_COUNT / 2).position();

    assertThat(read(middle.index()))
        .isEqualTo(stateMachine.entries().subList(ENTRY_COUNT / 2, ENTRY_COUNT));
    assertThat(read(1_000_000)).isEmpty();
  }

  /** The incomplete entry ends with the file, or in the zeros that Ratis preallocates. */
  @Test
  void entries_incompleteLastEntry_isOmitted() throws IOException {
    Path open = segments().get(segments().size() - 1);
    long end = endOfContent(open);

    damage(open, file -> file.setLength(end - 50));
    assertThat(read(0)).isEqualTo(stateMachine.entries().subList(0, ENTRY_COUNT - 1));

    damage(open, file -> file.setLength(end + 4_000));
    assertThat(read(0)).isEqualTo(stateMachine.entries().subList(0, ENTRY_COUNT - 1));
  }

  /** A member whose process ended during a write must start again with all earlier entries. */
  @Test
  void join_incompleteLastEntry_startsWithEarlierEntries() throws IOException {
    interruptLastWrite();

    assertThat(restartFromCopy(new RecordingStateMachine()))
        .isEqualTo(stateMachine.entries().subList(0, ENTRY_COUNT - 1));
  }

  /**
   * After an install, one of several state machines with a common log can be further than the log.
   */
  @Test
  void join_incompleteLastEntryBelowOneState_startsWithEarlierEntries() throws IOException {
    interruptLastWrite();
    LogPosition last = stateMachine.entries().get(ENTRY_COUNT - 1).position();

    assertThat(
            restartFromCopy(
                new RecordingStateMachine() {
                  @Override
                  public LogPosition highestDurable() {
                    return last;
                  }
                }))
        .isEqualTo(stateMachine.entries().subList(0, ENTRY_COUNT - 1));
  }

  /** The entry was once complete, so this member may have acknowledged it. */
  @Test
  void join_damagedLastEntry_fails() throws IOException {
    Path open = segments().get(segments().size() - 1);
    long end = endOfContent(open);
    damage(open, file -> flip(file, end - 50));

    assertThatThrownBy(() -> restartFromCopy(new RecordingStateMachine()))
        .isInstanceOf(LogDamagedException.class);
  }

  /** Leaves the last entry incomplete, with the zeros that Ratis preallocates after it. */
  private void interruptLastWrite() throws IOException {
    Path open = segments().get(segments().size() - 1);
    long end = endOfContent(open);
    damage(open, file -> file.setLength(end - 50));
    damage(open, file -> file.setLength(end + 4_000));
  }

  /** The entries that a member applies when it starts from the copy. */
  private List<RecordingStateMachine.AppliedEntry> restartFromCopy(
      RecordingStateMachine recordingStateMachine) throws IOException {
    ScheduledExecutorService scheduler = Executors.newScheduledThreadPool(1);
    Member self = new Member(new MemberId("m0"), "127.0.0.1", TestPorts.free());
    RatisConfig config =
        RatisGroupContractTest.smallSegments(
            RatisConfig.of(self, copy, RatisGroupContractTest.CONFIG));
    try (RatisNode node = RatisNode.start(config, scheduler, ConnectionGate.OPEN)) {
      Group<TestProposal> member =
          node.join(group, List.of(self), recordingStateMachine, singleMemberContext());
      await().atMost(Duration.ofSeconds(60)).until(member::isLeader);
      return List.copyOf(recordingStateMachine.entries());
    } finally {
      scheduler.shutdownNow();
    }
  }

  @Test
  void entries_damagedOrMissingSegment_fails() throws IOException {
    List<Path> segments = segments();
    Path open = segments.get(segments.size() - 1);
    damage(open, file -> flip(file, 200));
    assertThatThrownBy(() -> read(0)).isInstanceOf(UncheckedIOException.class);
    damage(open, file -> flip(file, 200));
    assertThat(read(0)).hasSize(ENTRY_COUNT);

    Path closed = segments.get(1);
    damage(closed, file -> file.setLength(endOfContent(closed) - 50));
    assertThatThrownBy(() -> read(0))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining(closed.getFileName().toString());

    Files.delete(closed);
    assertThatThrownBy(() -> read(0)).isInstanceOf(IOException.class);
  }

  private OfflineLog log() throws IOException {
    List<OfflineLog> logs = OfflineLog.list(copy);
    assertThat(logs).hasSize(1);
    return logs.get(0);
  }

  private List<RecordingStateMachine.AppliedEntry> read(long from) throws IOException {
    return log()
        .entries(from)
        .map(entry ->
            new RecordingStateMachine.AppliedEntry(
                entry.position(),
                TestProposal.stamp(entry.bytes()),
                TestProposal.text(entry.bytes())))
        .toList();
  }

  private Path current() {
    return RatisNode.groupsIn(copy).resolve(group.toString()).resolve("current");
  }

  private List<Path> segments() throws IOException {
    return LogSegmentReader.list(current()).stream().map(LogSegmentReader::path).toList();
  }

  private Map<Path, Integer> contents() throws IOException {
    Map<Path, Integer> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(copy)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return contents;
  }

  private static long endOfContent(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  private interface Damage {
    void to(RandomAccessFile file) throws IOException;
  }

  private static void damage(Path file, Damage damage) throws IOException {
    try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
      damage.to(opened);
    }
  }

  private static void flip(RandomAccessFile file, long at) throws IOException {
    file.seek(at);
    int was = file.read();
    file.seek(at);
    file.write(was ^ 1);
  }

  private static GroupContext singleMemberContext() {
    return new GroupContext(
        (member, answer) -> {
          throw new AssertionError("there are no other members");
        },
        member -> {
          throw new IOException("there are no other members");
        },
        (group, cause) -> {
          throw new AssertionError(cause);
        });
  }
}
