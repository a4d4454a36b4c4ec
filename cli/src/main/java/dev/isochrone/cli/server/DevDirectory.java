package dev.isochrone.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.local.LocalCertificates;
import dev.isochrone.server.certificate.CertificateFiles;
import dev.isochrone.server.disk.DurableFile;
import dev.isochrone.server.disk.IdentityFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The directory of a database for development, which this process has locked. */
final class DevDirectory implements AutoCloseable {
  /** Marks the directory. The lock on it ends with the process, also after a kill. */
  private static final String LOCK = "dev.lock";

  private static final String REGIONS = "regions";
  private static final Duration RENEW_BEFORE = Duration.ofDays(90);

  private final Path root;
  private final FileChannel lock;

  private DevDirectory(Path root, FileChannel lock) {
    this.root = root;
    this.lock = lock;
  }

  /** Opens or creates the directory. Refuses it if it is in use, or has other files. */
  static DevDirectory open(Path root) throws IOException, InputException {
    refuseForeign(root);
    FileChannel lock =
        FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new InputException(
          "another 'isochrone dev' uses " + root + "; stop it, or choose another --dir and --port");
    }
    return new DevDirectory(root, lock);
  }

  private static void refuseForeign(Path root) throws IOException, InputException {
    List<String> names;
    try (Stream<Path> files =
        Files.list(Files.isDirectory(root) ? root : Files.createDirectories(root))) {
      names =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> !name.startsWith(".") && !name.equals("lost+found"))
              .toList();
    }
    if (names.contains(IdentityFile.NAME)) {
      throw new InputException(
          root
              + " has the data of a cluster's server. Start that server with its configuration, which the image expects at /etc/isochrone/server.yaml");
    } else if (!names.isEmpty() && !names.contains(LOCK)) {
      throw new InputException(
          root
              + " has other files than a database for development; choose an empty --dir, or start the server that owns them with its configuration");
    }
  }

  /** The regions of the first start, or none before it. */
  List<String> regions() throws IOException {
    Path file = root.resolve(REGIONS);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  void noteRegions(List<String> regions) throws IOException {
    if (regions().isEmpty()) {
      DurableFile.replace(
          root.resolve(REGIONS), (String.join("\n", regions) + "\n").getBytes(UTF_8));
    }
  }

  Path passwordFile() {
    return root.resolve("password");
  }

  /** Whether an earlier start used TLS. Access control is on since then, and needs it. */
  boolean hasTls() {
    return Files.exists(root.resolve("tls"));
  }

  /**
   * Deletes the certificates if they expire soon or a kill left them incomplete. The start then
   * creates new ones.
   */
  void deleteUnusableCertificates(Instant now) throws IOException {
    if (hasTls() && !hasCertificatesUntil(now.plus(RENEW_BEFORE))) {
      MoreFiles.deleteDirectoryContents(root.resolve("tls"), RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  private boolean hasCertificatesUntil(Instant end) {
    try {
      X509Certificate writtenLast =
          CertificateFiles.of(root.resolve("tls")).certificate(LocalCertificates.CLIENT);
      return writtenLast.getNotAfter().toInstant().isAfter(end);
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
