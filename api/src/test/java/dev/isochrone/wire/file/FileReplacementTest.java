package dev.isochrone.wire.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class FileReplacementTest {
  private static final byte[] NEW = "new".getBytes(UTF_8);

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {"rw-------", "rw-rw-rw-", "r--r-----"})
  void write_existingFile_keepsItsMode(String mode) throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "the old content");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));

    FileReplacement.write(file, NEW);

    assertThat(file).hasContent("new");
    assertThat(mode(file)).isEqualTo(mode);
  }

  @Test
  void write_fileOfAnotherUser_keepsItsOwnerAndGroup() throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    try {
      Files.setAttribute(file, "unix:gid", 4322);
      Files.setAttribute(file, "unix:uid", 4321);
    } catch (FileSystemException e) {
      Assumptions.abort("only root with its capabilities may give a file away");
    }

    FileReplacement.write(file, NEW);

    assertThat(file).hasContent("new");
    assertThat(Files.readAttributes(file, "unix:uid,gid"))
        .isEqualTo(Map.of("uid", 4321, "gid", 4322));
    assertThat(mode(file)).isEqualTo("rw-r-----");
  }

  @Test
  void write_newFile_obeysTheUmaskUnlessPrivate() throws IOException {
    FileReplacement.write(dir.resolve("plain"), NEW);
    FileReplacement.writePrivate(dir.resolve("private"), NEW);

    assertThat(mode(dir.resolve("plain"))).isEqualTo(mode(Files.createFile(dir.resolve("other"))));
    assertThat(mode(dir.resolve("private"))).isEqualTo("rw-------");
  }

  @Test
  void write_links_createsAndThenReplacesTheirTarget() throws IOException {
    Path inner = Files.createDirectory(dir.resolve("sub")).resolve("inner");
    Files.createSymbolicLink(inner, Path.of("../target"));
    Path outer = Files.createSymbolicLink(dir.resolve("outer"), Path.of("sub/inner"));

    FileReplacement.write(outer, "first".getBytes(UTF_8));
    FileReplacement.write(outer, NEW);

    assertThat(outer).isSymbolicLink();
    assertThat(inner).isSymbolicLink();
    assertThat(dir.resolve("target")).hasContent("new");
  }

  @Test
  void write_loopOfLinks_fails() throws IOException {
    Path loop = Files.createSymbolicLink(dir.resolve("loop"), Path.of("loop"));

    assertThatThrownBy(() -> FileReplacement.write(loop, NEW)).isInstanceOf(IOException.class);
  }

  @Test
  void write_pipe_reachesItsReader() throws Exception {
    Path pipe = dir.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    // Opened for both directions, a pipe does not wait for its other end.
    try (InputStream in =
        Channels.newInputStream(
            FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE))) {
      FileReplacement.write(pipe, NEW);

      assertThat(Files.isRegularFile(pipe)).isFalse();
      assertThat(in.readNBytes(NEW.length)).isEqualTo(NEW);
    }
  }

  @Test
  void write_openDescriptor_appendsToItsFile() throws Exception {
    Path file = Files.writeString(dir.resolve("file"), "old ");
    Process holder =
        new ProcessBuilder("cat")
            .redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile()))
            .start();
    try {
      FileReplacement.write(Path.of("/proc/" + holder.pid() + "/fd/1"), NEW);
    } finally {
      holder.destroy();
    }

    assertThat(file).hasContent("old new");
  }

  @Test
  void commit_severalWriters_lastWinsWhollyAndNothingElseStays() throws IOException {
    Path file = Files.writeString(dir.resolve("file"), "old");
    try (FileReplacement first = FileReplacement.open(file);
        FileReplacement second = FileReplacement.open(file);
        FileReplacement failed = FileReplacement.open(file)) {
      first.stream().write("the first".getBytes(UTF_8));
      second.stream().write(NEW);
      failed.stream().write("half".getBytes(UTF_8));
      assertThat(file).hasContent("old");

      first.commit();
      assertThat(file).hasContent("the first");
      second.commit();
    }

    assertThat(file).hasContent("new");
    assertThat(dir.toFile().list()).containsExactly("file");
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
