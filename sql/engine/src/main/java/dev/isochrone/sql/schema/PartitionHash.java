package dev.isochrone.sql.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hash of {@code PARTITION BY HASH}: Bob Jenkins's lookup3, seeded and combined as in
 * PostgreSQL. A dump names the partition of each row, so both systems must agree.
 */
public final class PartitionHash {
  private static final long SEED = 0x7A5B22367996DCFDL;
  private static final long COMBINER = 0x49A0F4DD15E5A8E3L;
  private static final int START = 0x9E3779B9 + 3_923_095;
  private static final int BLOCK_BYTES = 12;
  private static final int[] MIX_ROTATIONS = {4, 6, 8, 16, 19, 4};
  private static final int[] FINAL_ROTATIONS = {14, 11, 25, 16, 4, 14, 24};

  private PartitionHash() {}

  public static boolean canHash(Type type) {
    return Stream.of(Types.INT2, Types.INT4, Types.INT8, Types.TEXT, Types.VARCHAR, Types.UUID)
            .anyMatch(type::is)
        && type.rules().isDeterministic();
  }

  /** The hash of a value of the partitioning column, whose remainder chooses the partition. */
  static long of(@Nullable Object value) {
    return value == null ? 0 : hash(bytesOf(value)) + COMBINER;
  }

  private static byte[] bytesOf(Object value) {
    if (value instanceof Long number) {
      // PostgreSQL folds a bigint into 32 bits, so that equal integers of all sizes have the same
      // hash.
      int high = (int) (number >> Integer.SIZE);
      return ByteBuffer.allocate(Integer.BYTES)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putInt(number.intValue() ^ (number < 0 ? ~high : high))
          .array();
    } else if (value instanceof UUID uuid) {
      return ByteBuffer.allocate(2 * Long.BYTES)
          .putLong(uuid.getMostSignificantBits())
          .putLong(uuid.getLeastSignificantBits())
          .array();
    }
    return ((String) value).getBytes(UTF_8);
  }

  private static long hash(byte[] bytes) {
    int start = START + bytes.length;
    int[] state = {start + (int) (SEED >>> Integer.SIZE), start + (int) SEED, start};
    mix(state);
    int whole = bytes.length / BLOCK_BYTES;
    ByteBuffer in =
        ByteBuffer.wrap(Arrays.copyOf(bytes, (whole + 1) * BLOCK_BYTES))
            .order(ByteOrder.LITTLE_ENDIAN);
    for (int block = 0; block <= whole; block++) {
      state[0] += in.getInt();
      state[1] += in.getInt();
      state[2] += in.getInt() << (block == whole ? Byte.SIZE : 0);
      if (block < whole) {
        mix(state);
      }
    }
    for (int i = 0; i < FINAL_ROTATIONS.length; i++) {
      int source = state[(i + 1) % 3];
      state[(i + 2) % 3] =
          (state[(i + 2) % 3] ^ source) - Integer.rotateLeft(source, FINAL_ROTATIONS[i]);
    }
    return ((long) state[1] << Integer.SIZE) | Integer.toUnsignedLong(state[2]);
  }

  private static void mix(int[] state) {
    for (int i = 0; i < MIX_ROTATIONS.length; i++) {
      int source = state[(i + 2) % 3];
      state[i % 3] = (state[i % 3] - source) ^ Integer.rotateLeft(source, MIX_ROTATIONS[i]);
      state[(i + 2) % 3] += state[(i + 1) % 3];
    }
  }
}
