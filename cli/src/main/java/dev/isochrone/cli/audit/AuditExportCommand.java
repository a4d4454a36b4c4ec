package dev.isochrone.cli.audit;

import dev.isochrone.cli.command.ConnectionOptions;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Subcommand;
import dev.isochrone.client.AuditDownload;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.key.KeyText;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.audit.AuditVerifier;
import dev.isochrone.server.audit.ChainHead;
import dev.isochrone.server.audit.KeyHasher;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code isochrone audit export}. Each node keeps its own audit log, as a chain of records that are
 * linked by hashes. The cursor file has the last exported record of each node (its {@link
 * ChainHead}), so the next export continues after it.
 */
@Command(
    name = "export",
    description = {
      "Prints the audit records of all nodes as JSON lines, node by node, and checks them on the way.",
      "Exit code 1: a log is damaged; it is exported anyway. Exit code 3: some nodes did not respond."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  isochrone audit export --cursor audit.cursor --out audit.jsonl",
      "  isochrone audit export --table cities --key FR/2996944"
    })
final class AuditExportCommand extends Subcommand {
  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Append to this file (default: standard output).")
  private @Nullable Path out;

  @Option(
      names = "--cursor",
      paramLabel = "FILE",
      description =
          "Export only records after those that this file names, and update it. It is created if it does not exist.")
  private @Nullable Path cursor;

  @Option(names = "--table", paramLabel = "TABLE", description = "The table of --key.")
  private @Nullable String table;

  @Option(names = "--key", paramLabel = "KEY", description = "Export only the records of this row.")
  private @Nullable String key;

  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  private final AuditVerifier verifier = new AuditVerifier();
  private final NodeLogs logs = new NodeLogs(verifier);
  private final SortedMap<String, ChainHead> heads = new TreeMap<>();

  @Override
  public Integer call() throws Exception {
    if ((table == null) != (key == null)) {
      throw new InputException("--table and --key need each other");
    } else if (key != null && cursor != null) {
      throw new InputException(
          "--key can't be used with --cursor, which would skip the records of other rows");
    }
    if (cursor != null) {
      if (Files.exists(cursor)) {
        heads.putAll(CursorFile.read(cursor));
      }
      CursorFile.write(cursor, heads); // Fails now, before there are records to repeat.
    }
    try (IsochroneClient client = connection.connect()) {
      Bytes digest = keyDigest(client);
      if (out == null) {
        export(client, digest, out());
      } else {
        exportToFile(client, digest, out);
      }
      if (cursor != null) {
        CursorFile.write(cursor, heads);
      }
      logs.throwIfAllRefused(client);
    }
    AuditVerifier.Report report = verifier.finish(/* isPartial= */ true);
    PrintWriter err = err();
    report.problems().forEach(problem -> err.println("isochrone: " + problem));
    logs.unreached().forEach(node -> err.println("isochrone: not read: " + node));
    return logs.exitCode(report).number();
  }

  /**
   * The digest of the row that {@code --key} names; empty without that option. Audit records name a
   * row only by a hash with their node's secret. Each node computes that hash from this digest, so
   * the key itself is not sent.
   */
  private Bytes keyDigest(IsochroneClient client) throws InputException, RefusedException {
    if (table == null || key == null) {
      return Bytes.EMPTY;
    }
    String wanted = table.contains(".") ? table : TableName.DEFAULT_NAMESPACE + "." + table;
    TableSpec found =
        client.directory().tables().values().stream()
            .filter(each -> each.name().toString().equals(wanted))
            .findAny()
            .orElseThrow(() ->
                new InputException(
                    "--table " + table + ": there is no such table, or you may not see it"));
    return KeyHasher.digest(wanted, KeyTuple.encode(KeyText.parse(found, key).orThrow()));
  }

  private void exportToFile(IsochroneClient client, Bytes digest, Path file) throws IOException {
    boolean needsLineEnd = Files.isRegularFile(file) && endsWithinLine(file);
    try (FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
      Writer writer =
          new BufferedWriter(
              java.nio.channels.Channels.newWriter(channel, StandardCharsets.US_ASCII));
      writer.write(needsLineEnd ? "\n" : "");
      export(client, digest, writer);
      if (Files.isRegularFile(file)) {
        channel.force(true);
      }
    }
  }

  private static boolean endsWithinLine(Path file) throws IOException {
    try (SeekableByteChannel in = Files.newByteChannel(file)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return in.size() > 0 && in.position(in.size() - 1).read(last) == 1 && last.get(0) != '\n';
    }
  }

  private void export(IsochroneClient client, Bytes digest, Writer writer) throws IOException {
    heads.forEach(verifier::addCursor);
    for (NodeEntry node : NodeLogs.nodes(client)) {
      try {
        export(client, node, digest, writer);
      } catch (RefusedException e) {
        logs.onRefused(node, e);
      }
    }
    writer.flush(); // A failure must come before the cursor moves.
  }

  private void export(IsochroneClient client, NodeEntry node, Bytes digest, Writer writer)
      throws IOException, RefusedException {
    String name = node.id().name();
    ChainHead known = heads.get(name);
    AuditDownload resumed =
        AuditDownload.open(client, node, known == null ? 0 : known.sequence(), digest);
    // If the node has begun another chain, or has fewer records than the cursor names, its whole
    // log is exported.
    boolean startsOver =
        known != null
            && !(known.chain().equals(resumed.chain())
                && known.sequence() <= resumed.lastSequence());
    AuditDownload download = startsOver ? AuditDownload.open(client, node, 0, digest) : resumed;
    long from = known == null || startsOver ? 0 : known.sequence();
    if (!digest.isEmpty()) {
      err().println("the key's hash on " + name + " is " + download.keyHash());
    }
    logs.read(
        node,
        download,
        from,
        (line, record) -> {
          boolean isNew = record.isEmpty() || record.get().sequence() > from;
          if (isNew && (digest.isEmpty() || line.contains('"' + download.keyHash() + '"'))) {
            // A damaged line must not send control characters to a terminal.
            writer.write(
                (record.isPresent() ? record.get().line() : line.replaceAll("[^ -~]", "?")) + "\n");
          }
          record.filter(each -> isNew).ifPresent(each -> heads.put(name, each.head()));
        });
    heads.put(name, NodeLogs.head(download));
  }
}
