package dev.isochrone.local.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(120)
class ServerProcessTest {
  private static final Duration DEADLINE = Duration.ofSeconds(60);
  private static final String ANOTHER_TIME = "2001-02-03T04:05:06Z";

  @TempDir Path dir;

  @AfterEach
  void endProcesses() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void running_afterClockWasSet_findsProcess() throws Exception {
    ServerProcess process = launch("sleep", "60");
    String[] fields = Files.readString(pidFile()).strip().split(" ", -1);

    // The JDK computes start times from the wall clock, so they move with it.
    fields[1] = ANOTHER_TIME;
    Files.writeString(pidFile(), String.join(" ", fields) + "\n");

    assertThat(process.running()).isPresent();
  }

  @Test
  void running_fileOfEarlierRelease_findsProcess() throws Exception {
    ServerProcess process = launch("sleep", "60");
    long pid = process.running().orElseThrow().pid();
    String time =
        ProcessHandle.of(pid).orElseThrow().info().startInstant().orElseThrow().toString();

    Files.writeString(pidFile(), pid + " " + time + "\n");
    assertThat(process.running()).isPresent();

    Files.writeString(pidFile(), pid + " " + ANOTHER_TIME + "\n");
    assertThat(process.running()).as("another process with this id").isEmpty();
  }

  @Test
  void running_fileOfEarlierReleaseAndClockWasSet_findsServerByItsConfig() throws Exception {
    String config = dir.resolve("server.yaml").toString();
    ServerProcess process = launch("sh", "-c", "sleep 60; true", "server", "--config", config);
    long pid = process.running().orElseThrow().pid();

    Files.writeString(pidFile(), pid + " " + ANOTHER_TIME + "\n");

    await().atMost(DEADLINE).until(() -> process.running().isPresent());
  }

  @Test
  void running_idWasReused_isEmpty() throws Exception {
    ServerProcess process = launch("sleep", "60");
    String file = Files.readString(pidFile());

    Files.writeString(pidFile(), file.strip() + "0\n");
    assertThat(process.running()).as("started at another tick").isEmpty();

    Files.writeString(pidFile(), file.replaceFirst(" [^ ]*/", " another-boot/"));
    assertThat(process.running()).as("started before the machine did").isEmpty();
  }

  @Test
  void running_killedButNotReaped_isEmpty() throws Exception {
    // The shell becomes a program that never asks for the exit status of its child.
    Path child = dir.resolve("child");
    launch(
        "sh",
        "-c",
        "sleep 60 & echo $! >" + child + ".new; mv " + child + ".new " + child + "; exec sleep 60");
    await().atMost(DEADLINE).until(() -> Files.exists(child));
    ProcessHandle zombie =
        ProcessHandle.of(Long.parseLong(Files.readString(child).strip())).orElseThrow();
    Files.writeString(
        pidFile(), zombie.pid() + " " + zombie.info().startInstant().orElseThrow() + "\n");
    ServerProcess process = new ServerProcess("server", dir);
    assertThat(process.running()).isPresent();

    assertThat(zombie.destroyForcibly()).isTrue();

    assertThat(ServerProcess.awaitEnd(zombie, DEADLINE.toMillis())).isTrue();
    assertThat(process.running()).isEmpty();
    assertThat(zombie.isAlive()).as("to the JDK; otherwise this test shows nothing").isTrue();
  }

  private ServerProcess launch(String... command) throws IOException {
    ServerProcess process = new ServerProcess("server", dir);
    process.launch(List.of(command), Map.of());
    return process;
  }

  private Path pidFile() {
    return dir.resolve("pid");
  }
}
