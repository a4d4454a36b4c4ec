package dev.isochrone.server.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.api.v1.ReadAuditAnswer;
import dev.isochrone.api.v1.ReadAuditRequest;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.table.TableName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** An audit log in a directory, with clocks that the test moves. */
final class TestLog {
  static final TableName ORDERS = TableName.parse("orders");

  final Path dataDir;
  final Path directory;
  final AtomicLong nanos = new AtomicLong();
  private final Random random = new Random(1);
  private final AuditConfig config;

  TestLog(Path dataDir, long bytesMax) {
    this(dataDir, new AuditConfig(AuditLevel.WRITES, bytesMax, Optional.empty()));
  }

  TestLog(Path dataDir, AuditConfig config) {
    this.dataDir = dataDir;
    this.directory = dataDir.resolve(AuditLog.DIRECTORY);
    this.config = config;
  }

  AuditLog open() throws IOException {
    return AuditLog.open(
        dataDir,
        new AuditLog.Owner("eu-a", "eu"),
        config,
        () -> 1_800_000_000_000L,
        nanos::get,
        random::nextLong);
  }

  static AuditEvent event(String detail, Bytes... keys) {
    return new AuditEvent(
        "alice",
        "192.0.2.7",
        "Tables/DropTable",
        Optional.of(ORDERS),
        List.of(keys),
        detail,
        AuditEvent.DONE);
  }

  /** Appends events, and waits until they are on the disk. */
  static void append(AuditLog log, int count) {
    for (int i = 1; i < count; i++) {
      assertThat(log.tryAppend(event("number " + i))).isTrue();
    }
    assertThat(log.appendDurably(event("last")).join()).isTrue();
  }

  List<Path> files() throws IOException {
    return List.copyOf(AuditFiles.list(directory).values());
  }

  Path lastFile() throws IOException {
    return AuditFiles.list(directory).lastEntry().getValue();
  }

  List<String> lines() throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path file : files()) {
      lines.addAll(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
    }
    return lines;
  }

  List<AuditEntry> entries() throws IOException {
    return lines().stream()
        .map(line -> AuditRecord.parseIntact(line).orElseThrow().entry())
        .toList();
  }

  static List<String> problems(Path... paths) throws IOException {
    AuditVerifier verifier = new AuditVerifier();
    for (Path path : paths) {
      AuditFileReader.read(path, verifier);
    }
    return verifier.finish(/* isPartial= */ false).problems();
  }

  /** Verifies what the service returns for a running log, against these exports. */
  static List<String> problems(AuditLog log, long from, Path... exports) throws IOException {
    AuditVerifier verifier = new AuditVerifier();
    for (Path path : exports) {
      AuditFileReader.read(path, verifier);
    }
    AuditService service = new AuditService(log);
    ReadAuditAnswer page =
        service.read(ReadAuditRequest.newBuilder().setFromSequence(from).build());
    AuditVerifier.Source source =
        verifier.node(
            page.getNode(),
            new ChainHead(page.getChain(), page.getLastSequence(), page.getLastHash()),
            from);
    LineSplitter lines = new LineSplitter();
    lines.split(page.getContent().toByteArray()).forEach(source::accept);
    while (page.hasNext()) {
      page = service.read(ReadAuditRequest.newBuilder().setPosition(page.getNext()).build());
      lines.split(page.getContent().toByteArray()).forEach(source::accept);
    }
    lines.rest().ifPresent(source::acceptUnterminated);
    return verifier.finish(from > 0).problems();
  }
}
