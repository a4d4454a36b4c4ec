package dev.isochrone.local.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ServerClockTest {
  @TempDir Path dir;

  @Test
  void set_withLibrary_changesTimeOfTheProcessOnly() throws IOException {
    assumeTrue(
        Boolean.getBoolean("chaos.required") || ServerClock.library(System.getenv()).isPresent(),
        ServerClock.HOW_TO_GET_IT);
    ServerClock clock = new ServerClock(dir.resolve("server").resolve("clock"));
    assertThat(clock.isAdjustable()).isFalse();
    assertThat(clock.variables()).isEmpty();

    clock.set(Duration.ofHours(-1));

    assertThat(clock.isAdjustable()).isTrue();
    Instant hourAgo = Instant.now().minus(Duration.ofHours(1));
    assertThat(timeSeenBy(clock)).isBetween(hourAgo.minusSeconds(60), hourAgo.plusSeconds(60));

    clock.set(Duration.ZERO);
    assertThat(timeSeenBy(clock)).isAfter(hourAgo.plusSeconds(600));
  }

  @Test
  void library_namedFileMissing_isEmpty() {
    assertThat(ServerClock.library(Map.of(ServerClock.VARIABLE, dir + "/none.so"))).isEmpty();
  }

  private static Instant timeSeenBy(ServerClock clock) throws IOException {
    ProcessBuilder date = new ProcessBuilder("date", "+%s");
    date.environment().putAll(clock.variables());
    byte[] output = date.start().getInputStream().readAllBytes();
    return Instant.ofEpochSecond(
        Long.parseLong(new String(output, StandardCharsets.UTF_8).strip()));
  }
}
