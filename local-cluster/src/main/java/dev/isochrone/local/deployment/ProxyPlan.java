package dev.isochrone.local.deployment;

import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.local.deployment.LocalDeploymentFile.Member;
import dev.isochrone.wire.grpc.Address;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The proxies between the servers of a local deployment. There is one for each ordered pair of
 * servers and each port that the first one connects to. Servers use the same ports as without
 * proxies, but their hosts files lead each name to the proxies for this pair. Pure.
 *
 * @param connections proxied connections by name
 * @param hostsFiles hosts files by server
 */
public record ProxyPlan(
    SortedMap<String, ProxiedConnection> connections, SortedMap<String, HostsFile> hostsFiles) {
  private static final int SERVERS_MAX = 250;

  public ProxyPlan {
    connections = Collections.unmodifiableSortedMap(new TreeMap<>(connections));
    hostsFiles = Collections.unmodifiableSortedMap(new TreeMap<>(hostsFiles));
  }

  /**
   * The proxy for connections from one server to a port of another.
   *
   * @param from the server that opens the connections
   * @param to the server that accepts them
   */
  public record ProxiedConnection(
      String name, String from, String to, Address listen, Address upstream) {}

  /**
   * Creates the plan.
   *
   * @param network second byte of all proxy addresses; must differ from that of the servers
   * @throws IllegalArgumentException servers don't address each other by name, or there are too
   *     many
   */
  public static ProxyPlan of(LocalDeploymentFile deploymentFile, int network) {
    if (!deploymentFile.hasNames()) {
      throw new IllegalArgumentException(
          "the servers of this cluster address each other by IP address, so there can't be"
              + " proxies between them; create the cluster again");
    }
    // Servers that joined later come last, so that the others keep their proxies.
    List<Member> members =
        deploymentFile.members().stream().sorted(Comparator.comparingInt(Member::order)).toList();
    if (members.size() > SERVERS_MAX) {
      throw new IllegalArgumentException("more than " + SERVERS_MAX + " servers");
    }
    SortedMap<String, ProxiedConnection> lines = new TreeMap<>();
    SortedMap<String, HostsFile> views = new TreeMap<>();
    for (int i = 0; i < members.size(); i++) {
      Server from = members.get(i).server();
      HostsFile hosts = deploymentFile.directHosts();
      for (int j = 0; j < members.size(); j++) {
        Server to = members.get(j).server();
        if (i != j) {
          String host = "127." + network + "." + (i + 1) + "." + (j + 1);
          hosts = hosts.with(deploymentFile.nameOf(to.name()), host);
          ports(from, members.get(j))
              .forEach((port, at) -> {
                String name = from.name() + ">" + to.name() + ":" + port;
                Address listen = new Address(host, at.port());
                lines.put(name, new ProxiedConnection(name, from.name(), to.name(), listen, at));
              });
        }
      }
      views.put(from.name(), hosts);
    }
    return new ProxyPlan(lines, views);
  }

  /** Returns the proxied connections from one server to another. */
  public List<ProxiedConnection> between(String from, String to) {
    return connections.values().stream()
        .filter(line -> line.from().equals(from) && line.to().equals(to))
        .toList();
  }

  /**
   * Returns the ports that a server connects to. Raft groups of partitions are within a region; the
   * Raft group of the cluster directory includes all controllers.
   */
  private static SortedMap<String, Address> ports(Server from, Member to) {
    SortedMap<String, Address> ports = new TreeMap<>();
    ports.put("internal", to.internal());
    if (from.kind() == to.server().kind()
        && (!from.isNode() || from.region().equals(to.server().region()))) {
      ports.put("raft", to.raft());
    }
    return ports;
  }
}
