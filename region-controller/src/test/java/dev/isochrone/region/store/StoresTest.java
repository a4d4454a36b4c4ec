package dev.isochrone.region.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.consensus.LogPosition;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.region.directory.GlobalDirectoryState;
import dev.isochrone.region.directory.Places;
import dev.isochrone.region.directory.RegionDirectoryState;
import dev.isochrone.region.format.DirectoryTypes;
import dev.isochrone.region.store.ControllerDataDirectory.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of a controller except the logs. */
class StoresTest {
  private static final Owner OWNER = new Owner("test", new NodeId("eu-west-c0"), Places.EU);
  private static final DirectoryCheckpoint<GlobalDirectoryState> CHECKPOINT =
      new DirectoryCheckpoint<>(new LogPosition(3, 77), Places.running());

  @TempDir private Path dir;

  @Test
  void load_noCheckpoint_isEmpty() throws IOException {
    assertThat(store().load())
        .isEqualTo(new DirectoryCheckpoint<>(LogPosition.START, GlobalDirectoryState.EMPTY));
  }

  @Test
  void load_returnsLastCheckpoint() throws IOException {
    store().save(CHECKPOINT);
    store().save(new DirectoryCheckpoint<>(new LogPosition(4, 78), Places.newCluster()));

    assertThat(store().load())
        .isEqualTo(new DirectoryCheckpoint<>(new LogPosition(4, 78), Places.newCluster()));
  }

  @Test
  void load_incompleteTemporaryFile_isIgnored() throws IOException {
    store().save(CHECKPOINT);
    Files.writeString(dir.resolve("global.new"), "half");

    assertThat(store().load()).isEqualTo(CHECKPOINT);
  }

  @Test
  void load_oneDamagedFile_isSetAside() throws IOException {
    store().save(CHECKPOINT);
    byte[] good = Files.readAllBytes(dir.resolve("global"));

    for (int i : List.of(0, 1, good.length / 2, good.length - 1)) {
      byte[] bad = good.clone();
      bad[i] ^= 0x10;
      for (String file : List.of("global", "global.copy")) {
        Files.write(dir.resolve(file), bad);

        assertThat(store().load()).as("byte %d", i).isEqualTo(CHECKPOINT);
        assertThat(dir.resolve(file)).doesNotExist();

        store().save(CHECKPOINT);
      }
    }
    assertThat(dir.resolve("global.damaged-1")).exists();
    assertThat(dir.resolve("global.damaged-4")).exists();
  }

  @Test
  void load_filesOfOtherDirectory_areSetAside() throws IOException {
    store().save(CHECKPOINT);

    assertThat(new DirectoryCheckpointFile<>(dir, "global", DirectoryTypes.region()).load())
        .isEqualTo(new DirectoryCheckpoint<>(LogPosition.START, RegionDirectoryState.EMPTY));
    assertThat(dir.resolve("global.damaged-1")).exists();
    assertThat(dir.resolve("global.copy.damaged-1")).exists();
  }

  @Test
  void load_newerFormat_isRefused() throws IOException {
    Files.write(
        dir.resolve("global"),
        new ChecksummedFormat("checkpoint", 2).encode(out -> out.u8(1)).toArray());

    assertThatThrownBy(() -> store().load())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("newer release");
    assertThat(dir.resolve("global")).exists();
  }

  private DirectoryCheckpointFile<GlobalDirectoryState> store() {
    return new DirectoryCheckpointFile<>(dir, "global", DirectoryTypes.global());
  }

  @Test
  void dataDirectory_isBoundToOneCluster() throws IOException {
    ControllerDataDirectory first = ControllerDataDirectory.open(dir.resolve("deep/down"), OWNER);
    first.bind(Places.CLUSTER.id());
    first.bind(Places.CLUSTER.id());

    ControllerDataDirectory controllerDataDirectory =
        ControllerDataDirectory.open(dir.resolve("deep/down"), OWNER);

    assertThat(controllerDataDirectory.cluster()).contains(Places.CLUSTER.id());
    ClusterId other = new ClusterId("ffffffffffffffffffffffffffffffff");
    assertThatThrownBy(() -> controllerDataDirectory.bind(other))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(Places.CLUSTER.id().hex())
        .hasMessageContaining(other.hex());
  }

  @Test
  void dataDirectory_ofAnotherController_isRefused() throws IOException {
    ControllerDataDirectory.open(dir, OWNER);

    assertThatThrownBy(() ->
            ControllerDataDirectory.open(
                dir, new Owner("test", new NodeId("eu-west-c1"), Places.EU)))
        .hasMessageContaining("eu-west-c0")
        .hasMessageContaining("eu-west-c1");
    assertThatThrownBy(() ->
            ControllerDataDirectory.open(dir, new Owner("prod", OWNER.controller(), Places.EU)))
        .hasMessageContaining("test")
        .hasMessageContaining("prod");
    assertThatThrownBy(() ->
            ControllerDataDirectory.open(dir, new Owner("test", OWNER.controller(), Places.US)))
        .hasMessageContaining("eu-west,")
        .hasMessageContaining("us-east");
  }

  @Test
  void dataDirectory_logsWithoutIdentity_isRefused() throws IOException {
    Files.createDirectories(dir.resolve("raft"));

    assertThatThrownBy(() -> ControllerDataDirectory.open(dir, OWNER))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("identity.properties");
  }
}
