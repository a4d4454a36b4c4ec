package dev.isochrone.region.access.grpc;

import com.google.protobuf.ByteString;
import dev.isochrone.api.internal.v1.AccessDirectoryGrpc;
import dev.isochrone.api.internal.v1.ChangeAccessRequest;
import dev.isochrone.api.internal.v1.ChangeSubjectRequest;
import dev.isochrone.api.internal.v1.KeyDirectoryGrpc;
import dev.isochrone.api.internal.v1.SubjectDirectoryGrpc;
import dev.isochrone.api.v1.KeyChangeAnswer;
import dev.isochrone.api.v1.PolicyChanged;
import dev.isochrone.api.v1.SubjectChanged;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.region.access.ChangeAccess;
import dev.isochrone.region.access.SetKeys;
import dev.isochrone.region.access.SubjectCommand;
import dev.isochrone.region.core.ControlPlane;
import dev.isochrone.region.core.grpc.ClusterIds;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.nodes.RegionNodes;
import dev.isochrone.server.Services;
import dev.isochrone.server.directory.FetchedDirectoryWire;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The services {@code AccessDirectory}, {@code SubjectDirectory} and {@code KeyDirectory} of {@code
 * isochrone.internal.v1}. Controllers never see an unwrapped key.
 */
public record AccessServices(ControlPlane controlPlane, RegionNodes nodes) {
  private static final Logger LOG = LoggerFactory.getLogger(AccessServices.class);

  /** Adds the methods to the port for servers. */
  public void serve(Services services) {
    services.add(
        AccessDirectoryGrpc.getChangeAccessMethod(),
        this::changeAccess,
        state -> PolicyChanged.newBuilder().setPolicyVersion(state.access().version()).build());
    services.add(
        SubjectDirectoryGrpc.getChangeSubjectMethod(),
        this::changeSubject,
        state -> SubjectChanged.getDefaultInstance());
    services.add(
        KeyDirectoryGrpc.getSetKeysMethod(),
        request ->
            nodes.change(
                ClusterIds.read(request.getClusterId()),
                new SetKeys(FetchedDirectoryWire.keys(request.getKeys()))),
        state ->
            KeyChangeAnswer.newBuilder().setVersion(state.keys().orElseThrow().version()).build());
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> changeAccess(ChangeAccessRequest request)
      throws RefusedException {
    ClusterId own = requireFeature(FormatFeature.ACCESS_CONTROL, "have no access control");
    AccessChange change = decode("change", request.getChange(), AccessCodec::decodeChange);
    if (hasPrefix(change) && !FormatFeature.DATABASES.isOn(controlPlane.global().formatLevel())) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "a grant on a prefix of namespaces needs 'isochrone upgrade finalize'")
          .asException();
    }
    Optional<ClusterId> named = ClusterIds.readOptional(request.getClusterId());
    if (named.isEmpty()) {
      LOG.warn(
          "the holder of a server certificate changes the access policy, outside the audit log: {}",
          change);
    }
    return controlPlane.change(named.orElse(own), new ChangeAccess(change));
  }

  private static boolean hasPrefix(AccessChange change) {
    return (change instanceof AccessChange.AddGrant add
            && add.grant().conditions().tables().hasPrefix())
        || (change instanceof AccessChange.RemoveGrant remove
            && remove.grant().conditions().tables().hasPrefix());
  }

  private CompletableFuture<Outcome<GlobalDirectoryState>> changeSubject(
      ChangeSubjectRequest request) throws RefusedException {
    FieldPath.of("cluster_id").require(!request.getClusterId().isEmpty(), "is required");
    ClusterId cluster = ClusterIds.read(request.getClusterId());
    var _ = requireFeature(FormatFeature.SUBJECTS, "know no subjects");
    if (request.hasCreate()) {
      Subject subject = decode("create", request.getCreate(), SubjectCodec::decode);
      return controlPlane.change(cluster, new SubjectCommand.CreateSubject(subject));
    }
    FieldPath.of("name")
        .require(Subject.isName(request.getErase()), "is not the name of a subject");
    return controlPlane.change(cluster, new SubjectCommand.EraseSubject(request.getErase()));
  }

  /**
   * Refuses a request for a feature that the cluster's format level does not allow, and otherwise
   * returns the cluster's id. The check precedes the proposal, because a controller of the first
   * release stops at a log entry that it can't read.
   *
   * @param lack completes "servers of 0.1.0 ..." in the message
   */
  private ClusterId requireFeature(FormatFeature feature, String lack) throws RefusedException {
    GlobalDirectoryState global = controlPlane.global();
    if (global.cluster().isEmpty()) {
      throw Refusal.later(
              RefusalCode.NOT_READY, "this controller has not joined a cluster yet", Duration.ZERO)
          .asException();
    } else if (!feature.isOn(global.formatLevel())) {
      throw Refusal.of(
              RefusalCode.NOT_SUPPORTED,
              "servers of 0.1.0 %s; upgrade all of them, then run 'isochrone upgrade finalize'"
                  .formatted(lack))
          .asException();
    }
    return global.cluster().get().id();
  }

  private static <T> T decode(String field, ByteString bytes, FieldPath.Decoder<T> decoder)
      throws RefusedException {
    try {
      return decoder.decode(ProtoBytes.fromProto(bytes));
    } catch (FormatException e) {
      throw FieldPath.of(field)
          .refused(RefusalCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
    }
  }
}
