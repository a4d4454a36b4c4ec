package dev.isochrone.chaos.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.isochrone.cli.Main;
import dev.isochrone.cli.command.ExitCode;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.local.InProcessCluster;
import dev.isochrone.local.InProcessCluster.NodeOverrides;
import dev.isochrone.local.setup.ClusterBuilder;
import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.certificate.Authority;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.certificate.Subject;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.grpc.GrpcRefusals;
import dev.isochrone.wire.grpc.TlsContexts;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import dev.isochrone.zone.config.SecurityConfig;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.postgresql.util.PSQLException;

/** Two regions with one node and one controller each, in this process, with TLS on every port. */
public final class SecuredCluster implements AutoCloseable {
  public static final Region EU = new Region("eu-west");
  static final Region US = new Region("us-east");
  static final Duration DEADLINE = Duration.ofSeconds(90);

  /** The client certificate that every cluster has. */
  static final String LOCAL = "local";

  private final Path dir;
  private final InProcessCluster servers;

  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

  /** What a command has printed on both streams, and its exit code. */
  record Result(int exit, String output) {}

  public SecuredCluster(Path dir, UnaryOperator<SecurityConfig> security)
      throws IOException, InterruptedException {
    this(dir, security, Set.of());
  }

  SecuredCluster(Path dir, UnaryOperator<SecurityConfig> security, Set<Region> withScram)
      throws IOException, InterruptedException {
    this.dir = dir;
    this.servers =
        ClusterBuilder.in(dir)
            .region(EU, 1)
            .region(US, 1)
            .tls()
            .overrides(
                NodeOverrides.ofSettings(node ->
                    node.with(draft -> {
                      draft.security = security.apply(node.security());
                      draft.usesScram = withScram.contains(node.region());
                    })))
            .start((id, failure) -> failures.add(failure));
  }

  InProcessCluster servers() {
    return servers;
  }

  public NodeEntry node(Region region) {
    return servers.directory().region(region).orElseThrow().nodes().values().iterator().next();
  }

  /** Creates {@code orders}, whose rows of FR are at home in eu-west and those of US in us-east. */
  public void createOrders() throws IOException {
    Path file =
        Files.writeString(
            dir.resolve("orders.yaml"),
            """
            orders:
              key: [{name: country, type: string}, {name: id, type: int64}]
              partition-key-columns: 1
              locality: regional-by-row
              partitioning: hash
              home:
                by-value: {column: country, regions: {FR: eu-west, US: us-east}}
            """);
    administer("table create --file " + file);
  }

  /** The port for servers of the first controller. */
  String controller() {
    return "127.0.0.1:" + (node(US).client().port() + 10);
  }

  Path tlsFile(String name) {
    return dir.resolve("tls").resolve(name);
  }

  TlsConfig certificate(String name) {
    return TlsConfig.ofClient(tlsFile("ca.crt"), tlsFile(name + ".crt"), tlsFile(name + ".key"));
  }

  /** Issues a client certificate. */
  public TlsConfig issue(String name, Optional<Region> region) throws IOException {
    return issue(CertificateFiles.CLIENTS, Subject.client(name, region), Instant.now());
  }

  /** Issues a certificate that is valid for a day. */
  TlsConfig issue(String authority, Subject subject, Instant from) throws IOException {
    CertificateFiles files = CertificateFiles.of(dir.resolve("tls"));
    var _ =
        files.add(
            subject.name(),
            files
                .authority(authority)
                .issue(subject, new Authority.Validity(from, Duration.ofDays(1))),
            Map.of());
    return certificate(subject.name());
  }

  /** The configuration of a client without credentials. */
  ClientConfig config(Region region) {
    return ClientConfig.forEndpoints(node(region).client().address())
        .withTimeout(Duration.ofSeconds(30))
        .withTlsAuthority(tlsFile("ca.crt"));
  }

  IsochroneClient connect(String certificate) throws RefusedException {
    return IsochroneClient.connect(config(EU).withTls(certificate(certificate)));
  }

  /** Connects with pgJDBC, once the node knows the user. */
  Sql connectSql(Region region, String user, String password) {
    return await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .ignoreException(PSQLException.class)
        .until(() -> connectSqlOnce(region, user, password), any -> true);
  }

  Sql connectSqlOnce(Region region, String user, String password) throws SQLException {
    return Sql.connect(
        servers.sqlAddress(node(region).id()),
        "sslmode=require&user=" + user + "&password=" + password);
  }

  /** Channels for calls without the client. */
  Channels channels(Optional<TlsConfig> certificate, String token) throws IOException {
    return Channels.open(
        ChannelConfig.DEFAULT,
        Ticker.system(),
        Optional.of(
            certificate.isPresent()
                ? TlsContexts.forClient(Credentials.open(certificate.get()))
                : TlsContexts.forClient(tlsFile("ca.crt"))),
        () -> token);
  }

  /** Runs a command with a client certificate. */
  Result runAs(String certificate, String command) {
    return run(
        command
            + " --tls-cert "
            + tlsFile(certificate + ".crt")
            + " --tls-key "
            + tlsFile(certificate + ".key"));
  }

  /** Runs a command without a certificate. Blanks separate its arguments. */
  Result run(String command) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, /* autoFlush= */ true);
    String line =
        command + " --endpoints " + node(EU).client().address() + " --tls-ca " + tlsFile("ca.crt");
    return new Result(Main.run(writer, writer, line.split(" ", -1)), output.toString());
  }

  /**
   * Runs commands with the certificate {@link #LOCAL}; they must succeed. A command that is refused
   * for now, as during an election, is repeated. Returns the last output.
   */
  public String administer(String... commands) {
    String output = "";
    for (String command : commands) {
      Result result =
          await(command)
              .atMost(DEADLINE.multipliedBy(2))
              .pollDelay(Duration.ZERO)
              .pollInSameThread()
              .until(
                  () -> runAs(LOCAL, command + " --timeout " + DEADLINE.toSeconds()),
                  last -> last.exit() != ExitCode.LATER.number());
      assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
      output = result.output();
    }
    return output;
  }

  /** The code with which a call is refused; empty if it succeeds. */
  static Optional<RefusalCode> refusalOf(Callable<?> call) throws Exception {
    try {
      var _ = call.call();
      return Optional.empty();
    } catch (RefusedException e) {
      return Optional.of(e.refusal().code());
    } catch (StatusRuntimeException e) {
      return Optional.of(GrpcRefusals.ofRead(e).code());
    }
  }

  @Override
  public void close() {
    servers.close();
    assertThat(failures).isEmpty();
  }
}
