package dev.isochrone.zone.security.grpc;

import static dev.isochrone.model.access.Action.ADMIN;
import static dev.isochrone.server.access.Demand.toChange;
import static dev.isochrone.server.access.Demand.toInspect;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.isochrone.api.v1.AccessGrpc;
import dev.isochrone.api.v1.AuditGrpc;
import dev.isochrone.api.v1.BackupsGrpc;
import dev.isochrone.api.v1.SubjectsGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessChange;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Action;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.CloseOnFailure;
import dev.isochrone.server.Services;
import dev.isochrone.server.access.AccessControl;
import dev.isochrone.server.access.Demand;
import dev.isochrone.server.audit.AuditLog;
import dev.isochrone.server.audit.AuditService;
import dev.isochrone.server.directory.FetchedDirectory;
import dev.isochrone.server.encryption.KeyServiceConfig;
import dev.isochrone.server.encryption.RegionKeys;
import dev.isochrone.server.encryption.WrappingKeyUri;
import dev.isochrone.server.encryption.WrappingKeys;
import dev.isochrone.server.subject.SubjectKeyring;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.backup.CatalogWire;
import dev.isochrone.zone.config.ZoneNodeConfig;
import dev.isochrone.zone.feature.NodeFeature;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.grpc.ControllerLink;
import dev.isochrone.zone.grpc.Permission;
import dev.isochrone.zone.grpc.Permissions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** A node's audit log, access control and subject keys, which calls use until the ports close. */
public record SecurityFeature(
    NodeParts node,
    AuditLog audit,
    AccessControl access,
    SubjectKeyring subjects,
    SubjectsService subjectCalls)
    implements NodeFeature {
  /** Opens all three. The keyring begins to load keys at once. */
  public static SecurityFeature open(NodeParts node) throws IOException {
    ZoneNodeConfig config = node.config();
    try (CloseOnFailure cleanup = new CloseOnFailure()) {
      AuditLog audit =
          AuditLog.open(
              node.data().root(),
              new AuditLog.Owner(config.node().name(), config.region().name()),
              config.security().audit(),
              node.physicalClock(),
              node.ticker(),
              node.random());
      cleanup.add(audit);
      AccessControl access =
          AccessControl.open(
              new AccessControl.Context(
                  node.cluster(),
                  () -> policy(node.controllers()),
                  node::formatLevel,
                  audit,
                  node.physicalClock(),
                  node.ticker()),
              config.security().oidc(),
              node.data().root());
      cleanup.add(access);
      SubjectKeyring subjects = openKeyring(node);
      cleanup.release();
      return new SecurityFeature(
          node,
          audit,
          access,
          subjects,
          new SubjectsService(
              node.directory(),
              node.controllers(),
              subjects,
              () -> regionKey(node),
              node.random()));
    }
  }

  /**
   * The present access policy. Each put calls this and {@link #subjects(ControllerLink)}, so
   * neither allocates.
   */
  private static AccessPolicy policy(ControllerLink controllers) {
    Optional<FetchedDirectory> copy = controllers.newestCopy();
    return copy.isPresent() ? copy.get().access() : AccessPolicy.NONE;
  }

  private static Subjects subjects(ControllerLink controllers) {
    Optional<FetchedDirectory> copy = controllers.newestCopy();
    return copy.isPresent() ? copy.get().subjects() : Subjects.NONE;
  }

  private static SubjectKeyring openKeyring(NodeParts node) {
    KeyServiceConfig services = node.config().security().encryption().services();
    SubjectKeyring keyring =
        new SubjectKeyring(
            () -> subjects(node.controllers()),
            subject -> mayHold(node.directory().get(), node.region().region(), subject),
            uri -> WrappingKeys.open(uri, services));
    node.controllers().onChange(keyring::refresh);
    keyring.refresh();
    return keyring;
  }

  /**
   * Whether the region may store rows of the subject, and so may load its key. A subject names a
   * table by its first id, which stays when a load or restore gives the table a new id.
   */
  private static boolean mayHold(Directory directory, Region region, Subject subject) {
    Set<Integer> ids =
        subject.scopes().stream().map(SubjectScope::table).collect(Collectors.toSet());
    return directory.tables().values().stream()
        .anyMatch(table -> ids.contains(table.firstId()) && directory.mayHold(table, region));
  }

  @Override
  public void declare(Permissions permissions) {
    permissions.put(AccessGrpc.getLoginMethod(), new Permission.Open());
    permissions.needs(AccessGrpc.getWhoAmIMethod(), Demand.KNOWN_CALLER);
    permissions.put(AccessGrpc.getChangePasswordMethod(), new Permission.KnownCaller());
    permissions.needs(AccessGrpc.getShowPolicyMethod(), toInspect(ADMIN));
    permissions.needs(AccessGrpc.getListLossesMethod(), toInspect(ADMIN));
    permissions.needs(AccessGrpc.getCreateUserMethod(), q -> toChange(ADMIN, q.getUser()));
    permissions.needs(AccessGrpc.getSetPasswordMethod(), q -> toChange(ADMIN, q.getUser()));
    permissions.needs(AccessGrpc.getDropUserMethod(), q -> toChange(ADMIN, q.getName()));
    permissions.needs(AccessGrpc.getCreateRoleMethod(), q -> toChange(ADMIN, q.getName()));
    permissions.needs(AccessGrpc.getDropRoleMethod(), q -> toChange(ADMIN, q.getName()));
    permissions.needs(AccessGrpc.getGrantMethod(), q -> toChange(ADMIN, q.getGrant()));
    permissions.needs(AccessGrpc.getRevokeMethod(), q -> toChange(ADMIN, q.getGrant()));
    permissions.needs(
        AccessGrpc.getSetEnabledMethod(), q -> toChange(ADMIN, q.getEnabled() ? "on" : "off"));
    permissions.needs(BackupsGrpc.getReadCatalogMethod(), toInspect(ADMIN));
    permissions.needs(
        BackupsGrpc.getRestoreUserMethod(),
        q ->
            toChange(
                ADMIN,
                AccessService.restoredUser(q).fold(AccessChange.CreateUser::name, refusal -> "")));
    permissions.needs(AuditGrpc.getReadAuditMethod(), toInspect(Action.AUDIT));
    permissions.needs(SubjectsGrpc.getListSubjectsMethod(), toInspect(ADMIN));
    permissions.needs(SubjectsGrpc.getCreateSubjectMethod(), q -> toChange(ADMIN, q.getName()));
    permissions.needs(
        SubjectsGrpc.getEraseSubjectMethod(),
        q -> toChange(ADMIN, q.getName(), Permissions.flag(q.getKeyOnly(), "key-only")));
  }

  @Override
  public void serve(Services clients, Services servers) {
    clients.add(new AuditService(audit));

    clients.add(subjectCalls);
    clients.add(
        BackupsGrpc.getReadCatalogMethod(),
        request -> completedFuture(catalog(request.getVersionMin())),
        CatalogWire::toProto);
  }

  /**
   * The cluster's definitions for a backup, with the changes of tables after {@code versionMin},
   * the version of the directory that the caller knows. The call is refused if this node's
   * directory is older than that. A node without a directory from controllers answers with its own
   * directory, as version 0.
   */
  private Outcome<Catalog> catalog(long versionMin) {
    HlcTimestamp now = node.clock().now();
    Catalog catalog =
        node.controllers()
            .newestCopy()
            .map(copy ->
                new Catalog(
                    copy.directory(),
                    copy.access(),
                    copy.subjects(),
                    now,
                    copy.globalVersion(),
                    copy.history().after(versionMin)))
            .orElseGet(() ->
                new Catalog(node.directory().get(), AccessPolicy.NONE, Subjects.NONE, now, 0));
    return catalog.version() >= versionMin
        ? Outcome.done(catalog)
        : Outcome.refused(
            Refusal.later(
                RefusalCode.NOT_READY,
                "this node's directory is older than the caller's",
                Duration.ZERO));
  }

  private static Optional<WrappingKeyUri> regionKey(NodeParts node) {
    return node.controllers()
        .newestCopy()
        .flatMap(FetchedDirectory::keys)
        .map(RegionKeys::wrappingKey);
  }

  @Override
  public void close() {
    access.close();
    subjects.close();
    audit.close();
  }

  @Override
  public void kill() {
    access.close();
    subjects.close();
    audit.kill();
  }
}
