package dev.isochrone.zone.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskUsageMonitorTest {
  private double used;
  private boolean isReadable = true;
  private long nanos;
  private final DiskUsageMonitor monitor =
      new DiskUsageMonitor(
          () -> {
            if (!isReadable) {
              throw new IOException("the test's disk");
            }
            return used;
          },
          DiskWatermarks.DEFAULT,
          () -> nanos);

  @Test
  void isFull_startsAtRefuse_endsBelowResume() {
    assertThat(isFullAt(0.919)).isFalse();
    assertThat(isFullAt(0.92)).isTrue();
    assertThat(isFullAt(0.91)).isTrue();
    assertThat(isFullAt(0.90)).isTrue();
    assertThat(isFullAt(0.899)).isFalse();
    assertThat(isFullAt(0.91)).isFalse();
    assertThat(isFullAt(1)).isTrue();
  }

  @Test
  void fullFor_returnsTimeSinceFull() {
    assertThat(monitor.fullFor()).isEmpty();
    nanos = 1_000;
    assertThat(isFullAt(0.95)).isTrue();
    nanos = 3_000;
    assertThat(isFullAt(0.96)).isTrue();
    assertThat(monitor.fullFor()).contains(Duration.ofNanos(2_000));

    assertThat(isFullAt(0.5)).isFalse();
    assertThat(monitor.fullFor()).isEmpty();
  }

  @Test
  void check_unreadableDisk_keepsLastValue() {
    assertThat(isFullAt(0.95)).isTrue();
    isReadable = false;

    assertThat(isFullAt(0.1)).isTrue();
    assertThat(monitor.usedFraction()).isEqualTo(0.95);

    isReadable = true;
    assertThat(isFullAt(0.1)).isFalse();
  }

  @Test
  void usedFraction_ofThisMachine_isBetweenZeroAndOne(@TempDir Path directory) throws IOException {
    assertThat(DiskSpace.of(directory).usedFraction()).isBetween(0.0, 1.0);
  }

  @Test
  void watermarks_wrongOrder_throws() {
    assertThatThrownBy(() -> new DiskWatermarks(0.85, 0.92, 0.92, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new DiskWatermarks(0.91, 0.92, 0.90, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new DiskWatermarks(0.85, 1.1, 0.90, Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private boolean isFullAt(double fraction) {
    used = fraction;
    monitor.check();
    return monitor.isFull();
  }

  @Test
  void check_mergeLargerThanHalfOfTheReserve_refusesWritesEarlier() {
    DiskUsageMonitor tight = new DiskUsageMonitor(() -> 0.88, DiskWatermarks.DEFAULT, () -> 0);
    tight.reserveForMerge(0.07);
    tight.check();
    assertThat(tight.isFull()).isFalse();

    tight.reserveForMerge(0.09);
    tight.check();
    assertThat(tight.isFull()).isTrue();
  }
}
