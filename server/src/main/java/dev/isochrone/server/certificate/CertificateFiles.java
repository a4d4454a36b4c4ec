package dev.isochrone.server.certificate;

import dev.isochrone.server.certificate.Authority.Issued;
import dev.isochrone.server.certificate.Authority.Validity;
import dev.isochrone.wire.file.FileReplacement;
import dev.isochrone.wire.tls.Pem;
import dev.isochrone.wire.tls.Revocations;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Writes certificates and keys as files and never overwrites one of them. Only the owner can read
 * keys. A failed write leaves no files behind. Not thread-safe.
 */
public final class CertificateFiles {
  /** File name of the authority for nodes. */
  public static final String NODES = "ca";

  /** File name of the authority for clients. */
  public static final String CLIENTS = "client-ca";

  private static final String REVOKED = "revoked.crl";
  private static final String CERTIFICATE = ".crt";
  private static final String KEY = ".key";

  private final Path dir;

  /** The content of a file, and whether only the owner may read it. */
  private record Content(String pem, boolean secret) {
    static Content of(PrivateKey key) {
      return new Content(Pem.encode(key), /* secret= */ true);
    }

    static Content of(X509Certificate certificate) {
      return new Content(Pem.encode(certificate), /* secret= */ false);
    }
  }

  private CertificateFiles(Path dir) {
    this.dir = dir;
  }

  /** Files in this directory, which is created by the first write. */
  public static CertificateFiles of(Path dir) {
    return new CertificateFiles(dir);
  }

  /**
   * Creates both authorities: {@code ca.crt} and {@code ca.key} for nodes, {@code client-ca.crt}
   * and {@code client-ca.key} for clients.
   *
   * @return the written files
   * @throws IOException if one of the files exists or can't be written
   */
  public List<Path> createAuthorities(String name, Validity validity) throws IOException {
    Authority nodes = Authority.create(name + " nodes", validity);
    Authority clients = Authority.create(name + " clients", validity);
    Map<Path, Content> files = new LinkedHashMap<>();
    files.put(file(NODES, KEY), Content.of(nodes.key()));
    files.put(file(NODES, CERTIFICATE), Content.of(nodes.certificate()));
    files.put(file(CLIENTS, KEY), Content.of(clients.key()));
    files.put(file(CLIENTS, CERTIFICATE), Content.of(clients.certificate()));
    return write(files);
  }

  /**
   * Reads an authority of this directory.
   *
   * @param authorityName {@link #NODES} or {@link #CLIENTS}
   * @throws IOException if its files are missing or invalid
   */
  public Authority authority(String authorityName) throws IOException {
    return new Authority(certificate(authorityName), Pem.key(file(authorityName, KEY)));
  }

  /** Whether a certificate or key with this name exists. */
  public boolean has(String name) {
    return Files.exists(file(name, CERTIFICATE)) || Files.exists(file(name, KEY));
  }

  /** Reads an authority's certificate; its key is not needed. */
  public X509Certificate certificate(String authorityName) throws IOException {
    return Pem.certificates(file(authorityName, CERTIFICATE)).get(0);
  }

  /**
   * Writes a certificate and its key as {@code name.crt} and {@code name.key}, and the certificates
   * of the given authorities if they are missing.
   *
   * @return the written files
   * @throws IOException if a different file with such a name exists, or writing fails
   */
  public List<Path> add(String name, Issued issued, Map<String, X509Certificate> authorities)
      throws IOException {
    if (name.equals(NODES) || name.equals(CLIENTS)) {
      throw new IllegalArgumentException(
          "'" + name + "' is reserved for the files of the authorities; choose another name");
    }
    Map<Path, Content> files = new LinkedHashMap<>();
    files.put(file(name, KEY), Content.of(issued.key()));
    files.put(file(name, CERTIFICATE), Content.of(issued.certificate()));
    for (Map.Entry<String, X509Certificate> authority : authorities.entrySet()) {
      Path file = file(authority.getKey(), CERTIFICATE);
      if (!Files.exists(file)) {
        files.put(file, Content.of(authority.getValue()));
      } else if (!Pem.certificates(file).get(0).equals(authority.getValue())) {
        throw new IOException(file + " belongs to another authority; choose another directory");
      }
    }
    return write(files);
  }

