package dev.isochrone.local.deployment;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.hlc.Ticker;
import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.local.LocalCertificates;
import dev.isochrone.local.NodeCommandLine;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.region.grpc.ClusterInitializer;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.grpc.ChannelConfig;
import dev.isochrone.wire.grpc.Channels;
import dev.isochrone.wire.tls.Credentials;
import dev.isochrone.wire.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A complete local cluster of nodes and controllers. Each server is a background process that keeps
 * running when this process ends, unless {@link #endWithThisProcess} was called.
 *
 * <p>The cluster's directory contains {@code cluster.yaml}, and a subdirectory for each server with
 * {@code server.yaml}, {@code data}, {@code log} and {@code pid}. A server also has {@code hosts}
 * if servers address each other by name, and {@code clock} if drills can set its clock.
 *
 * <p>Only one process may control a cluster at a time, and only one thread, except that other
 * threads may list, kill and start servers.
 */
public final class LocalDeployment {
  private static final String CLUSTER = "cluster.yaml";
  static final String FOUNDING = "world.yaml";
  private static final String SERVER = "server.yaml";
  private static final String HOSTS = "hosts";
  private static final String HOSTS_PROPERTY = "jdk.net.hosts.file";
  private static final String CLOCK = "clock";
  static final String DATA = "data";
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(2);
  private static final long LOOK_AGAIN_MILLIS = 100;
  private static final long END_MILLIS = 20_000;

  private final Path dir;
  private final Optional<ProxyNetwork> network;
  private final Ticker ticker = Ticker.system();
  private volatile NodeCommandLine baseCommandLine;
  private volatile List<String> nodeOptions = List.of();
  private volatile LocalDeploymentFile file;
  private volatile boolean endsWithThisProcess;
  private Optional<LocalCertificates> certificates;

  private LocalDeployment(Path dir, NodeCommandLine commandLine) throws IOException {
    this.dir = dir.toAbsolutePath();
    this.file = LocalDeploymentFile.read(dir.resolve(CLUSTER));
    this.certificates = certificates(this.dir, file);
    this.baseCommandLine = commandLine;
    this.network =
        Optional.ofNullable(file.proxies())
            .map(proxies -> new ProxyNetwork(file, proxies.network(), this.dir));
  }

  /** The kind of a server. */
  public enum Kind {
    CONTROLLER,
    NODE
  }

  /**
   * A server.
   *
   * @param address address at which a node serves clients, or a controller other servers
   */
  public record Server(String name, Kind kind, Region region, Address address) {
    public boolean isNode() {
      return kind == Kind.NODE;
    }
  }

  /** A server and its process, if it is running. */
  public record ServerState(Server server, Optional<Long> pid) {}

  /** Returns whether the directory contains a cluster. */
  public static boolean isIn(Path dir) {
    return Files.exists(dir.resolve(CLUSTER));
  }

  /**
   * Creates the files of a new cluster without starting it.
   *
   * @throws IOException the directory already contains a cluster or can't be written
   */
  public static LocalDeployment create(
      Path dir, LocalDeploymentFile planned, NodeCommandLine program) throws IOException {
    Files.createDirectories(dir);
    if (isIn(dir)) {
      throw new IOException(dir + " already contains a cluster");
    }
    planned.toFoundingFile().specs(); // Validates the plan before anything is written.
    YamlFile.write(dir.resolve(CLUSTER), planned);
    return open(dir, program);
  }

  /** Opens the cluster in a directory; its servers may be stopped. */
  public static LocalDeployment open(Path dir, NodeCommandLine program) throws IOException {
    return new LocalDeployment(dir, program);
  }

  private static Optional<LocalCertificates> certificates(Path dir, LocalDeploymentFile file)
      throws IOException {
    return file.usesTls()
        ? Optional.of(
            LocalCertificates.in(dir, file.cluster(), file.holders(), PhysicalClock.system()))
        : Optional.empty();
  }

  /** Returns the description of the cluster. */
  public LocalDeploymentFile file() {
    return file;
  }

  /** Returns all servers, running or not; controllers first. */
  public List<Server> servers() {
    return file.servers();
  }

  /** Returns the names of all servers. */
  public List<String> serverNames() {
    return servers().stream().map(Server::name).toList();
  }

  /** Returns the nodes among the servers. */
  public List<Server> nodes() {
    return servers().stream().filter(Server::isNode).toList();
  }

  /** Returns all servers with their processes. */
  public synchronized List<ServerState> serverStates() throws IOException {
    List<ServerState> serverStates = new ArrayList<>();
    for (Server server : servers()) {
      serverStates.add(
          new ServerState(server, process(server.name()).running().map(ProcessHandle::pid)));
    }
    return serverStates;
  }

  /** Returns a client configuration with all nodes. */
  public ClientConfig clientConfig() {
    ClientConfig plain =
        ClientConfig.forEndpoints(
            file.clientAddresses().stream().map(Address::toString).toArray(String[]::new));
    return clientTls().map(plain::withTls).orElse(plain);
  }

  /**
   * Returns whether nodes listen for SQL. Nodes of another build don't, because they may not know
   * the setting.
   */
  public boolean hasSqlPorts() {
    return baseCommandLine.isThisRelease();
  }

  /** Returns the client's TLS files; empty if the cluster does not use TLS. */
  public Optional<TlsConfig> clientTls() {
    return certificates.map(LocalCertificates::ofClient);
  }

  /** Returns the TLS files of a server, because controllers only accept calls from servers. */
  public Optional<TlsConfig> serverTls() {
    return certificates.map(files -> files.ofServer(servers().get(0).name()));
  }

  /** The directory with the cluster's files. */
  public Path directory() {
    return dir;
  }

  /** Returns the log file of a server. */
  public Path log(String server) {
    return process(server).log();
  }

  /** Returns the data directory of a server. */
  public Path data(String server) {
    return process(server).dir().resolve(DATA);
  }

  /** Returns the disk of a server, for drills that replace it. */
  public ServerDisk disk(String server) {
    return new ServerDisk(data(server));
  }

  /** Returns the clock that a server sees, for drills that set it. */
  public ServerClock clock(String server) {
    return new ServerClock(process(server).dir().resolve(CLOCK));
  }

  /**
   * Starts all stopped servers, creates the cluster at the first start, and waits until every node
   * responds and every partition has a leader.
   *
   * @param progress receives what the method is waiting for, whenever it changes
   * @throws IOException a server ended or the timeout has expired; the message names the cause
   */
  public void up(Duration timeout, Consumer<String> progress)
      throws IOException, InterruptedException {
    TimeLimit deadline = TimeLimit.in(timeout, ticker);
    restoreServers();
    dropRemovedRegions();
    if (network.isPresent()) {
      network.get().start();
    }
    boolean isCreated = false;
    for (Server node : nodes()) {
      isCreated |= disk(node.name()).hasJoinedPartition();
    }
    start(serverNames());
    progress.accept("controllers");
    createCluster(isCreated, deadline);
    awaitHealthy(deadline, progress);
  }

  /**
   * Starts one more node in the running cluster, and returns its name. It stores no partition until
   * a log moves to it.
   */
  public String addNode(Region region, Zone zone) throws IOException {
    DeploymentChanges changes = new DeploymentChanges(file);
    String name = changes.newNodeName(region, zone);
    change(changes.withNode(region, zone, name));
    start(List.of(name));
    return name;
  }

  /** Kills a node for good and deletes its disk; its log stays. */
  public void loseNode(Server node) throws IOException, InterruptedException {
    kill(List.of(node.name()));
    disk(node.name()).destroy();
    change(new DeploymentChanges(file).withoutNode(node.region(), node.name()));
  }

  /**
   * Saves the changed description of the cluster, and gives new servers their certificates, and
   * their proxies or names.
   */
  private synchronized void change(LocalDeploymentFile changed) throws IOException {
    YamlFile.write(dir.resolve(CLUSTER), changed);
    file = changed;
    certificates = certificates(dir, changed);
    if (network.isPresent()) {
      network.get().extend(changed);
    } else if (file.hasNames()) {
      HostsFile all = file.directHosts();
      for (Server server : servers()) {
        setHosts(server.name(), hosts(server.name()).withMissing(all));
      }
    }
  }

  /** Adds a region with a node in each zone; {@link #up} starts it. */
  public void addRegion(Region region, List<Zone> zones) throws IOException {
    change(new DeploymentChanges(file).withRegion(region, zones));
  }

  /**
   * Asks the controllers once to let the added regions join, for a caller that starts their servers
   * itself. Returns why they have not; empty if they have.
   */
  public Optional<String> announceRegions() throws IOException {
    try (Channels channels = openChannels()) {
      return creation(channels, /* isCreated= */ true).attempt();
    }
  }

  /** Sets the program with which servers start from now on. */
  public void setProgram(NodeCommandLine program) {
    baseCommandLine = program;
  }

  /** Sets JVM options that nodes get in addition from now on, and controllers don't. */
  public void setNodeOptions(List<String> options) {
    nodeOptions = List.copyOf(options);
  }

  /**
   * Starts servers from now on as children of this process, which stop when it ends. New nodes also
   * get the default buffers of a server, so that a benchmark measures what users run.
   */
  public void endWithThisProcess() {
    endsWithThisProcess = true;
  }

  /** Ends the servers of regions that were removed from the cluster, for good. Their files stay. */
  public synchronized void dropRemovedRegions() throws IOException, InterruptedException {
    Set<Region> removed = new TreeSet<>();
    for (Server node : nodes()) {
      removed.addAll(ServerDisk.removedRegions(data(node.name())));
    }
    for (Server server : servers()) {
      if (removed.contains(server.region())) {
        kill(List.of(server.name()));
        change(new DeploymentChanges(file).withoutRegion(server.region()));
      }
    }
  }

  /** Undoes what a killed drill has left: replaced disks and wrong clocks. */
  private void restoreServers() throws IOException, InterruptedException {
    for (Server server : servers()) {
      if (clock(server.name()).isAdjustable()) {
        clock(server.name()).set(Duration.ZERO);
      }
      if (disk(server.name()).isReplaced()) {
        kill(List.of(server.name()));
        disk(server.name()).restore();
      }
    }
  }

  /** Starts the given servers unless they are running. */
  public synchronized void start(Collection<String> names) throws IOException {
    YamlFile.write(dir.resolve(FOUNDING), file.toFoundingFile());
    if (network.isPresent()) {
      for (Map.Entry<String, HostsFile> view : network.get().plan().hostsFiles().entrySet()) {
        setHosts(view.getKey(), view.getValue());
      }
    }
    for (Server server : servers()) {
      if (names.contains(server.name()) && process(server.name()).running().isEmpty()) {
        launch(server);
      }
    }
  }

  private void launch(Server server) throws IOException {
    String name = server.name();
    List<String> arguments =
        new ArrayList<>(
            List.of(
                server.isNode() ? "node" : "controller", "--config", config(server).toString()));
    Map<String, String> variables = ServerVariables.of(server, clock(name), baseCommandLine);
    NodeCommandLine line = commandLine(name);
    for (String option : server.isNode() ? nodeOptions : List.<String>of()) {
      line = line.with(option);
    }
    if (endsWithThisProcess) {
      arguments.add("--exit-on-stdin-close");
      process(name).launchChild(line.command(name, arguments), variables);
    } else {
      process(name).launch(line.command(name, arguments), variables);
    }
  }

  /** Returns a server's configuration file. Writes it only if it is missing: it may be edited. */
  public Path config(Server server) throws IOException {
    Path config = Files.createDirectories(process(server.name()).dir()).resolve(SERVER);
    if (!Files.exists(config)) {
      YamlFile.write(
          config,
          new ServerFiles(
                  file,
                  certificates,
                  baseCommandLine.engine(),
                  /* hasSmallBuffers= */ !endsWithThisProcess)
              .of(server));
    }
    return config;
  }

  /** Returns the proxies between the servers; empty if the cluster was created without them. */
  public Optional<ProxyNetwork> network() {
    return network;
  }

  /** Returns the hosts file of a server. */
  private HostsFile hosts(String server) throws IOException {
    Path path = hostsFile(server);
    return Files.exists(path) ? HostsFile.read(path) : file.directHosts();
  }

  /**
   * Sets the hosts file of a server. A running server uses the new addresses after its JVM's name
   * cache has expired, which takes up to 30 seconds.
   */
  private void setHosts(String server, HostsFile hosts) throws IOException {
    Path path = hostsFile(server);
    Files.createDirectories(process(server).dir());
    hosts.write(path);
  }

  /**
   * Lets this JVM resolve the names of a local cluster, if the configuration is that of one of its
   * servers. A server that was started by hand would otherwise reach no other. Takes effect only
   * before the JVM's first use of an address.
   */
  public static void useHostsOf(Path config) {
    Path server = config.toAbsolutePath();
    Path hosts = server.resolveSibling(HOSTS);
    if (server.endsWith(SERVER)
        && Files.exists(hosts)
        && Files.exists(server.resolveSibling("..").resolve(CLUSTER))) {
      System.getProperties().putIfAbsent(HOSTS_PROPERTY, hosts.toString());
    }
  }

  private NodeCommandLine commandLine(String server) throws IOException {
    if (!file.hasNames()) {
      return baseCommandLine;
    }
    setHosts(server, hosts(server));
    return baseCommandLine.with("-D" + HOSTS_PROPERTY + "=" + hostsFile(server));
  }

  private Path hostsFile(String server) {
    return process(server).dir().resolve(HOSTS);
  }

  /** Suspends the processes of servers (SIGSTOP). */
  public void suspend(Collection<String> names) throws IOException {
    signal("STOP", names);
  }

  /** Resumes suspended servers (SIGCONT). */
  public void resume(Collection<String> names) throws IOException {
    signal("CONT", names);
  }

  private void signal(String signal, Collection<String> names) throws IOException {
    for (String name : names) {
      process(name).signal(signal);
    }
  }

  /** Kills servers (SIGKILL) and waits until they have ended. */
  public void kill(Collection<String> names) throws IOException, InterruptedException {
    end(names, /* isClean= */ false);
  }

  /** Shuts servers down cleanly (SIGTERM) in parallel. A server that takes too long is killed. */
  public void stop(Collection<String> names) throws IOException, InterruptedException {
    end(names, /* isClean= */ true);
  }

  /** Kills all servers and deletes the cluster's directory. */
  public void remove() throws IOException {
    try {
      kill(serverNames());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted before " + dir + " was removed", e);
    }
    ServerDisk.delete(dir);
  }

  /** Waits until every node responds and every partition has a leader. */
  public void awaitHealthy(Duration timeout) throws IOException, InterruptedException {
    awaitHealthy(TimeLimit.in(timeout, ticker), waitedFor -> {});
  }

  private void awaitHealthy(TimeLimit deadline, Consumer<String> progress)
      throws IOException, InterruptedException {
    String last = "";
    // Once access control has hidden the status, only the pages for readiness are asked.
    boolean isDenied = false; // Each further attempt would be a refusal in the audit log.
    while (true) {
      ClientConfig config = clientConfig().withTimeout(ATTEMPT_MAX);
      Map<Address, String> nodes =
          nodes().stream().collect(Collectors.toMap(Server::address, Server::name));
      Optional<String> known = isDenied ? Optional.empty() : ClusterHealth.awaited(config, nodes);
      isDenied = known.isEmpty();
      String missing =
          isDenied ? ClusterHealth.awaitedByPages(file, clientTls(), ATTEMPT_MAX) : known.get();
      if (missing.isEmpty()) {
        return;
      } else if (!missing.equals(last)) {
        last = missing;
        progress.accept(missing);
      }
      pause(deadline, missing);
    }
  }

  /** Creates the cluster at the first start; retries while the controllers start. */
  private void createCluster(boolean isCreated, TimeLimit deadline)
      throws IOException, InterruptedException {
    try (Channels channels = openChannels()) {
      ClusterCreation creation = creation(channels, isCreated);
      for (Optional<String> reason = creation.attempt();
          reason.isPresent();
          reason = creation.attempt()) {
        pause(deadline, "controllers (" + reason.get() + ")");
      }
    }
  }

  private Channels openChannels() throws IOException {
    return Channels.open(ChannelConfig.DEFAULT, ticker, Credentials.openIfAny(serverTls()));
  }

  private ClusterCreation creation(Channels channels, boolean isCreated) {
    return new ClusterCreation(
        new ClusterInitializer(new ControllerClient(channels, file.controllerAddresses())),
        file.toFoundingFile(),
        isCreated);
  }

  /** Waits before the next attempt. Throws if a server has ended or the deadline has expired. */
  private void pause(TimeLimit deadline, String waitedFor)
      throws IOException, InterruptedException {
    for (ServerState serverState : serverStates()) {
      if (serverState.pid().isEmpty()) {
        throw new IOException(
            serverState.server().name() + " ended; its log is " + log(serverState.server().name()));
      }
    }
    if (deadline.isExpired()) {
      throw new IOException("timeout while waiting for " + waitedFor);
    }
    ServerProcess.pause(LOOK_AGAIN_MILLIS);
  }

  private void end(Collection<String> names, boolean isClean)
      throws IOException, InterruptedException {
    List<ProcessHandle> ending = new ArrayList<>();
    for (String name : names) {
      process(name).running().ifPresent(ending::add);
    }
    ServerProcess.end(ending, isClean, END_MILLIS);
    if (network.isPresent()
        && serverStates().stream().allMatch(serverState -> serverState.pid().isEmpty())) {
      network.get().end(); // The proxies end with the last server.
    }
  }

  private ServerProcess process(String server) {
    return new ServerProcess(server, dir.resolve(server));
  }
}
