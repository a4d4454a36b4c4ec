package dev.isochrone.wire.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the parsed content of files and reloads it when a file changes. Changes are detected on
 * use, which for TLS is once per handshake; compared to that, reading the file attributes costs
 * nothing. If the new files are invalid, the previous content stays active. Thread-safe.
 */
final class ReloadedFiles<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedFiles.class);

  /** Reads and parses the files. */
  interface Loader<T> {
    T load() throws TlsFileException;
  }

  /**
   * The parsed content and the file attributes at the time of reading; the content is an earlier
   * one if the files were unusable.
   */
  private record Loaded<T>(List<Object> attributes, T value, boolean isUsable) {}

  private final List<Path> files;
  private final Loader<T> loader;
  private volatile Loaded<T> loaded;

  private ReloadedFiles(List<Path> files, Loader<T> loader, Loaded<T> first) {
    this.files = files;
    this.loader = loader;
    this.loaded = first;
  }

  static <T> ReloadedFiles<T> open(List<Path> files, Loader<T> loader) throws TlsFileException {
    // Before reading, so that a concurrent change is noticed later.
    List<Object> attributes = attributes(files);
    return new ReloadedFiles<>(
        files, loader, new Loaded<>(attributes, loader.load(), /* isUsable= */ true));
  }

  /** Returns the current content, or the last valid one. */
  T current() {
    Loaded<T> previous = loaded;
    return attributes(files).equals(previous.attributes()) ? previous.value() : reload();
  }

  /** Whether the files are valid as they are now. */
  boolean isUsable() {
    T unused = current();
    return loaded.isUsable();
  }

  private synchronized T reload() {
    Loaded<T> previous = loaded;
    List<Object> attributes = attributes(files);
    if (attributes.equals(previous.attributes())) {
      return previous.value(); // Another thread has already reloaded them.
    }
    try {
      loaded = new Loaded<>(attributes, loader.load(), /* isUsable= */ true);
      LOG.info("reloaded {}", files);
    } catch (TlsFileException e) {
      // Often only one of two files was replaced so far; the change of the other triggers a reload.
      LOG.warn("reload failed, keeping the previous content: {}", e.getMessage());
      loaded = new Loaded<>(attributes, previous.value(), /* isUsable= */ false);
    }
    return loaded.value();
  }

  private static List<Object> attributes(List<Path> files) {
    List<Object> attributes = new ArrayList<>();
    for (Path file : files) {
      try {
        BasicFileAttributes fileAttributes = Files.readAttributes(file, BasicFileAttributes.class);
        attributes.add(fileAttributes.lastModifiedTime());
        attributes.add(fileAttributes.size());
        attributes.add(String.valueOf(fileAttributes.fileKey()));
      } catch (IOException e) {
        attributes.add("absent");
      }
    }
    return attributes;
  }
}
