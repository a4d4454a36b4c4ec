package dev.isochrone.cli.audit;

import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.AuditDownload;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.audit.AuditRecord;
import dev.isochrone.server.audit.AuditVerifier;
import dev.isochrone.server.audit.ChainHead;
import dev.isochrone.server.audit.LineSplitter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Downloads the audit logs of running nodes, and remembers which nodes did not answer. Each line
 * passes through a verifier, which checks the chain of hashes that links a node's records.
 */
final class NodeLogs {
  /** Takes each line of a node's log. */
  interface LineConsumer {
    /** The record is absent if the line is damaged. */
    void accept(String line, Optional<AuditRecord> record) throws IOException;
  }

  private final AuditVerifier verifier;
  private final SortedMap<String, Refusal> unreached = new TreeMap<>();

  NodeLogs(AuditVerifier verifier) {
    this.verifier = verifier;
  }

  static List<NodeEntry> nodes(IsochroneClient client) {
    return client.directory().regions().values().stream()
        .flatMap(region -> region.nodes().values().stream())
        .toList();
  }

  static ChainHead head(AuditDownload download) {
    return new ChainHead(download.chain(), download.lastSequence(), download.lastHash());
  }

  /** Reads a download that begins at the record {@code from}. */
  void read(NodeEntry node, AuditDownload download, long from, LineConsumer consumer)
      throws IOException, RefusedException {
    AuditVerifier.Source source = verifier.node(node.id().name(), head(download), from);
    LineSplitter lines = new LineSplitter();
    try {
      for (Optional<Bytes> page = download.next(); page.isPresent(); page = download.next()) {
        for (String line : lines.split(page.get().shared())) {
          consumer.accept(line, source.accept(line));
        }
      }
    } catch (RefusedException e) {
      source.abandon();
      throw e;
    }
    lines.rest().ifPresent(source::acceptUnterminated);
  }

  /** Notes that a node's log is incomplete or missing. */
  void onRefused(NodeEntry node, RefusedException refused) {
    unreached.put(node.id().name(), refused.refusal());
  }

  /**
   * Throws the refusal itself if all nodes have refused for good, as they do for missing rights.
   */
  void throwIfAllRefused(IsochroneClient client) throws RefusedException {
    List<Refusal> refusals = List.copyOf(unreached.values());
    if (!refusals.isEmpty()
        && refusals.size() == nodes(client).size()
        && refusals.stream().allMatch(refusal -> refusal.kind() == RefusalKind.NEVER)) {
      throw refusals.get(0).asException();
    }
  }

  /** One line for each node that was not read completely. */
  List<String> unreached() {
    return unreached.entrySet().stream()
        .map(node ->
            node.getKey() + ": " + node.getValue().code() + ": " + node.getValue().message())
        .toList();
  }

  ExitCode exitCode(AuditVerifier.Report report) {
    if (report.problemCount() > 0) {
      return ExitCode.NEGATIVE;
    }
    return unreached.isEmpty() ? ExitCode.DONE : ExitCode.LATER;
  }
}
