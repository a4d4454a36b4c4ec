package dev.isochrone.local.deployment;

import static dev.isochrone.server.config.YamlFile.required;

import dev.isochrone.local.LocalCertificates;
import dev.isochrone.model.NodeId;
import dev.isochrone.region.config.ControllerFile;
import dev.isochrone.server.config.ByteSize;
import dev.isochrone.server.config.LogPart;
import dev.isochrone.server.config.TlsPart;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import dev.isochrone.zone.config.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates the configuration files of the servers of a local deployment.
 *
 * @param file the deployment
 * @param certificates empty if the deployment does not use TLS
 * @param engine storage engine section of the nodes' files
 * @param hasSmallBuffers whether nodes use less memory than by default
 */
record ServerFiles(
    LocalDeploymentFile file,
    Optional<LocalCertificates> certificates,
    NodeFile.Engine engine,
    boolean hasSmallBuffers) {
  /** Smaller buffers than the defaults, because many servers share a machine. */
  private static final NodeFile.Store STORE =
      new NodeFile.Store(
          ByteSize.parse("16MiB"),
          ByteSize.parse("48MiB"),
          null,
          ByteSize.parse("16MiB"),
          null,
          null);

  /** Drills find the steps of protocols in lines of this level. */
  private static final LogPart LOG = new LogPart("text", "info");

  /** Returns the file of a server. */
  Object of(LocalDeployment.Server server) {
    LocalDeploymentFile.RegionPart region = file.part(server.region());
    return server.isNode() ? node(server, region) : controller(server, region);
  }

  private ControllerFile controller(
      LocalDeployment.Server server, LocalDeploymentFile.RegionPart region) {
    LocalDeploymentFile.ControllerPart at =
        required(region.controllers().get(server.name()), server.name());
    return new ControllerFile(
        server.name(),
        LocalDeployment.DATA,
        "../" + LocalDeployment.FOUNDING,
        file.hasNames() ? new ControllerFile.Listen(at.internal(), at.raft()) : null,
        /* replaceAfter= */ null,
        /* balance= */ null,
        /* scale= */ null,
        /* engine= */ null, // LocalDeployment sets its variable, also for files of older releases.
        at.http() == null ? null : new ControllerFile.Http(at.http()),
        LOG,
        part(server.name()).orElse(null));
  }

  private NodeFile node(LocalDeployment.Server server, LocalDeploymentFile.RegionPart region) {
    LocalDeploymentFile.NodePart at = required(region.nodes().get(server.name()), server.name());
    List<Address> controllers = new ArrayList<>();
    region
        .controllers()
        .forEach(
            (id, controllerPart) -> controllers.add(file.addressOf(id, controllerPart.internal())));
    NodeFile.Join join = new NodeFile.Join(controllers, at.zone(), /* weight= */ null);
    Ports bound = new Ports(at.client(), at.internal(), at.raft());
    // Clients don't use the hosts file, so they need an address.
    Ports ports =
        new Ports(
            at.client(),
            file.addressOf(server.name(), at.internal()),
            file.addressOf(server.name(), at.raft()));
    return NodeFile.joining(
            new NodeId(server.name()),
            server.region(),
            LocalDeployment.DATA,
            join,
            engine,
            new NodeFile.Http(at.http()))
        .withPorts(bound, ports, hasSmallBuffers ? STORE : null, LOG)
        .with(part(server.name()));
  }

  private Optional<TlsPart> part(String server) {
    return certificates.map(localCertificates -> localCertificates.part(server));
  }
}
