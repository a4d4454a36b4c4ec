package dev.isochrone.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.demo.DemoTable;
import dev.isochrone.cli.output.StandardOutput;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.audit.AuditConfig;
import dev.isochrone.server.audit.AuditEvent;
import dev.isochrone.server.audit.AuditLog;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code isochrone audit} against two nodes. */
@Tag("ci")
@Timeout(180)
class AuditCommandsTest {
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  @TempDir Path dir;

  private String endpoint = "";

  private record Result(int code, String out, String err) {}

  @Test
  void exportAndVerify_nodeStopsAndIsTamperedWith_resumeAndFindIt() throws Exception {

    Path out = dir.resolve("audit.jsonl");
    String cursor = dir.resolve("cursor").toString();
    String[] export = {"export", "--cursor", cursor, "--out", out.toString()};
    try (InProcessCluster cluster = twoRegions().start((id, fault) -> failures.add(fault))) {
      endpoint = cluster.clientConfig().endpoints().get(0).toString();
      NodeId node = cluster.nodes().get(1);
      Path data = dir.resolve("cluster").resolve(node.name());
      cluster.kill(node);
      recordPuts(data, node, "FR/1", "FR/2");

      assertThat(audit(export).code()).isEqualTo(3);
      assertThat(Files.readString(out)).doesNotContain(node.name());
      assertThat(audit("verify").out()).contains("not read", "incomplete");

      cluster.start(node);
      assertExportToFullDiskMovesNoCursor(Path.of(cursor));
      assertThat(audit(export)).isEqualTo(new Result(0, "", ""));
      List<String> exported = Files.readAllLines(out);
      assertThat(audit(export).code()).isZero();
      assertThat(Files.readAllLines(out)).isEqualTo(exported).hasSize(9).doesNotHaveDuplicates();
      assertThat(audit("verify", "--cluster", "--cursor", cursor, out.toString()).code()).isZero();
      assertThat(audit("export", "--table", "cities", "--key", "FR/2").out().lines())
          .singleElement()
          .asString()
          .contains("put 1");

      cluster.kill(node);
      Path file = data.resolve("audit/000000000000000001.jsonl");
      Files.write(file, Files.readAllLines(file).subList(0, 2));
      cluster.start(node);

      assertThat(audit("verify").code()).isZero();
      Result verified = audit("verify", "--cursor", cursor, "-o", "json");
      assertThat(verified.code()).isEqualTo(1);
      assertThat(verified.out()).contains("\"result\":\"damaged\"", "lacks records 4 to 6");
      assertThat(audit(export).err()).contains("cut off");
      assertThat(audit(export).code()).isZero();
      assertThat(audit("verify", out.toString()).out())
          .contains("record 3 of " + node, "rewritten");
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void commands_badInput_nameTheCause() throws Exception {
    Path empty = Files.createFile(dir.resolve("empty"));
    Path text = Files.writeString(dir.resolve("text"), "hello\n");

    assertThat(audit("verify", empty.toString()).err()).contains("no audit records");
    assertThat(audit("verify", dir.resolve("none").toString()).err()).contains("no such file");
    assertThat(audit("verify", text.toString()).out()).contains("line 1 is not an audit record");
    assertThat(audit("export", "--cursor", text.toString()).err()).contains("not a file that");
    assertThat(audit("export", "--key", "FR/1").err()).contains("need each other");
    assertThat(text).hasContent("hello");
  }

  private void assertExportToFullDiskMovesNoCursor(Path cursor) throws Exception {
    String before = Files.readString(cursor);
    String[] line = {"audit", "export", "--cursor", cursor.toString(), "--endpoints", endpoint};
    StringWriter err = new StringWriter();
    try (OutputStream full = Files.newOutputStream(Path.of("/dev/full"))) {
      assertThat(Main.run(new StandardOutput(full).printer(), new PrintWriter(err), line))
          .isEqualTo(2);
    }
    assertThat(err.toString()).contains("standard output can't be written");
    assertThat(cursor).hasContent(before);
  }

  /** Continues the chain of a stopped node. */
  private static void recordPuts(Path data, NodeId node, String... keys) throws Exception {
    TableSpec cities = DemoTable.cities();
    try (AuditLog log =
        AuditLog.open(
            data,
            new AuditLog.Owner(node.name(), "us-east"),
            AuditConfig.DEFAULT,
            () -> 0,
            () -> 0,
            () -> 0)) {
      for (int i = 0; i < keys.length; i++) {
        List<Bytes> key = List.of(KeyTuple.encode(KeyText.parse(cities, keys[i]).orThrow()));
        log.appendRefusal(
            new AuditEvent(
                "eve", "192.0.2.1", "Data/Put", Optional.of(cities.name()), key, "put " + i, "NO"));
      }
    }
  }

  private Result audit(String... arguments) {
    List<String> line = new ArrayList<>(List.of("audit"));
    line.addAll(List.of(arguments));
    if (!endpoint.isEmpty()) {
      line.addAll(List.of("--endpoints", endpoint, "--timeout", "60"));
    }
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        Main.run(
            new PrintWriter(out, true), new PrintWriter(err, true), line.toArray(String[]::new));
    return new Result(code, out.toString(), err.toString());
  }

  private ClusterBuilder twoRegions() {
    TableSpec demo = DemoTable.cities();
    TableSpec.Placement pinned =
        new TableSpec.Placement(
            TableLocality.REGIONAL_BY_TABLE,
            new HomeRule.Pinned(DemoTable.EU_WEST),
            Partitioning.HASH);
    return ClusterBuilder.in(dir.resolve("cluster"))
        .region(DemoTable.EU_WEST, 1)
        .region(DemoTable.US_EAST, 1)
        .tables(
            new TableSpec(
                demo.id(),
                demo.name(),
                demo.key(),
                demo.partitionKeyColumns(),
                demo.columns(),
                pinned,
                demo.versions()));
  }
}
