package dev.isochrone.zone.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.Endpoint;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.Zone;
import dev.isochrone.placement.NodeEntry;
import dev.isochrone.server.config.ConfigException;
import dev.isochrone.server.config.EnvironmentOverrides;
import dev.isochrone.server.config.Percentage;
import dev.isochrone.server.config.YamlFile;
import dev.isochrone.server.diagnostics.LogConfig;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.wire.inside.LogLevel;
import dev.isochrone.zone.disk.DiskWatermarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeFileTest {
  private static final NodeId SELF = new NodeId("eu-west-a");
  private static final Path EXAMPLES = Path.of("../../docs/examples");

  @TempDir Path dir;

  @Test
  void read_examples_containDefaults() throws IOException {
    NodeFile.Settings settings =
        NodeFile.read(EXAMPLES.resolve("eu-west-a.yaml"), EnvironmentOverrides.NONE);
    NodeFile.Settings minimal =
        NodeFile.read(EXAMPLES.resolve("eu-west-b.yaml"), EnvironmentOverrides.NONE);

    assertThat(settings.http()).contains(new Address("127.0.0.1", 7403));
    assertThat(minimal.http()).isEmpty();
    assertThat(minimal.config())
        .isEqualTo(
            ZoneNodeConfig.of(
                new NodeId("eu-west-b"),
                minimal.config().region(),
                EXAMPLES.resolve("data/eu-west-b")));
    assertThat(settings.config().offsetMax()).isEqualTo(minimal.config().offsetMax());
    assertThat(settings.config().group()).isEqualTo(minimal.config().group());
    assertThat(settings.config().store()).isEqualTo(minimal.config().store());
    assertThat(settings.config().engine()).isEqualTo(minimal.config().engine());
    assertThat(settings.config().disk()).isEqualTo(minimal.config().disk());
    assertThat(settings.config().observability()).isEqualTo(minimal.config().observability());
    assertThat(settings.log()).isEqualTo(minimal.log()).isEqualTo(LogConfig.DEFAULT);
  }

  @Test
  void read_storeAndGroupSettings_overrideDefaults() throws IOException {
    NodeFile.Settings settings =
        read("store: {memtable: 1MiB, flush-interval: 9s}\ngroup: {confirm-timeout: 7s}\n");

    assertThat(settings.config().store().memtableBytesMax()).isEqualTo(1 << 20);
    assertThat(settings.config().store().flushInterval()).isEqualTo(Duration.ofSeconds(9));
    assertThat(settings.config().group().confirmTimeout()).isEqualTo(Duration.ofSeconds(7));
  }

  @Test
  void read_logSettings_overrideDefaults() throws IOException {
    NodeFile.Settings settings = read("log: {format: json, level: debug}\nslow-request: 30ms\n");

    assertThat(settings.log()).isEqualTo(new LogConfig(LogConfig.Format.JSON, LogLevel.DEBUG));
    assertThat(settings.config().observability().slowRequest()).isEqualTo(Duration.ofMillis(30));
  }

  @Test
  void refuseRamDisk_directoryInMemory_dependsOnSetting() {
    ZoneNodeConfig config =
        ZoneNodeConfig.of(
            new NodeId("eu-west-a"), new Region("eu-west"), Path.of("/dev/shm/isochrone-test"));

    assertThatThrownBy(config::refuseRamDisk).isInstanceOf(IOException.class);
    assertThatCode(
            config.with(draft ->
                draft.engine =
                    new ZoneNodeConfig.EngineConfig(
                        16L << 20, /* allowRamDisk= */ true, /* converts= */ false))
                ::refuseRamDisk)
        .doesNotThrowAnyException();
  }

  @Test
  void read_slowRequestZero_disablesSlowRequestLog() throws IOException {
    NodeFile.Settings settings = read("slow-request: 0s\nlog: {level: info}\n");

    assertThat(settings.config().observability().slowRequest()).isZero();
    assertThat(settings.log()).isEqualTo(new LogConfig(LogConfig.Format.TEXT, LogLevel.INFO));
  }

  @ParameterizedTest
  @CsvSource({"format: xml,'format' must be text or json", "level: loud,'level' must be error"})
  void read_invalidLogSetting_isRefusedWithLine(String yaml, String reason) {
    assertThatThrownBy(() -> read("log:\n  " + yaml + "\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.yaml:")
        .hasMessageContaining(reason);
  }

  @Test
  void read_someWatermarks_keepsDefaultsOfOthers() throws IOException {
    NodeFile.Settings settings = read("disk: {warn: 70%, refuse: 97.5%}\n");

    assertThat(settings.config().disk())
        .isEqualTo(
            new DiskWatermarks(0.7, 0.975, DiskWatermarks.DEFAULT.resume(), Optional.empty()));
  }

  @ParameterizedTest
  @CsvSource({
    "warn: 95%,warn (95.0%) <= resume (90.0%) < refuse (92.0%)",
    "refuse: 90%,resume (90.0%) < refuse (90.0%)",
    "warn: 0%,0 < warn (0.0%)",
    "refuse: 101%,is not between 0% and 100%",
    "refuse: 0.92,is not a percentage"
  })
  void read_invalidWatermarks_isRefusedWithLine(String yaml, String reason) {
    assertThatThrownBy(() -> read("disk:\n  " + yaml + "\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.yaml:")
        .hasMessageContaining(reason);
  }

  @Test
  void write_disk_canBeReadAgain() throws IOException {
    Disk disk = new Disk(Percentage.parse("80%"), Percentage.parse("91.5%"), null, null, null);
    Path file = dir.resolve("disk.yaml");

    YamlFile.write(file, disk);

    assertThat(YamlFile.read(file, Disk.class)).isEqualTo(disk);
  }

  @Test
  void read_contradictorySettings_isRefusedWithFile() {
    assertThatThrownBy(() -> read("store: {memtable: 100MiB}\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.yaml")
        .hasMessageContaining("no room for two memtables");
  }

  @Test
  void read_unknownKey_isRefusedWithLine() {
    assertThatThrownBy(() -> read("store:\n  memtabel: 1MiB\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("node.yaml:6: unknown key 'memtabel'");
  }

  @Test
  void read_join_usesDefaultPorts() throws IOException {
    NodeFile.Settings settings = readJoining("join: {controllers: ['127.0.1.9:7401'], zone: a}\n");

    NodeEntry self =
        new NodeEntry(
            SELF,
            new Zone("a"),
            new Endpoint(SELF, "127.0.0.1", 7400),
            new Endpoint(SELF, "127.0.0.1", 7401),
            Optional.of(new Endpoint(SELF, "127.0.0.1", 7402)),
            1);
    assertThat(settings.directoryMode())
        .isEqualTo(
            new NodeFile.DirectoryMode.FromControllers(
                List.of(new Address("127.0.1.9", 7401)), self));
  }

  @Test
  void read_advertise_overridesListenAddresses() throws IOException {
    NodeFile.Settings settings =
        readJoining(
            """
            join: {controllers: ['127.0.1.9:7401'], zone: a}
            listen: {internal: '127.0.1.1:1', raft: '127.0.1.1:2'}
            advertise: {raft: 'a.example:9'}
            """);

    assertThat(settings.listenAt())
        .isEqualTo(
            new ListenAddresses(
                new Address("127.0.0.1", 7400),
                new Address("127.0.1.1", 1),
                new Address("127.0.1.1", 2)));
    assertThat(settings.directoryMode())
        .isInstanceOfSatisfying(
            NodeFile.DirectoryMode.FromControllers.class,
            joining ->
                assertThat(ListenAddresses.advertisedBy(joining.self()))
                    .isEqualTo(
                        new ListenAddresses(
                            new Address("127.0.0.1", 7400),
                            new Address("127.0.1.1", 1),
                            new Address("a.example", 9))));
  }

  @Test
  void read_clusterFile_listenOverridesItsAddresses() throws IOException {
    ListenAddresses listenAddresses =
        new ListenAddresses(
            new Address("127.0.0.1", 7400),
            new Address("127.0.0.5", 1),
            new Address("127.0.0.1", 7402));

    NodeFile.Settings settings = read("listen: {internal: '127.0.0.5:1'}\n");

    assertThat(settings.listenAt()).isEqualTo(listenAddresses);
    assertThat(
            NodeFile.read(EXAMPLES.resolve("eu-west-a.yaml"), EnvironmentOverrides.NONE)
                .listenAt()
                .internal())
        .isEqualTo(new Address("127.0.0.1", 7401));
  }

  @ParameterizedTest
  @CsvSource({
    "'listen: {raft: ''0.0.0.0:7402''}',other servers need the one to call: add advertise: {raft:"
        + " HOST:7402}",
    "'listen: {client: ''[::]:7400''}',add advertise: {client: HOST:7400}",
    "'listen: {client: ''[::0]:7400''}',add advertise: {client: HOST:7400}",
    "'advertise: {internal: ''0.0.0.0:1''}',add advertise: {internal: HOST:1}",
    "'listen: {raft: ''0.0.0.0:7402''}\nadvertise: {raft: ''a.example:7402''}',but TLS is not configured",
    "'listen: {clientele: ''0.0.0.0:7402''}',known keys: client. internal. raft"
  })
  void read_unreachableAddress_isRefusedWithNextStep(String yaml, String reason) {
    assertThatThrownBy(() ->
            readJoining(
                "join: {controllers: ['127.0.1.9:7401'], zone: a}\n"
                    + yaml.replace("\\n", "\n")
                    + "\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason.replace("client. internal. raft", "client, internal, raft"));
  }

  @Test
  void read_advertiseWithoutJoin_isRefused() {
    assertThatThrownBy(() -> read("advertise: {client: 'a.example:1'}\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("'advertise' requires 'join'");
  }

  @ParameterizedTest
  @CsvSource({
    "'offset-max: 0ms',node.yaml:1: 'offset-max' must be above 0",
    "'group: {entry-max: 1MiB}',node.yaml:5: 'entry-max' is 1MiB and must be from 2MiB to 64MiB",
    "'group: {close-interval: 0s}',node.yaml:5: 'close-interval' is 0ms and must be from 10ms to 1000ms",
    "'group: {idle-notice-interval: 2s}',node.yaml:5: 'idle-notice-interval' is 2000ms and must be from 10ms to 1000ms",
    "'group: {kept-entries: 9}',node.yaml:5: 'kept-entries' is 9 and must be 1024 or more",
    "'group: {election-timeout-min: 0ms}',node.yaml:5: 'election-timeout-min' must be above 0",
    "'group: {election-timeout-max: 9ms}',node.yaml:5: electionTimeoutMax",
    "'store: {memtable: 0B}',node.yaml:5: 'memtable' must be above 0",
    "'store: {memory: 64MiB}',node.yaml:5: memory of"
  })
  void read_valueOutOfRange_isRefusedWithLine(String yaml, String message) {
    assertThatThrownBy(() -> read(yaml + "\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message.replace(" and must", ", and must"));
  }

  @Test
  void read_exampleOfMultiRegionCluster_succeeds() throws IOException {
    NodeFile.Settings settings =
        NodeFile.read(EXAMPLES.resolve("world/us-east-b.yaml"), EnvironmentOverrides.NONE);

    assertThat(settings.directoryMode())
        .isInstanceOfSatisfying(
            NodeFile.DirectoryMode.FromControllers.class,
            joining -> {
              assertThat(joining.controllers()).containsExactly(new Address("127.0.2.9", 7401));
              assertThat(joining.self().client().address()).isEqualTo("127.0.2.2:7400");
              assertThat(joining.self().zone()).isEqualTo(new Zone("b"));
            });
  }

  @ParameterizedTest
  @CsvSource({
    "'',set either",
    "'join: {controllers: [''127.0.1.9:7401''], zone: a}\ncluster: cluster.yaml',set either",
    "'join: {controllers: [], zone: a}','''controllers'' must not be empty'",
    "'join: {controllers: [''127.0.1.9:7401'']}','the key ''zone'' is missing'"
  })
  void read_neitherOrBothOfJoinAndCluster_isRefused(String yaml, String reason) {
    assertThatThrownBy(() -> readJoining(yaml.replace("\\n", "\n") + "\n"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(reason);
  }

  private NodeFile.Settings readJoining(String yaml) throws IOException {
    Path file = dir.resolve("node.yaml");
    Files.writeString(file, "node: eu-west-a\nregion: eu-west\ndata-dir: data\n" + yaml);
    return NodeFile.read(file, EnvironmentOverrides.NONE);
  }

  @Test
  void read_nodeMissingInClusterFile_isRefused() {
    assertThatThrownBy(() -> read("", "eu-west-z"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("has no node eu-west-z in region eu-west");
  }

  private NodeFile.Settings read(String yaml) throws IOException {
    return read(yaml, "eu-west-a");
  }

  private NodeFile.Settings read(String yaml, String node) throws IOException {
    Files.copy(EXAMPLES.resolve("cluster.yaml"), dir.resolve("cluster.yaml"));
    Path file = dir.resolve("node.yaml");
    Files.writeString(
        file,
        "node: " + node + "\nregion: eu-west\ndata-dir: data\ncluster: cluster.yaml\n" + yaml);
    return NodeFile.read(file, EnvironmentOverrides.NONE);
  }
}
