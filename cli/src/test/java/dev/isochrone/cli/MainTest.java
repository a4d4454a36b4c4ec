package dev.isochrone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class MainTest {
  @Test
  void describe_errorOfAFile_namesPathAndCause() {
    assertThat(Main.describe(new NoSuchFileException("a/b")))
        .isEqualTo("a/b: no such file or directory");
    assertThat(Main.describe(new AccessDeniedException("a/b"))).isEqualTo("a/b: permission denied");
    assertThat(Main.describe(new FileSystemException("a/b", null, "Read-only file system")))
        .isEqualTo("a/b: Read-only file system");
    assertThat(Main.describe(new IOException("port 7400 is in use")))
        .isEqualTo("port 7400 is in use");
  }
}
