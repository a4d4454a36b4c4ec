package dev.isochrone.chaos.world.machine;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.isochrone.chaos.world.kernel.Scheduler;
import dev.isochrone.model.bytes.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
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
  private final Map<Object, Synced> synced = new HashMap<>();

  private long syncs;

  private final List<OpenFile> openFiles = new ArrayList<>();
  private double usedFraction = 0.1;

  private record OpenFile(FileChannel channel, Path path) {}

  /** The content of a file, and the number of its sync, because syncs can overtake each other. */
  private record Synced(long number, Bytes content) {
    static final Synced NEVER = new Synced(0, Bytes.EMPTY);
  }

  public Path path(String absolute) {
    return files.getPath(absolute);
  }

  /** Writes a file that only its owner can read. */
  public void install(String absolute, byte[] content) throws IOException {
    Files.setPosixFilePermissions(
        Files.write(path(absolute), content), PosixFilePermissions.fromString("rw-------"));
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
    Synced begun = isFile ? new Synced(++syncs, Bytes.wrap(read(path))) : Synced.NEVER;
    Scheduler scheduler = Scheduler.current();
    scheduler.sleep(Duration.ofNanos(scheduler.random().nextLong(100_000, 2_000_000)));
    if (isFile) {
      synced.merge(key, begun, BinaryOperator.maxBy(Comparator.comparingLong(Synced::number)));
    }
  }

  /** A copy with all writes, of which the same ones are durable. */
  Disk copy() {
    return copy((durable, present) -> present);
  }

  /** A copy in which all that has survived is durable. */
  Disk afterPowerLoss(RandomGenerator random) {
    Disk next = copy((durable, present) -> survivor(durable, present, random));
    try (Stream<Path> all = Files.walk(next.path("/"))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        next.synced.put(key(file), new Synced(0, Bytes.wrap(read(file))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return next;
  }

  /** A file keeps its last sync, or all its writes, or a part of what was appended since. */
  private static byte[] survivor(byte[] durable, byte[] present, RandomGenerator random) {
    boolean hasOnlyGrown = Arrays.mismatch(durable, present) == durable.length;
    return switch (random.nextInt(hasOnlyGrown ? 3 : 2)) {
      case 0 -> durable;
      case 1 -> present;
      default -> Arrays.copyOf(present, random.nextInt(durable.length, present.length));
    };
  }

  private Disk copy(BinaryOperator<byte[]> survivor) {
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
          Bytes durable = synced.getOrDefault(key(from), Synced.NEVER).content();
          Files.write(to, survivor.apply(durable.toArray(), read(from)));
          next.synced.put(key(to), new Synced(0, durable));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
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
