package dev.isochrone.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.junit.jupiter.api.Test;

class SegmentSizesTest {
  private static final long MIB = 1 << 20;

  @Test
  void assign_logsAreAddedAtRunTime_getWhatIsLeft() {
    SegmentSizes sizes = new SegmentSizes(8 * MIB);

    assertThat(addAsLog(sizes, 1)).isEqualTo(8 * MIB);
    assertThat(addAsLog(sizes, 2)).isEqualTo(4 * MIB);
    assertThat(addAsLog(sizes, 3)).isEqualTo(SegmentSizes.BYTES_MIN);

    sizes.release(log(1));
    assertThat(addAsLog(sizes, 4)).isEqualTo(3 * MIB);
  }

  private static long addAsLog(SegmentSizes sizes, int number) {
    sizes.limit(number, 12 * MIB);
    return sizes.assign(log(number));
  }

  private static RaftGroupId log(int number) {
    return RaftGroupId.valueOf(new UUID(1, number));
  }
}
