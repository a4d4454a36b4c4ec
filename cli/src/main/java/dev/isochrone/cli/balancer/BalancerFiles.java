package dev.isochrone.cli.balancer;

import dev.isochrone.cli.server.HttpPages;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.placement.RegionEntry;
import dev.isochrone.wire.cluster.BalancerTargets;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.config.NodeFile;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configurations of load balancers. Both forward whole TCP connections, so that nodes see their
 * callers' certificates, and repeat only connections that never reached a node.
 */
record BalancerFiles(RegionEntry region, Address listen, boolean hasTls) {
  private static final Pattern HOST = Pattern.compile("[\\w.:\\[\\]-]+");

  /**
   * A note for the operator in the generated file. A node sees only the balancer, so the balancer
   * must find vanished clients: within 14 s by its probes, and within 13 s more if it has sent data
   * meanwhile. The second limit needs this setting of the machine. HAProxy's {@code tcp-ut} could
   * replace it, but also ends clients that pause reading.
   */
  private static final String RETRIES_NOTE =
      "# So that a vanished client of SQL always loses its locks in 30 s, run here: sysctl net.ipv4.tcp_retries2=5";

  BalancerFiles {
    Stream.concat(
            Stream.of(listen.host()),
            region.nodes().values().stream().map(node -> node.client().host()))
        .filter(host -> !HOST.matcher(host).matches())
        .findAny()
        .ifPresent(host -> {
          throw new IllegalArgumentException("'" + host + "' is not a host name or an address");
        });
  }

  /**
   * Returns the configuration for HAProxy, which asks each node over HTTP whether it shall get
   * connections.
   */
  String haproxy() {
    return """
    # The nodes of %s, for HAProxy 2.3 or newer.
    %s
    defaults
      mode tcp
      balance leastconn
      retries 3
      option redispatch 1
      option clitcpka
      clitcpka-idle 5s
      clitcpka-intvl 3s
      clitcpka-cnt 3
      option srvtcpka
      timeout connect 2s
      timeout client 1d
      timeout server 1d
      default-server check inter 1s fall 2 rise 1%s

    %s
    %s\
    """
        .formatted(
            region.region(),
            RETRIES_NOTE,
            hasTls ? " check-ssl verify none" : "",
            haproxyPort("grpc", 0, "/balancer/grpc"),
            haproxyPort("sql", NodeFile.Sql.PORT_OFFSET, "/balancer"));
  }

  /**
   * Returns the configuration for nginx. Its free edition has no health checks: it avoids only the
   * nodes that refuse connections, and those that this file marks as {@code down}.
   */
  String nginx() {
    return """
    # The nodes of %s, for the top level of nginx.conf, with the module stream.
    %s
    stream {
      proxy_connect_timeout 2s;
      proxy_timeout 1d;
      proxy_socket_keepalive on;

    %s
    %s}
    """
        .formatted(
            region.region(),
            RETRIES_NOTE,
            nginxPort("grpc", 0).indent(2),
            nginxPort("sql", NodeFile.Sql.PORT_OFFSET).indent(2));
  }

  private String haproxyPort(String name, int offset, String check) {
    return "listen isochrone_%s\n  bind %s\n  option httpchk GET %s\n"
            .formatted(name, above(listen, offset), check)
        + eachNode(node ->
            "  server %s %s weight %s port %s\n"
                .formatted(
                    node.id(),
                    above(Address.of(node.client()), offset),
                    node.weight(),
                    node.client().port() + HttpPages.PORT_OFFSET));
  }

  private String nginxPort(String name, int offset) {
    return """
    upstream isochrone_%s {
      zone isochrone_%s 256k;
      least_conn;
    %s}
    server {
      listen %s so_keepalive=5s:3s:3;
      proxy_pass isochrone_%s;
    }
    """
        .formatted(
            name,
            name,
            eachNode(node ->
                "  server %s weight=%s max_fails=1 fail_timeout=5s%s; # %s\n"
                    .formatted(
                        above(Address.of(node.client()), offset),
                        node.weight(),
                        BalancerTargets.contains(region, node.id()) ? "" : " down",
                        node.id())),
            above(listen, offset),
            name);
  }

  private String eachNode(Function<NodeEntry, String> line) {
    return region.nodes().values().stream().map(line).collect(Collectors.joining());
  }

  private static Address above(Address address, int offset) {
    return new Address(address.host(), address.port() + offset);
  }
}
