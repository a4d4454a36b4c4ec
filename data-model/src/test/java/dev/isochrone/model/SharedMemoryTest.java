package dev.isochrone.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SharedMemoryTest {
  private final SharedMemory memory = new SharedMemory(1_000, 10);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void tryResize_anyLargeShares_stayBoundedAndLeaveRoomForHalfTheirSize(long seed) {
    Random random = new Random(seed);
    List<SharedMemory.Share> shares = Stream.generate(memory::newShare).limit(20).toList();
    long[] sizes = new long[shares.size()];
    for (int step = 0; step < 2_000; step++) {
      int i = random.nextInt(sizes.length);
      long wanted = random.nextInt(8) == 0 ? 0 : Math.max(100, sizes[i]) + 10L * random.nextInt(30);
      if (shares.get(i).tryResize(wanted)) {
        sizes[i] = wanted;
      } else {
        assertThat(sizes[i]).isLessThan(largest(sizes)).isLessThan(wanted);
      }

      assertThat(memory.freeBytes()).isEqualTo(1_000 + largest(sizes) - Arrays.stream(sizes).sum());
      SharedMemory.Share smaller = memory.newShare();
      assertThat(smaller.tryResize(50)).isTrue();
      smaller.close();
    }
  }

  @Test
  void tryResize_nothingIsFree_allowsLessThanABlock() {
    memory.newShare().resize(2_000);
    memory.newShare().resize(2_000);

    assertThat(memory.newShare().tryResize(9)).isTrue();
    assertThat(memory.newShare().tryResize(10)).isFalse();
  }

  @Test
  void resize_afterClose_takesNothing() {
    memory.newShare().resize(2_000);
    SharedMemory.Share late = memory.newShare();
    late.close();

    late.resize(500);

    assertThat(memory.freeBytes()).isEqualTo(1_000);
  }

  private static long largest(long[] sizes) {
    return Arrays.stream(sizes).max().orElseThrow();
  }
}
