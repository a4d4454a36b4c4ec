package dev.isochrone.cli.local;

import dev.isochrone.local.LocalCertificates;
import dev.isochrone.local.deployment.LocalDeployment;
import dev.isochrone.local.deployment.LocalDeployment.Server;
import dev.isochrone.wire.file.FileReplacement;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.config.NodeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The file {@code env} of a local cluster: shell commands that export the connection settings of
 * this program and of PostgreSQL's clients.
 */
final class EnvironmentFile {
  private static final String NAME = "env";

  private EnvironmentFile() {}

  /** Writes the file and returns its path. */
  static Path write(Path dir, LocalDeployment deployment) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(export("ISOCHRONE_ENDPOINTS", endpoints(deployment)));
    List<Address> sql = deployment.file().sqlAddresses();
    lines.add(export("PGHOST", sql.get(0).host()));
    lines.add(export("PGPORT", Integer.toString(sql.get(0).port())));
    lines.add(export("PGUSER", LocalCertificates.CLIENT));
    lines.add(export("PGDATABASE", "isochrone"));
    urls(deployment).forEach((name, url) -> lines.add(export(name, url)));
    if (deployment.clientTls().isPresent()) {
      TlsConfig files = deployment.clientTls().get();
      lines.add(export("ISOCHRONE_TLS_CA", files.ca().toString()));
      lines.add(export("ISOCHRONE_TLS_CERT", files.cert().toString()));
      lines.add(export("ISOCHRONE_TLS_KEY", files.key().toString()));
      lines.add(export("PGSSLMODE", "verify-full"));
      lines.add(export("PGSSLROOTCERT", files.ca().toString()));
      lines.add(export("PGSSLCERT", files.cert().toString()));
      lines.add(export("PGSSLKEY", files.key().toString()));
    } else {
      lines.add("unset ISOCHRONE_TLS_CA ISOCHRONE_TLS_CERT ISOCHRONE_TLS_KEY");
      lines.add("unset PGSSLMODE PGSSLROOTCERT PGSSLCERT PGSSLKEY");
    }
    Path file = dir.resolve(NAME);
    FileReplacement.write(file, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    return file;
  }

  /** Returns all nodes, so that commands find the cluster while any node runs. */
  private static String endpoints(LocalDeployment deployment) {
    return deployment.file().clientAddresses().stream()
        .map(Address::toString)
        .collect(Collectors.joining(","));
  }

  /** Returns the URL of each region's first node, by names such as {@code URL_EU_WEST}. */
  private static Map<String, String> urls(LocalDeployment deployment) {
    Map<String, String> urls = new TreeMap<>();
    for (Server node : deployment.nodes()) {
      urls.putIfAbsent(
          "URL_" + node.region().name().toUpperCase(Locale.ROOT).replace('-', '_'),
          "postgresql://%s@%s/isochrone"
              .formatted(LocalCertificates.CLIENT, NodeFile.Sql.beside(node.address()).listen()));
    }
    return urls;
  }

  private static String export(String name, String value) {
    return "export " + name + "=" + quoteAlways(value);
  }

  /** Quotes a word for a shell if it needs that. */
  static String quote(String word) {
    return word.matches("[A-Za-z0-9_./:@%+,-]+") ? word : quoteAlways(word);
  }

  private static String quoteAlways(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
