package dev.isochrone.chaos.world.machine;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.isochrone.chaos.world.kernel.Scheduler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A file system in memory that knows the content of each file at its last sync. Names count as
 * durable at once. When its program ends, a copy replaces it, so no dying thread can change it.
 */
public final class Disk {
  static final long TOTAL_BYTES = 100L << 30;

  private static final Configuration UNIX =
      Configuration.unix().toBuilder()
          .setWorkingDirectory("/")
          .setAttributeViews("basic", "posix")
          .setBlockSize(4_096)
          .setMaxCacheSize(0)
          .build();

  private final FileSystem files = Jimfs.newFileSystem(UNIX);

  /** By the file's key, which all its names share. */
  private final Map<Object, byte[]> synced = new HashMap<>();

  private final List<OpenFile> openFiles = new ArrayList<>();
  private double usedFraction = 0.1;

  private record OpenFile(FileChannel channel, Path path) {}

  public Path path(String absolute) {
    return files.getPath(absolute);
  }

  /** Sets how full the disk says that it is. Writes succeed all the same. */
  public void setUsedFraction(double fraction) {
    usedFraction = fraction;
  }

  long freeBytes() {
    return (long) ((1 - usedFraction) * TOTAL_BYTES);
  }

  void onOpened(FileChannel channel, Path path) {
    openFiles.removeIf(file -> !file.channel().isOpen());
    openFiles.add(new OpenFile(channel, path));
  }

  Path pathOf(FileChannel channel) {
    return openFiles.stream()
        .filter(file -> file.channel().equals(channel))
        .findAny()
        .orElseThrow()
        .path();
  }

  /** Makes a file's present content durable, which takes a moment. */
  void sync(Path path) throws IOException {
    boolean isFile = Files.isRegularFile(path);
    Object key = isFile ? key(path) : path;
    byte[] content = isFile ? read(path) : new byte[0];
    Scheduler scheduler = Scheduler.current();
    scheduler.sleep(Duration.ofNanos(scheduler.random().nextLong(100_000, 2_000_000)));
    if (isFile) {
      synced.put(key, content);
    }
  }

  Disk afterKill() {
    return copy(() -> false);
  }

  /** Each file has its present content, or that of its last sync. */
  Disk afterPowerLoss(RandomGenerator random) {
    Disk next = copy(random::nextBoolean);
    try (Stream<Path> all = Files.walk(next.path("/"))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        next.synced.put(key(file), read(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return next;
  }

  private Disk copy(BooleanSupplier losesWrites) {
    Disk next = new Disk();
    next.usedFraction = usedFraction;
    Map<Object, Path> copies = new HashMap<>();
    try (Stream<Path> all = Files.walk(path("/"))) {
      for (Path from : all.toList()) {
        Path to = next.path(from.toString());
        if (Files.isDirectory(from)) {
          Files.createDirectories(to);
        } else if (copies.putIfAbsent(key(from), to) != null) {
          Files.createLink(to, copies.get(key(from)));
        } else {
          byte[] durable = synced.getOrDefault(key(from), new byte[0]);
          Files.write(to, losesWrites.getAsBoolean() ? durable : read(from));
          next.synced.put(key(to), durable);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    close();
    return next;
  }

  /** Also deletes the files, because the product's static cache of open files keeps their paths. */
  void close() {
    try (files) {
      MoreFiles.deleteDirectoryContents(path("/"), RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Object key(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private static byte[] read(Path file) throws IOException {
    boolean isInterrupted = Thread.interrupted();
    try {
      return Files.readAllBytes(file);
    } finally {
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
