package dev.isochrone.client;

import static dev.isochrone.client.FakeCluster.LYON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.isochrone.model.ClusterId;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the directory file with which a client finds its cluster again. */
@Timeout(120)
class DirectoryCacheTest {
  @TempDir private Path dir;
  private FakeCluster cluster;
  private Path file;

  @BeforeEach
  void start() throws IOException {
    cluster = FakeCluster.start();
    file = dir.resolve("new/directory");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void connect_endpointDown_usesSavedNodesOfOwnRegionFirst() throws Exception {
    connect(config()).close();
    cluster.node("eu-1").close();

    try (IsochroneClient client = connect(config().withRegion(FakeCluster.US))) {
      assertThat(client.directory()).isEqualTo(savedDirectory());
      client.table("cities").put("US/1", Document.EMPTY);
    }
    assertThat(cluster.node("us-1").descriptionCount() + cluster.node("us-2").descriptionCount())
        .isEqualTo(1);
    assertThat(cluster.node("eu-2").descriptionCount() + cluster.node("eu-3").descriptionCount())
        .isZero();
  }

  @Test
  void connect_endpointDownWithoutFile_isRefused() {
    cluster.node("eu-1").close();

    assertThat(refusal(config()).refusal().code()).isEqualTo(RefusalCode.HOME_UNREACHABLE);
  }

  @Test
  void newerDirectory_isSaved_andNotReplacedByAnOlderOne() throws Exception {
    try (IsochroneClient client = connect(config())) {
      cluster.publish(2, 7);
      cluster
          .node("eu-1")
          .then(it -> it.refuse(Refusal.of(RefusalCode.RULE_CHANGED, "the rule is version 7")));
      client.table("cities").put(LYON, Document.EMPTY);
      assertThat(client.directory().version()).isEqualTo(2);
    }
    assertThat(savedDirectory().version()).isEqualTo(2);
    cluster.publish(1, 1);

    try (IsochroneClient client = connect(config())) {
      assertThat(client.directory().version()).isEqualTo(2);
    }
    assertThat(savedDirectory().version()).isEqualTo(2);
  }

  @Test
  void connect_damagedFile_isOverwritten() throws Exception {
    connect(config()).close();
    byte[] valid = Files.readAllBytes(file);
    for (byte[] damaged : damagedForms(valid)) {
      Files.write(file, damaged);

      connect(config()).close();

      assertThat(Files.readAllBytes(file)).isEqualTo(valid);
    }
    assertThat(fileCount()).isEqualTo(1);
  }

  @Test
  void connect_damagedFileAndEndpointDown_isRefused() throws Exception {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "no directory");
    cluster.node("eu-1").close();

    assertThat(refusal(config()).refusal().code()).isEqualTo(RefusalCode.HOME_UNREACHABLE);
  }

  @Test
  void connect_fileOfAnotherCluster_isReplaced() throws Exception {
    new DirectoryFile(file).save(directoryOfAnotherCluster());

    try (IsochroneClient client = connect(config())) {
      assertThat(client.directory().cluster()).isEqualTo(cluster.directoryNow().cluster());
    }
    assertThat(savedDirectory()).isEqualTo(cluster.directoryNow());
  }

  @Test
  void connect_savedNodesJoinedAnotherCluster_isRefused() throws Exception {
    new DirectoryFile(file).save(directoryOfAnotherCluster());
    cluster.node("eu-1").close();

    RefusedException refused = refusal(config());

    assertThat(refused.refusal().code()).isEqualTo(RefusalCode.WRONG_CLUSTER);
    assertThat(refused.refusal().message()).contains("elsewhere", "test");
    assertThat(savedDirectory()).isEqualTo(directoryOfAnotherCluster());
  }

  @Test
  void client_fileNotWritable_stillWorks() throws Exception {
    Path occupied = Files.writeString(dir.resolve("occupied"), "a file, so no directory");
    file = occupied.resolve("directory");

    try (IsochroneClient client = connect(config())) {
      client.table("cities").put(LYON, Document.EMPTY);
    }
  }

  private ClientConfig config() {
    return cluster.config().withDirectoryCache(file);
  }

  private static IsochroneClient connect(ClientConfig config) throws RefusedException {
    return IsochroneClient.connect(config);
  }

  private static RefusedException refusal(ClientConfig config) {
    return catchThrowableOfType(RefusedException.class, () -> connect(config).close());
  }

  private Directory savedDirectory() throws IOException {
    return new DirectoryFile(file).load().orElseThrow();
  }

  /** A newer directory of another cluster with the same nodes. */
  private Directory directoryOfAnotherCluster() {
    Directory directory = cluster.directoryNow();
    return new Directory(
        directory.version() + 7,
        new Directory.Cluster(new ClusterId("ab".repeat(16)), "elsewhere"),
        directory.regions(),
        directory.tables(),
        directory.domains());
  }

  private static List<byte[]> damagedForms(byte[] valid) {
    byte[] flipped = valid.clone();
    flipped[valid.length / 2] ^= 1;
    byte[] cut = Arrays.copyOf(valid, valid.length / 2);
    return List.of(flipped, cut, new byte[0]);
  }

  private long fileCount() throws IOException {
    Path parent = Optional.ofNullable(file.getParent()).orElseThrow();
    try (Stream<Path> files = Files.list(parent)) {
      return files.count();
    }
  }
}
