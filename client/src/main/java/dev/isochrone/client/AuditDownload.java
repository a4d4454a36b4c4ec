package dev.isochrone.client;

import dev.isochrone.api.v1.AuditGrpc;
import dev.isochrone.api.v1.ReadAuditAnswer;
import dev.isochrone.api.v1.ReadAuditRequest;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.ProtoBytes;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the audit log of one node page by page, up to the record that was its last one at the
 * start. Each call blocks for at most the client's timeout. Not thread-safe.
 */
public final class AuditDownload {
  private final IsochroneClient client;
  private final NodeEntry node;
  private final ReadAuditAnswer first;
  private @Nullable ReadAuditAnswer current;

  private AuditDownload(IsochroneClient client, NodeEntry node, ReadAuditRequest request)
      throws RefusedException {
    this.client = client;
    this.node = node;
    this.first = ask(client, node, request);
  }

  /**
   * Fetches the first page.
   *
   * @param fromSequence the first record to read; 0 for all
   * @param keyDigest the digest of a row key for {@link #keyHash}, or empty
   */
  public static AuditDownload open(
      IsochroneClient client, NodeEntry node, long fromSequence, Bytes keyDigest)
      throws RefusedException {
    return new AuditDownload(
        client,
        node,
        ReadAuditRequest.newBuilder()
            .setFromSequence(fromSequence)
            .setKeyDigest(ProtoBytes.toProto(keyDigest))
            .build());
  }

  /** The id of the node's audit log, whose records form a chain of hashes. */
  public String chain() {
    return first.getChain();
  }

  public long lastSequence() {
    return first.getLastSequence();
  }

  public String lastHash() {
    return first.getLastHash();
  }

  /** The hash by which this node's records name the row key that was given to {@code open}. */
  public String keyHash() {
    return first.getKeyHash();
  }

  /** The next bytes of the log, which can end within a line; empty after the last ones. */
  public Optional<Bytes> next() throws RefusedException {
    if (current == null) {
      current = first;
    } else if (current.hasNext()) {
      current =
          ask(client, node, ReadAuditRequest.newBuilder().setPosition(current.getNext()).build());
    } else {
      return Optional.empty();
    }
    return Optional.of(ProtoBytes.fromProto(current.getContent()));
  }

  private static ReadAuditAnswer ask(
      IsochroneClient client, NodeEntry node, ReadAuditRequest request) throws RefusedException {
    Function<ReadAuditAnswer, Outcome<ReadAuditAnswer>> check =
        answer ->
            answer.getNode().equals(node.id().name())
                ? Outcome.done(answer)
                : Outcome.refused(
                    Refusal.of(
                        RefusalCode.WRONG_CLUSTER,
                        "another node answers at the address of " + node.id()));
    return client.ask(
        IsochroneClient.address(node), AuditGrpc.getReadAuditMethod(), request, check);
  }
}
