package dev.isochrone.chaos.e2e;

import static dev.isochrone.chaos.e2e.UnevenCluster.ONE;
import static dev.isochrone.chaos.e2e.UnevenCluster.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.client.Table;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.Value;
import dev.isochrone.zone.store.record.PartitionMetadata;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that rows bound to one region are in no file of another region. It searches all files for
 * every sequence of 8 bytes of random values. Rows without this restriction prove that the search
 * works.
 */
@Tag("ci")
class ResidencyTest {
  private static final int ROWS = 200;
  private static final int VALUE_BYTES = 24;

  private final RandomGenerator random =
      RandomGeneratorFactory.of("L64X128MixRandom").create(20_261_121);

  @Test
  void residencyDomain_rowsAreInNoFileOfAnotherRegion(@TempDir Path dir) throws Exception {
    List<byte[]> bound;
    List<byte[]> unrestricted;
    try (UnevenCluster cluster = UnevenCluster.start(dir)) {
      bound = put(cluster.client(ONE).table("people"));
      unrestricted = put(cluster.client(ONE).table("cities"));
      RunningCluster.await()
          .until(() -> {
            PartitionMetadata.OutboxMarks outbox = cluster.replica(ONE, 0).metadata().outbox();
            return outbox.last() >= 2 * ROWS && outbox.last() == outbox.trimmed();
          });
      assertThat(cluster.errors()).isEmpty();
    }

    assertThat(windowsFound(dir, ONE, bound)).isEqualTo(windows(bound));
    assertThat(windowsFound(dir, THREE, unrestricted)).isEqualTo(windows(unrestricted));
    assertThat(windowsFound(dir, THREE, bound)).isEmpty();
  }

  private List<byte[]> put(Table table) throws Exception {
    List<byte[]> values = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      values.add(value);
      table.put("FR/" + i, Document.of(Map.of("canary", new Value.Binary(Bytes.wrap(value)))));
    }
    return values;
  }

  /** Returns every sequence of 8 consecutive bytes of the values. */
  private static Set<Long> windows(List<byte[]> values) {
    Set<Long> windows = new HashSet<>();
    values.forEach(value -> addWindows(value, windows));
    return windows;
  }

  private static void addWindows(byte[] bytes, Set<Long> windows) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    for (int at = 0; at + Long.BYTES <= bytes.length; at++) {
      windows.add(buffer.getLong(at));
    }
  }

  /** Returns the sequences that occur in any file of the region's nodes. */
  private static Set<Long> windowsFound(Path dir, Region region, List<byte[]> values)
      throws IOException {
    Set<Long> sequences = windows(values);
    Set<Long> found = new HashSet<>();
    try (Stream<Path> files = Files.walk(dir)) {
      files
          .filter(Files::isRegularFile)
          .filter(file -> dir.relativize(file).startsWith(nodeOf(dir, file, region)))
          .forEach(file -> search(file, sequences, found));
    }
    return found;
  }

  private static Path nodeOf(Path dir, Path file, Region region) {
    Path node = dir.relativize(file).getName(0);
    return node.toString().startsWith(region.name() + "-") ? node : Path.of("another region");
  }

  private static void search(Path file, Set<Long> sequences, Set<Long> found) {
    try {
      ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
      for (int at = 0; at + Long.BYTES <= content.limit(); at++) {
        Long window = content.getLong(at);
        if (sequences.contains(window)) {
          found.add(window);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
