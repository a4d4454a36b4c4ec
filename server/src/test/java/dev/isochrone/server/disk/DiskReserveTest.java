package dev.isochrone.server.disk;

import static dev.isochrone.server.disk.DiskReserve.BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
  private long freeBytes = 10L * BYTES;

  @Test
  void releaseIfFull_onlyOnFullDisk_freesRoomUntilThereIsPlenty(@TempDir Path data) {
    DiskReserve reserve = new DiskReserve(data, () -> freeBytes);
    reserve.refill();
    reserve.releaseIfFull();
    assertThat(data.resolve("reserve")).hasSize(BYTES);

    freeBytes = 0;
    reserve.releaseIfFull();
    freeBytes = 2L * BYTES;
    reserve.refill();
    assertThat(data).isEmptyDirectory();

    freeBytes = 10L * BYTES;
    reserve.refill();
    assertThat(data.resolve("reserve")).hasSize(BYTES);
  }
}
