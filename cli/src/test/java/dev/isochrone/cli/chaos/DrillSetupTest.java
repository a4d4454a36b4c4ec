package dev.isochrone.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillSetupTest {
  @Test
  void checksum_otherJarClassOrOption_differs(@TempDir Path lib, @TempDir Path classes)
      throws IOException {
    Path jar = Files.writeString(lib.resolve("a.jar"), "1");
    Path type = Files.writeString(classes.resolve("A.class"), "1");
    String classPath = jar + File.pathSeparator + classes;
    String first = DrillSetup.checksum(classPath, "");

    assertThat(DrillSetup.checksum(classPath, "-Xmx1g")).isNotEqualTo(first);
    for (Path file : List.of(jar, type)) {
      Files.writeString(file, "2");
      assertThat(DrillSetup.checksum(classPath, "")).isNotEqualTo(first);
      Files.writeString(file, "1");
      assertThat(DrillSetup.checksum(classPath, "")).isEqualTo(first);
    }
  }
}
