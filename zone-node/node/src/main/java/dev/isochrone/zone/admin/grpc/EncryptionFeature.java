package dev.isochrone.zone.admin.grpc;

import static dev.isochrone.model.access.Action.ADMIN;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;

import dev.isochrone.api.internal.v1.DescribeKeysRequest;
import dev.isochrone.api.internal.v1.KeyHoldersGrpc;
import dev.isochrone.api.v1.AddKeyRequest;
import dev.isochrone.api.v1.EncryptionGrpc;
import dev.isochrone.api.v1.KeyChangeAnswer;
import dev.isochrone.api.v1.KeysAnswer;
import dev.isochrone.api.v1.NodeKeyState;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.zone.encryption.KeyChanges;
import dev.isochrone.zone.encryption.KeyState;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.Permissions;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves {@code isochrone.v1.Encryption}, which shows and changes the encryption keys of this
 * node's region, and answers other nodes that ask which keys this node has.
 *
 * <p>The <b>primary</b> key is the one that encrypts new data. A rotation adds a key, and then
 * activates it as the primary. The keys are stored <b>wrapped</b>, that is, encrypted by the
 * operator's wrapping key.
 */
public final class EncryptionFeature implements NodeFeature {
  private final NodeParts node;
  private final KeyChanges changes;

  public EncryptionFeature(
      NodeParts node, Supplier<RegionEntry> region, Supplier<Subjects> subjects) {
    this.node = node;
    this.changes =
        new KeyChanges(
            node.keys(),
            new GrpcKeyServers(node.cluster(), region, node.channels(), node.controllers()),
            subjects);
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.needs(EncryptionGrpc.getGetKeysMethod(), toInspect(ADMIN));
    permissions.needs(EncryptionGrpc.getAddKeyMethod(), q -> toChange(ADMIN, "key", q.getKey()));
    permissions.needs(
        EncryptionGrpc.getActivateKeyMethod(), q -> toChange(ADMIN, "key", q.getKey()));
    permissions.needs(EncryptionGrpc.getRewrapKeysMethod(), toChange(ADMIN));
    permissions.needs(EncryptionGrpc.getRetireKeysMethod(), toChange(ADMIN));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(
        EncryptionGrpc.getGetKeysMethod(),
        request -> changes.servers().survey(Optional.empty()).thenApply(Outcome::done),
        this::toProto);
    clients.add(EncryptionGrpc.getAddKeyMethod(), this::add, EncryptionFeature::changed);
    clients.add(
        EncryptionGrpc.getActivateKeyMethod(),
        request -> changes.activate(request.getKey(), Set.copyOf(request.getWithoutList())),
        EncryptionFeature::changed);
    clients.add(
        EncryptionGrpc.getRewrapKeysMethod(),
        request ->
            changes.rewrap(parse(request.getWrappingKey()), Set.copyOf(request.getWithoutList())),
        EncryptionFeature::changed);
    clients.add(
        EncryptionGrpc.getRetireKeysMethod(),
        request -> changes.retire(),
        EncryptionFeature::changed);
    servers.add(
        KeyHoldersGrpc.getDescribeKeysMethod(),
        this::describe,
        state -> toProto(node.self().id(), state));
  }

  private CompletableFuture<Outcome<Long>> add(AddKeyRequest request) throws RefusedException {
    String uri = request.getWrappingKey();
    return changes.add(
        request.getKey(),
        uri.isEmpty() ? Optional.empty() : Optional.of(parse(uri)),
        Set.copyOf(request.getWithoutList()));
  }

  private static KeyChangeAnswer changed(long version) {
    return KeyChangeAnswer.newBuilder().setVersion(version).build();
  }

  private KeysAnswer toProto(SortedMap<NodeId, Outcome<KeyState>> nodes) {
    KeysAnswer.Builder answer = KeysAnswer.newBuilder();
    changes
        .own()
        .newest()
        .ifPresent(keys ->
            answer
                .setVersion(keys.version())
                .setWrappingKey(keys.wrappingKey().toString())
                .addAllKey(keys.wrapped().keySet())
                .setPrimary(keys.primary()));
    nodes.forEach((node, state) -> answer.addNode(toProto(node, state)));
    return answer.build();
  }

  private static NodeKeyState toProto(NodeId node, Outcome<KeyState> answer) {
    return answer.fold(
        state -> toProto(node, state),
        refusal ->
            NodeKeyState.newBuilder().setNode(node.name()).setProblem(refusal.message()).build());
  }

  private static NodeKeyState toProto(NodeId node, KeyState state) {
    return NodeKeyState.newBuilder()
        .setNode(node.name())
        .setAnswers(true)
        .setVersion(state.version())
        .setPrimary(state.primary())
        .setOldest(state.oldest())
        .setRowKeysEncrypted(!state.hasPlainRowKeys())
        .setProblem(state.problem())
        .build();
  }

  private static WrappingKeyUri parse(String uri) throws RefusedException {
    return FieldPath.of("wrapping_key").construct(() -> WrappingKeyUri.parse(uri));
  }

  /**
   * Tells another node which keys this node has. Before a change of keys, the request has the new
   * keys as a trial, and the answer says whether this node can unwrap them.
   */
  private CompletableFuture<Outcome<KeyState>> describe(DescribeKeysRequest request)
      throws RefusedException {
    if (!request.getClusterId().equals(node.cluster().hex())
        || !request.getNode().equals(node.self().id().name())) {
      throw Refusal.of(RefusalCode.WRONG_CLUSTER, "another node has its address").asException();
    }
    return request.getTrial().isEmpty()
        ? CompletableFuture.completedFuture(Outcome.done(node.keys().state()))
        : node.keys()
            .tryOut(FetchedDirectoryWire.keys(request.getTrial()))
            .thenApply(Outcome::done);
  }
}
