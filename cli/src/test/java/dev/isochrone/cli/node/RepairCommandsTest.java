package dev.isochrone.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.cli.Command;
import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.zone.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The notes that the commands leave: docs/formats.md, section 12. */
class RepairCommandsTest {
  @TempDir private Path dir;

  @BeforeEach
  void createNode() throws IOException {
    DataDirectory data = DataDirectory.open(dir, new NodeId("a"), new Region("eu-west"));
    Files.createDirectories(data.partition(0));
    Files.createDirectories(data.partition(1));
    Files.createDirectories(log());
  }

  @Test
  void rebuild_onePartition_marksOnlyThat() {
    assertThat(Command.run("node", "rebuild", dir.toString(), "--partition", "1").code()).isZero();

    assertThat(dir.resolve("partition-0")).isEmptyDirectory();
    assertThat(dir.resolve("partition-1/rebuild")).exists();
  }

  @Test
  void rebuild_unknownPartition_isRejected() {
    Command command = Command.run("node", "rebuild", dir.toString(), "--partition", "7");

    assertThat(command.code()).isEqualTo(2);
    assertThat(command.err()).contains("has the partitions [0, 1]");
  }

  @Test
  void acceptDamage_cutLog_notesDecision() throws IOException {
    Files.writeString(log().resolve("cut"), "term=4\ncause=DAMAGED\nwithout=\n");

    assertThat(Command.run("node", "accept-damage", dir.toString(), "--without", "c").code())
        .isZero();

    assertThat(log().resolve("cut")).hasContent("term=4\ncause=ACCEPTED\nwithout=c\n");
  }

  private Path log() {
    return dir.resolve("raft/groups/" + new UUID(1, 2) + "/current");
  }
}
