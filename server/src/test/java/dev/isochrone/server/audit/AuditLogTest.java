package dev.isochrone.server.audit;

import static dev.isochrone.server.audit.TestLog.append;
import static dev.isochrone.server.audit.TestLog.event;
import static dev.isochrone.server.audit.TestLog.problems;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.isochrone.model.bytes.Bytes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class AuditLogTest {
  private static final long LARGE = 1L << 30;
  private static final long SMALL = 64 << 10;
  private static final Bytes KEY = Bytes.wrap("secret-customer".getBytes(StandardCharsets.UTF_8));

  @TempDir Path dir;

  @Test
  void append_knownSecretAndTime_matchesGoldenFile() throws IOException {
    Path secret = Files.writeString(dir.resolve("shared"), "\ufeff" + "s".repeat(32) + "\r\n");
    TestLog test = new TestLog(dir, new AuditConfig(AuditLevel.ADMIN, LARGE, Optional.of(secret)));
    try (AuditLog log = test.open()) {
      assertThat(log.appendDurably(event("\"\\\n\u00e9", KEY)).join()).isTrue();
    }

    assertThat(test.lastFile())
        .hasSameBinaryContentAs(Path.of("src/test/resources/golden/audit.jsonl"));
  }

  @Test
  void appendDurably_thenKill_isOnDiskAndChainContinues() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    AuditLog killed = test.open();
    append(killed, 1);
    killed.kill();

    test.open().close();

    assertThat(test.entries())
        .extracting(AuditEntry::call)
        .containsExactly("Log/Start", "Tables/DropTable", "Log/Start", "Log/Stop");
    assertThat(problems(dir)).isEmpty();
    assertThat(killed.appendDurably(event("")).join()).isFalse();
  }

  @Test
  void append_hostileText_staysOneBoundedLine() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    String text = "\"}\n{\"seq\":9,\u001b[2J\u2028\ud83d" + "\ud83d\ude00".repeat(50_000);
    try (AuditLog log = test.open()) {
      log.appendRefusal(
          new AuditEvent(
              text, text, text, Optional.empty(), Collections.nCopies(256, KEY), text, text));
    }

    assertThat(test.lines())
        .hasSize(3)
        .allMatch(line ->
            line.length() < AuditRecord.LINE_MAX
                && line.chars().allMatch(c -> c >= ' ' && c <= '~'));
    assertThat(test.entries().get(1).principal()).startsWith("\"}\n{").endsWith("...").hasSize(256);
    assertThat(problems(dir)).isEmpty();
  }

  @Test
  void append_manyKeys_keepsAHashOfEachAndNoKey() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    try (AuditLog log = test.open()) {
      assertThat(log.tryAppend(event("", Collections.nCopies(600, KEY).toArray(Bytes[]::new))))
          .isTrue();
    }
    String hash;
    try (AuditLog log = test.open()) {
      hash = log.hasher().hash(KeyHasher.digest("default.orders", KEY));
    }

    assertThat(test.entries()).flatExtracting(AuditEntry::keys).hasSize(600).containsOnly(hash);
    assertThat(String.join("", test.lines())).doesNotContain("secret-customer", KEY.toHex());
    assertThat(Files.getPosixFilePermissions(dir.resolve("audit-secret")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void open_shortOrMissingSecret_namesTheFile() throws IOException {
    Path secret = dir.resolve("shared");
    TestLog test = new TestLog(dir, new AuditConfig(AuditLevel.ADMIN, LARGE, Optional.of(secret)));

    assertThatThrownBy(test::open).hasMessageContaining(secret + ", is not a readable file");
    Files.writeString(secret, "short\n");
    assertThatThrownBy(test::open).hasMessageContaining("fewer than 32 bytes");
  }

  @Test
  void appendRefusal_flood_isCountedByCaller() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    try (AuditLog log = test.open()) {
      for (int i = 0; i < 50_000; i++) {
        log.appendRefusal(
            new AuditEvent(
                "", "192.0.2." + (i % 20), "Data/Get", Optional.empty(), List.of(), "", "NO"));
      }
      append(log, 1);
      test.nanos.addAndGet(RefusalLimiter.SUMMARY_NANOS);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> log.end().head().sequence() == 2 + RefusalLimiter.BURST + 9);
    }

    List<AuditEntry> refusals =
        test.entries().stream().filter(entry -> !entry.result().equals(AuditEvent.DONE)).toList();
    assertThat(refusals.stream().mapToLong(AuditEntry::count).sum()).isEqualTo(50_000);
    assertThat(refusals)
        .filteredOn(entry -> entry.address().equals("192.0.2.0") && entry.count() > 1)
        .extracting(AuditEntry::count)
        .containsExactly(2_450L);
  }

  @Test
  void offer_fullOfRequests_stillTakesChanges() {
    AuditQueue queue = new AuditQueue(() -> 0, () -> 0);
    long taken =
        IntStream.range(0, 100_000)
            .filter(i -> queue.offer(AuditQueue.Kind.REQUEST, event(""), Optional.empty()))
            .count();

    assertThat(taken).isBetween(10_000L, 40_000L);
    assertThat(queue.offer(AuditQueue.Kind.CHANGE, event(""), Optional.empty())).isTrue();
  }

  @Test
  void append_beyondSizeLimit_removesOldestFilesVerifiably() throws IOException {
    TestLog test = new TestLog(dir, SMALL);
    try (AuditLog log = test.open()) {
      append(log, 500);

      assertThat(test.files().stream().mapToLong(file -> file.toFile().length()).sum())
          .isLessThan(SMALL * 3 / 2);
      assertThat(problems(log, 0)).isEmpty();
      assertThat(problems(log, 7))
          .singleElement()
          .asString()
          .contains("records 8 to", "never exported");
      assertThat(problems(log, 490)).isEmpty();

      Files.delete(test.files().get(0));
      assertThat(problems(log, 0))
          .singleElement()
          .asString()
          .contains("the size limit did not remove");
    }
  }

  @Test
  void read_severalPages_isComplete() throws IOException {
    try (AuditLog log = new TestLog(dir, LARGE).open()) {
      append(log, 3_000);

      assertThat(log.end().bytes()).isGreaterThan(1 << 20);
      assertThat(problems(log, 0)).isEmpty();
    }
  }

  @Test
  void open_tornLastLine_removesAndRecordsIt() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    test.open().close();
    Files.writeString(test.lastFile(), "{\"seq\":3,", StandardOpenOption.APPEND);
    assertThat(problems(dir)).singleElement().asString().contains("ends within a line");

    test.open().close();

    assertThat(problems(dir)).isEmpty();
    assertThat(test.entries().get(2).detail())
        .isEqualTo("removed an incomplete last line of 9 bytes");
  }

  @Test
  void open_damagedLastRecord_keepsItForVerification() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    test.open().close();
    Files.writeString(
        test.lastFile(), Files.readString(test.lastFile()).replace("Log/Stop", "Log/Stip"));

    test.open().close();

    assertThat(problems(dir)).anyMatch(problem -> problem.contains("line 2 was changed"));
    assertThat(test.lines().get(2))
        .startsWith("{\"seq\":3,")
        .contains("records 2 to 2 are damaged");
  }

  @Test
  void append_afterFileWasShortened_continuesInANewFile() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    try (AuditLog log = test.open()) {
      append(log, 3);
      Files.write(test.lastFile(), test.lines().subList(0, 2));

      append(log, 1);

      assertThat(problems(log, 0)).singleElement().asString().contains("lacks records 3 to 4");
    }
  }

  @Test
  void append_whileDiskFails_refusesCallsAndKeepsResults() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    try (AuditLog log = test.open()) {
      log.bind(metrics);
      Path aside = Files.move(test.directory, dir.resolve("aside"));
      Files.createFile(test.directory);

      assertThat(log.appendDurably(event("result")).join()).isFalse();
      assertThat(log.appendDurably(event("refused").withResult(AuditEvent.STARTED)).join())
          .isFalse();
      assertThat(log.tryAppend(event("refused"))).isFalse();
      assertThat(metrics.get("isochrone_audit_failures").functionCounter().count()).isEqualTo(3);

      // One step, so that the writer never finds the directory missing.
      Path link = Files.createSymbolicLink(dir.resolve("link"), aside);
      Files.move(link, test.directory, StandardCopyOption.ATOMIC_MOVE);
      append(log, 1);
    }

    assertThat(test.entries())
        .extracting(AuditEntry::detail)
        .contains("result", "last", "2 events could not be recorded")
        .doesNotContain("refused");
    assertThat(problems(dir)).isEmpty();
  }

  @Test
  void append_oldFileCannotBeDeleted_goesOnAndDeletesItLater() throws IOException {
    TestLog test = new TestLog(dir, SMALL);
    try (AuditLog log = test.open()) {
      append(log, 50);
      Path oldest = test.files().get(0);
      Path aside = Files.move(oldest, dir.resolve("aside"));
      Path obstacle = Files.createDirectories(oldest.resolve("obstacle"));

      append(log, 300);
      append(log, 50);

      Files.delete(obstacle);
      Files.move(aside, oldest, StandardCopyOption.REPLACE_EXISTING);
      assertThat(test.entries()).filteredOn(entry -> entry.firstKept().isPresent()).hasSize(1);
      append(log, 50);
      assertThat(oldest).doesNotExist();
      assertThat(problems(log, 0)).isEmpty();
    }
  }

  /** A directory in its place keeps even root from writing a file. */
  @ParameterizedTest
  @ValueSource(strings = {"audit/000000000000000001.jsonl", "audit-secret"})
  void open_unusableFile_refusesCallsUntilItIsRepaired(String name) throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    test.open().close();
    Path aside = Files.move(dir.resolve(name), dir.resolve("aside"));
    Path link = Files.createSymbolicLink(dir.resolve(name), dir);

    try (AuditLog log = test.open()) {
      assertThat(log.appendDurably(event("", KEY).withResult(AuditEvent.STARTED)).join()).isFalse();
      assertThatThrownBy(() -> problems(log, 0)).isInstanceOf(IOException.class);

      Files.move(aside, link, StandardCopyOption.ATOMIC_MOVE);
      await().atMost(Duration.ofMinutes(1)).until(() -> log.tryAppend(event("", KEY)));
    }

    assertThat(test.entries().get(2).call()).isEqualTo("Log/Start");
    assertThat(problems(dir)).isEmpty();
  }

  @Test
  void open_nothingCanBeCreated_beginsTheLogLater() throws IOException {
    TestLog test = new TestLog(dir.resolve("late"), LARGE);
    try (AuditLog log = test.open()) {
      assertThat(log.tryAppend(event(""))).isFalse();

      Files.createDirectory(test.dataDir);
      append(log, 1);

      assertThat(problems(log, 0)).isEmpty();
    }
  }

  @Test
  void open_emptiedOwnSecret_replacesItAndSaysSo() throws IOException {
    TestLog test = new TestLog(dir, LARGE);
    Files.createFile(dir.resolve("audit-secret"));

    test.open().close();

    assertThat(test.entries().get(0).detail()).contains("empty secret");
    assertThat(dir.resolve("audit-secret")).isNotEmptyFile();
  }

  @Test
  void bind_metrics_areTheDocumentedOnes() throws IOException {
    SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    try (AuditLog log = new TestLog(dir, LARGE).open()) {
      log.bind(metrics);
    }

    assertThat(metrics.get("isochrone_audit_records").functionCounter().count()).isEqualTo(2);
    assertThat(
            Pattern.compile("(?m)^\\| `(isochrone_audit_\\w+)_total` \\| counter")
                .matcher(Files.readString(Path.of("../docs/operating/metrics.md")))
                .results()
                .map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            metrics.getMeters().stream().map(meter -> meter.getId().getName()).toList());
  }
}
