package dev.isochrone.consensus.ratis;

import static dev.isochrone.consensus.ratis.SegmentContent.SECTOR_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.consensus.ratis.SegmentContent.Rest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tears and damages a segment that Ratis wrote, in every way of a kind. */
class SegmentContentTest {
  private static final List<Integer> BODY_BYTES = List.of(1, 300, 150, 900, 20, 1_100, 60);

  private final List<LogEntryProto> entries = new ArrayList<>();
  private byte[] written = new byte[0];

  @BeforeEach
  void write(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("segment");
    try (var out =
        new SegmentedRaftLogOutputStream(
            file.toFile(), /* append= */ false, 1 << 20, 4_096, ByteBuffer.allocate(4_096))) {
      for (int bytes : BODY_BYTES) {
        ByteString body = ByteString.copyFromUtf8("x".repeat(bytes));
        LogEntryProto entry =
            LogEntryProto.newBuilder()
                .setTerm(3)
                .setIndex(entries.size())
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(body))
                .build();
        out.write(entry);
        entries.add(entry);
      }
    }
    written = Files.readAllBytes(file);
  }

  @Test
  void entries_soundSegment_areThoseWritten() throws IOException {
    assertThat(open(preallocated()).entries()).isEqualTo(entries);
    assertThat(open(preallocated()).rest()).isEqualTo(Rest.NONE);
    assertThat(closed(written).rest()).isEqualTo(Rest.NONE);
  }

  @Test
  void rest_anySectorsOfTheLastSyncMissing_isNeverDamage() {
    Set<Rest> seen = EnumSet.noneOf(Rest.class);
    for (int synced = 0; synced < entries.size(); synced++) {
      int start = open(written).bytesBefore(synced);
      for (int missing = 0; missing < 1 << 6; missing++) {
        byte[] bytes = preallocated();
        for (int at = start; at < bytes.length; at++) {
          bytes[at] = (missing >> (at / SECTOR_BYTES) & 1) == 1 ? 0 : bytes[at];
        }
        assertThat(open(bytes).next()).isGreaterThanOrEqualTo(synced);
        seen.add(open(bytes).rest());
      }
    }
    assertThat(seen).containsExactly(Rest.NONE, Rest.INCOMPLETE, Rest.TORN);
  }

  @Test
  void rest_fileEndsAnywhere_isNeverDamage() {
    for (int length = 0; length < written.length; length++) {
      assertThat(open(Arrays.copyOf(written, length)).rest()).isNotEqualTo(Rest.DAMAGED);
    }
  }

  /** Also in a length, which then reaches into the zeros or beyond the file. */
  @Test
  void rest_anyBitFlipped_isDamage() {
    for (int bit = 0; bit < 8 * written.length; bit++) {
      byte[] bytes = preallocated();
      bytes[bit / 8] ^= (byte) (1 << bit % 8);

      assertThat(open(bytes).rest()).as("bit %d", bit).isEqualTo(Rest.DAMAGED);
    }
  }

  /** Ratis would take the file for an empty one, and delete it. */
  @Test
  void rest_firstSectorLost_isDamage() {
    Arrays.fill(written, 0, SECTOR_BYTES, (byte) 0);

    assertThat(open(written).rest()).isEqualTo(Rest.DAMAGED);
  }

  @Test
  void rest_closedSegmentLacksAnything_isDamage() {
    for (int length = 0; length < written.length; length++) {
      assertThat(closed(Arrays.copyOf(written, length)).rest()).isEqualTo(Rest.DAMAGED);
    }
  }

  private byte[] preallocated() {
    return Arrays.copyOf(written, 4_096);
  }

  private static SegmentContent open(byte[] bytes) {
    return new SegmentContent(bytes, 0, OptionalLong.empty());
  }

  private SegmentContent closed(byte[] bytes) {
    return new SegmentContent(bytes, 0, OptionalLong.of(entries.size() - 1));
  }
}
