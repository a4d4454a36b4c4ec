package dev.isochrone.region.store;

import static dev.isochrone.region.store.DirectoryGoldenTest.file;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class GoldenChecksumsTest {
  @Test
  void goldenFiles_areUnchanged() throws Exception {
    List<String> sums = new String(file("SHA256SUMS"), StandardCharsets.UTF_8).lines().toList();
    assertThat(sums).hasSizeGreaterThanOrEqualTo(41);
    for (String line : sums) {
      String name = line.substring(line.lastIndexOf(' ') + 1);
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(file(name));
      assertThat(HexFormat.of().formatHex(digest) + "  " + name)
          .as("%s was changed; golden files never are", name)
          .isEqualTo(line);
    }
  }
}
