package dev.isochrone.wire.file;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The new content of a user's file. Readers see the old or the new content, also after a power
 * loss. Of several writers, the last to commit wins. Not thread-safe.
 *
 * <table>
 *   <caption>What the path names</caption>
 *   <tr><td>nothing<td>a new file, whose mode obeys the umask
 *   <tr><td>a file<td>it keeps its mode, and its group and owner if this user may set them
 *   <tr><td>a symbolic link<td>the link stays, and its target is written
 *   <tr><td>a pipe, a device or an open descriptor<td>it is written directly, so not atomically
 * </table>
 */
public final class FileReplacement implements AutoCloseable {
  private static final String FOR_ALL = "rw-rw-rw-";
  private static final String FOR_OWNER = "rw-------";

  private final Path target;

  /** Becomes the target on commit; empty if the target is written directly. */
  private final Optional<Path> temporary;

  private final FileChannel channel;

  private FileReplacement(Path target, Optional<Path> temporary) throws IOException {
    this.target = target;
    this.temporary = temporary;
    this.channel = FileChannel.open(temporary.orElse(target), WRITE, APPEND);
  }

  /** Replaces the content. The directory must exist. */
  public static void write(Path file, byte[] content) throws IOException {
    write(file, content, FOR_ALL);
  }

  private static void write(Path file, byte[] content, String modeIfNew) throws IOException {
    try (FileReplacement replacement = open(file, modeIfNew)) {
      replacement.stream().write(content);
      replacement.commit();
    }
  }

  /** Like {@link #write}, but only its owner can read a new file. */
  public static void writePrivate(Path file, byte[] content) throws IOException {
    write(file, content, FOR_OWNER);
  }

  /** Begins a long content. If the process ends before the commit, it leaves nothing behind. */
  public static FileReplacement open(Path file) throws IOException {
    FileReplacement replacement = open(file, FOR_ALL);
    replacement.temporary.ifPresent(path -> path.toFile().deleteOnExit());
    return replacement;
  }

  private static FileReplacement open(Path file, String modeIfNew) throws IOException {
    Optional<Path> regular = regularFile(file);
    if (regular.isEmpty()) {
      return new FileReplacement(file, Optional.empty());
    }
    Path target = regular.get();
    String mode = Files.exists(target) ? FOR_OWNER : modeIfNew;
    String prefix = target.getFileName() + ".";
    Path temporary =
        isPosix(target)
            ? Files.createTempFile(
                directory(target),
                prefix,
                ".part",
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)))
            : Files.createTempFile(directory(target), prefix, ".part");
    return new FileReplacement(target, Optional.of(temporary));
  }

  /**
   * Follows symbolic links to a regular file, which need not exist yet. Empty if the path names
   * anything else.
   */
  public static Optional<Path> regularFile(Path file) throws IOException {
    if (isSpecial(file)) {
      return Optional.empty();
    }
    Path path = file;
    while (Files.isSymbolicLink(path)) {
      Path directory = directory(path).toRealPath();
      if (directory.startsWith("/proc")) {
        return Optional.empty(); // Such as /dev/stdout, which a shell has opened for us.
      }
      path = directory.resolve(Files.readSymbolicLink(path));
    }
    return Optional.of(path);
  }

  /**
   * Whether the path names something that exists and is no regular file. Unlike {@link
   * Files#exists}, this fails on a loop of links.
   */
  private static boolean isSpecial(Path file) throws IOException {
    try {
      return !Files.readAttributes(file, BasicFileAttributes.class).isRegularFile();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Takes the content, without a buffer. The caller does not close it. */
  public OutputStream stream() {
    return Channels.newOutputStream(channel);
  }

  /** Makes what was written the content of the file. */
  public void commit() throws IOException {
    if (temporary.isEmpty()) {
      return;
    }
    if (isPosix(target) && Files.exists(target)) {
      copyAccess(Files.readAttributes(target, PosixFileAttributes.class), temporary.get());
    }
    channel.force(true);
    channel.close();
    Files.move(temporary.get(), target, StandardCopyOption.ATOMIC_MOVE);
    if (isPosix(target) && Files.isReadable(directory(target))) {
      try (FileChannel entries = FileChannel.open(directory(target))) {
        entries.force(true);
      }
    }
  }

  private static void copyAccess(PosixFileAttributes from, Path to) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    Set<PosixFilePermission> mode = from.permissions();
    try {
      view.setGroup(from.group());
      view.setOwner(from.owner());
    } catch (FileSystemException e) {
      // Only root may give a file away. Another group must not get the old group's rights.
      if (!view.readAttributes().group().equals(from.group())) {
        mode.removeAll(PosixFilePermissions.fromString("---rwx---"));
      }
    }
    if (!view.readAttributes().permissions().equals(mode)) { // Some file systems have one mode.
      view.setPermissions(mode);
    }
  }

  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static Path directory(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }

  /** Discards the new content, unless it was committed. */
  @Override
  public void close() throws IOException {
    channel.close();
    if (temporary.isPresent()) {
      Files.deleteIfExists(temporary.get());
    }
  }
}