  /**
   * Adds certificates to {@code revoked.crl}, which has a list of each authority, and creates that
   * file if it is missing.
   *
   * @return the file
   * @throws IllegalArgumentException if neither authority has issued one of the certificates
   */
  public Path revoke(List<X509Certificate> certificates, Instant now) throws IOException {
    List<Authority> authorities = List.of(authority(NODES), authority(CLIENTS));
    for (X509Certificate certificate : certificates) {
      if (authorities.stream().noneMatch(authority -> authority.hasIssued(certificate))) {
        throw new IllegalArgumentException(
            certificate.getSubjectX500Principal() + " was not issued by an authority in " + dir);
      }
    }
    Path file = dir.resolve(REVOKED);
    // Two revocations at once would lose one of them. A file lock excludes only other processes.
    synchronized (CertificateFiles.class) {
      try (FileChannel lock =
          FileChannel.open(
              dir.resolve(REVOKED + ".lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.WRITE)) {
        var _ = lock.lock(); // Ends with the channel.
        addRevocations(file, authorities, certificates, now);
      }
    }
    return file;
  }

  private static void addRevocations(
      Path file, List<Authority> authorities, List<X509Certificate> certificates, Instant now)
      throws IOException {
    List<X509CRL> before = Files.exists(file) ? Revocations.read(file) : List.of();
    StringBuilder text = new StringBuilder();
    for (Authority authority : authorities) {
      SortedMap<BigInteger, Instant> revoked = revokedBy(authority, before);
      certificates.stream()
          .filter(authority::hasIssued)
          .forEach(certificate -> revoked.putIfAbsent(certificate.getSerialNumber(), now));
      text.append(Pem.encodeRevocationList(authority.revocationList(revoked, now)));
    }
    FileReplacement.write(file, text.toString().getBytes(StandardCharsets.US_ASCII));
  }

  private static SortedMap<BigInteger, Instant> revokedBy(
      Authority authority, List<X509CRL> lists) {
    SortedMap<BigInteger, Instant> revoked = new TreeMap<>();
    lists.stream()
        .filter(list ->
            list.getIssuerX500Principal().equals(authority.certificate().getSubjectX500Principal()))
        .flatMap(list -> Stream.ofNullable(list.getRevokedCertificates()))
        .flatMap(Set::stream)
        .forEach(
            entry -> revoked.put(entry.getSerialNumber(), entry.getRevocationDate().toInstant()));
    return revoked;
  }

  private Path file(String name, String suffix) {
    return dir.resolve(name + suffix);
  }

  private List<Path> write(Map<Path, Content> contents) throws IOException {
    for (Path file : contents.keySet()) {
      if (Files.exists(file)) {
        throw alreadyExists(file);
      }
    }
    Files.createDirectories(dir);
    List<Path> written = new ArrayList<>();
    try {
      for (Map.Entry<Path, Content> content : contents.entrySet()) {
        create(content.getKey(), content.getValue(), written);
      }
    } catch (IOException e) {
      for (Path file : written) {
        Files.deleteIfExists(file);
      }
      throw e;
    }
    return written;
  }

  private static void create(Path file, Content content, List<Path> written) throws IOException {
    Set<OpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (SeekableByteChannel out =
        Files.newByteChannel(file, options, permissions(file, content.secret()))) {
      written.add(file);
      ByteBuffer bytes = ByteBuffer.wrap(content.pem().getBytes(StandardCharsets.US_ASCII));
      while (bytes.hasRemaining()) {
        var _ = out.write(bytes);
      }
    } catch (FileAlreadyExistsException e) {
      throw alreadyExists(file);
    }
  }

  /** Set when the file is created, so that a key is never readable by others. */
  private static FileAttribute<?>[] permissions(Path file, boolean secret) {
    if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return new FileAttribute<?>[0];
    }
    return new FileAttribute<?>[] {
      PosixFilePermissions.asFileAttribute(
          PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--"))
    };
  }

  private static IOException alreadyExists(Path file) {
    return new IOException(
        file + " already exists and is not overwritten; move it away, or choose another --out");
  }
}
