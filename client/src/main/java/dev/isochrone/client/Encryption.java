package dev.isochrone.client;

import dev.isochrone.api.v1.ActivateKeyRequest;
import dev.isochrone.api.v1.AddKeyRequest;
import dev.isochrone.api.v1.EncryptionGrpc;
import dev.isochrone.api.v1.GetKeysRequest;
import dev.isochrone.api.v1.KeyChangeAnswer;
import dev.isochrone.api.v1.KeysAnswer;
import dev.isochrone.api.v1.NodeKeyState;
import dev.isochrone.api.v1.RetireKeysRequest;
import dev.isochrone.api.v1.RewrapKeysRequest;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusalKind;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.wire.grpc.Address;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * Manages the keys that encrypt the disks of each region, for operators. A region's keys are
 * numbered from 1. One of them, the <b>primary key</b>, encrypts all new data; it has nothing to do
 * with the primary key of a table. The keys are themselves encrypted with a <b>wrapping key</b>,
 * which is kept outside the cluster.
 *
 * <p>Changes return once all nodes of the region have them. After a failure, repeat the call.
 * Thread-safe.
 *
 * <p>{@code without} names nodes that need not answer; they get the keys when they return.
 */
public final class Encryption {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final IsochroneClient client;

  Encryption(IsochroneClient client) {
    this.client = client;
  }

  /** Returns the region's keys, and which of them each node has and needs. */
  public EncryptionStatus status(Region region) throws RefusedException {
    return ask(region).status();
  }

  /**
   * Lets the region encrypt all that it writes from now on. Idempotent.
   *
   * @param wrappingKey {@code file:/PATH}, {@code vault:MOUNT/KEY} or {@code aws-kms://ARN}
   */
  public EncryptionStatus enable(Region region, String wrappingKey, Set<String> without)
      throws RefusedException, InterruptedException {
    return introduce(ask(region), 1, wrappingKey, without);
  }

  /** Gives the region a new primary key, or ends a rotation that was interrupted. */
  public EncryptionStatus rotate(Region region, Set<String> without)
      throws RefusedException, InterruptedException {
    Answer now = ask(region);
    if (now.status().keys().isEmpty()) {
      throw Refusal.of(
              RefusalCode.INVALID_REQUEST,
              "region " + region + " has no keys; see 'isochrone encryption enable'")
          .asException();
    }
    return introduce(now, now.status().primary() + 1, /* wrappingKey= */ "", without);
  }

  /** Adds a key, and makes it the primary key once the nodes have it. */
  private EncryptionStatus introduce(Answer now, int key, String wrappingKey, Set<String> without)
      throws RefusedException, InterruptedException {
    Answer added =
        change(
            now,
            EncryptionGrpc.getAddKeyMethod(),
            AddKeyRequest.newBuilder()
                .setKey(key)
                .setWrappingKey(wrappingKey)
                .addAllWithout(without)
                .build(),
            without);
    return change(
            added,
            EncryptionGrpc.getActivateKeyMethod(),
            ActivateKeyRequest.newBuilder().setKey(key).addAllWithout(without).build(),
            without)
        .status();
  }

  /** Wraps the region's keys with another wrapping key. No data is rewritten. */
  public EncryptionStatus rewrap(Region region, String wrappingKey, Set<String> without)
      throws RefusedException, InterruptedException {
    return change(
            ask(region),
            EncryptionGrpc.getRewrapKeysMethod(),
            RewrapKeysRequest.newBuilder()
                .setWrappingKey(wrappingKey)
                .addAllWithout(without)
                .build(),
            without)
        .status();
  }

  /** Removes the old keys that no disk of the region needs. All nodes must answer. */
  public EncryptionStatus retire(Region region) throws RefusedException, InterruptedException {
    return change(
            ask(region),
            EncryptionGrpc.getRetireKeysMethod(),
            RetireKeysRequest.getDefaultInstance(),
            Set.of())
        .status();
  }

  /** A status, and the node that gave it. */
  private record Answer(Address node, EncryptionStatus status) {}

  /**
   * Sends a change to the node of an earlier answer, and waits until all nodes have the new keys.
   */
  private <Q> Answer change(
      Answer before, MethodDescriptor<Q, KeyChangeAnswer> method, Q request, Set<String> without)
      throws RefusedException, InterruptedException {
    long version = client.ask(List.of(before.node()), method, request, Outcome::done).getVersion();
    TimeLimit deadline = client.newDeadline();
    while (true) {
      EncryptionStatus status = status(before.status().region(), before.node());
      List<String> behind =
          status.nodes().stream()
              .filter(node -> node.version() < version && !without.contains(node.id().name()))
              .map(node -> (node.id() + " " + node.problem()).strip())
              .toList();
      // The asked node must itself know the new version, and not only list no node as behind.
      if (behind.isEmpty() && status.version() >= version) {
        return new Answer(before.node(), status);
      } else if (deadline.isExpired()) {
        throw Refusal.later(
                RefusalCode.NOT_READY,
                "the keys were changed, but not all nodes have them yet: " + behind,
                POLL_INTERVAL)
            .asException();
      }
      IsochroneClient.pause(POLL_INTERVAL.toMillis());
    }
  }

  /**
   * Asks one node after another for the region's keys. Each node gets the whole timeout, because it
   * waits for the other nodes before it answers.
   */
  private Answer ask(Region region) throws RefusedException {
    Iterator<NodeEntry> nodes = client.findRegion(region).nodes().values().iterator();
    while (true) {
      Address node = Address.of(nodes.next().client());
      try {
        return new Answer(node, status(region, node));
      } catch (RefusedException e) {
        // Another node is tried unless the refusal is permanent. NOT_SUPPORTED is permanent, but
        // counts as an answer of this node alone.
        boolean mayDiffer =
            e.refusal().kind() != RefusalKind.NEVER
                || e.refusal().code() == RefusalCode.NOT_SUPPORTED;
        if (!mayDiffer || !nodes.hasNext()) {
          throw e;
        }
      }
    }
  }

  private EncryptionStatus status(Region region, Address node) throws RefusedException {
    KeysAnswer keys =
        client.ask(
            List.of(node),
            EncryptionGrpc.getGetKeysMethod(),
            GetKeysRequest.getDefaultInstance(),
            Outcome::done);
    return new EncryptionStatus(
        region,
        keys.getVersion(),
        keys.getWrappingKey(),
        keys.getKeyList(),
        keys.getPrimary(),
        keys.getNodeList().stream().map(Encryption::toNode).toList());
  }

  private static EncryptionStatus.Node toNode(NodeKeyState node) {
    return new EncryptionStatus.Node(
        new NodeId(node.getNode()),
        node.getAnswers(),
        node.getVersion(),
        node.getPrimary(),
        node.getOldest(),
        node.getProblem(),
        !node.getRowKeysEncrypted());
  }
}
