package dev.isochrone.backup.store;

import dev.isochrone.server.disk.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory. Its file system must have hard links, which create a file only if it is missing. */
record DirectoryStore(Path root) implements ObjectStore {
  /** Ends the name of a file that is being written. */
  private static final String UNFINISHED = ".part";

  @Override
  public boolean create(String name, byte[] content) throws IOException {
    Path file = root.resolve(name).toAbsolutePath();
    Path folder = Objects.requireNonNull(file.getParent());
    createFolder(folder);
    Path part = Files.createTempFile(folder, file.getFileName() + ".", UNFINISHED);
    try {
      Files.write(part, content, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
      Files.createLink(file, part);
    } catch (FileAlreadyExistsException e) {
      return false;
    } catch (FileSystemException e) {
      throw e;
    } catch (IOException e) { // The error of a full disk names no file.
      throw new IOException(file + ": " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(part);
    }
    DurableFile.sync(folder);
    return true;
  }

  private static void createFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Path parent = Objects.requireNonNull(folder.getParent());
      createFolder(parent);
      Files.createDirectories(folder);
      DurableFile.sync(parent);
    }
  }

  @Override
  public Optional<byte[]> read(String name) throws IOException {
    try {
      return Optional.of(Files.readAllBytes(root.resolve(name)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Reads no attributes, because another process may delete files meanwhile. */
  @Override
  public List<String> list(String folder) throws IOException {
    try (Stream<Path> files = Files.list(root.resolve(folder))) {
      return files.map(file -> folder + "/" + file.getFileName()).sorted().toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(root.resolve(name));
  }

  @Override
  public void close() {}

  @Override
  public String toString() {
    return root.toString();
  }
}
