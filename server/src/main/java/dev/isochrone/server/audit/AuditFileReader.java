package dev.isochrone.server.audit;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * Feeds files and directories to an {@link AuditVerifier}, which finds changed or missing audit
 * records. It tells the verifier which of two kinds a source is. A node's own log files are checked
 * byte for byte, and together form one source. Any other file is an <b>export</b>, which may have
 * passed through other tools, and is a source by itself.
 */
public final class AuditFileReader {
  private static final int CHUNK = 64 << 10;

  private AuditFileReader() {}

  /**
   * Reads an export, a node's data directory, its audit directory, or all files of a directory of
   * exports.
   */
  public static void read(Path path, AuditVerifier verifier) throws IOException {
    if (!Files.isDirectory(path)) {
      String name = path.toString();
      read(path, AuditFiles.isLogFile(path) ? verifier.files(name) : verifier.export(name));
      return;
    }
    Path inside = path.resolve(AuditLog.DIRECTORY);
    Path directory = Files.isDirectory(inside) ? inside : path;
    List<Path> all;
    try (Stream<Path> listed = Files.list(directory)) {
      all = listed.filter(Files::isRegularFile).sorted().toList();
    }
    if (all.isEmpty()) {
      throw new IOException(directory + " has no files");
    }
    if (directory.equals(inside) || all.stream().anyMatch(AuditFiles::isLogFile)) {
      AuditVerifier.Source ofNode = verifier.files(directory.toString());
      for (Path file : all.stream().filter(AuditFiles::isLogFile).toList()) {
        read(file, ofNode);
      }
    }
    for (Path file : all) {
      if (!AuditFiles.isLogFile(file)) {
        read(file, verifier.export(file.toString()));
      }
    }
  }

  private static void read(Path file, AuditVerifier.Source source) throws IOException {
    source.beginFile(file.toString());
    LineSplitter lines = new LineSplitter();
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      in.mark(2);
      Charset charset = charset(in.readNBytes(2));
      in.reset();
      Reader text = new InputStreamReader(in, charset);
      char[] chunk = new char[CHUNK];
      for (int count = text.read(chunk); count >= 0; count = text.read(chunk)) {
        String part = new String(chunk, 0, count).replace("\ufeff", "");
        lines.split(part.getBytes(StandardCharsets.ISO_8859_1)).forEach(source::accept);
      }
    }
    lines.rest().ifPresent(source::acceptUnterminated);
  }

  /**
   * Guesses a file's charset from its first two bytes: a byte order mark, or the first brace.
   * Records are ASCII, so only UTF-16, as PowerShell writes it, needs decoding.
   */
  private static Charset charset(byte[] start) {
    return switch (HexFormat.of().formatHex(start)) {
      case "fffe", "7b00" -> StandardCharsets.UTF_16LE;
      case "feff", "007b" -> StandardCharsets.UTF_16BE;
      default -> StandardCharsets.ISO_8859_1;
    };
  }
}
