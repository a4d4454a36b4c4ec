package dev.isochrone.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A random text to plant in values, and the search for it in files: raw, in hex and in base64.
 *
 * @param text one character for each byte
 */
public record Canary(String text) {

  public static Canary random() {
    return new Canary("canary" + UUID.randomUUID().toString().replace("-", ""));
  }

  /** Stands for a secret that the test can't choose: its last 16 bytes. */
  public static Canary endOf(byte[] secret) {
    return new Canary(new String(secret, secret.length - 16, 16, StandardCharsets.ISO_8859_1));
  }

  /** Returns the files below a directory that contain the text. Servers may be running. */
  public List<Path> findIn(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try {
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.list(directory)) {
          for (Path file : files.sorted().toList()) {
            found.addAll(findIn(file));
          }
        }
      } else if (isIn(Files.readAllBytes(directory))) {
        found.add(directory);
      }
    } catch (NoSuchFileException e) {
      // Deleted meanwhile.
    }
    return found;
  }

  /** Whether the bytes contain the text in any of its forms. */
  public boolean isIn(byte[] bytes) {
    String content = new String(bytes, StandardCharsets.ISO_8859_1);
    return forms().stream().anyMatch(content::contains);
  }

  private List<String> forms() {
    byte[] raw = text.getBytes(StandardCharsets.ISO_8859_1);
    List<String> forms = new ArrayList<>();
    forms.add(text);
    forms.add(HexFormat.of().formatHex(raw));
    forms.add(HexFormat.of().withUpperCase().formatHex(raw));
    for (int skipped = 0; skipped < 3; skipped++) { // Base64 depends on the offset.
      byte[] groups = Arrays.copyOfRange(raw, skipped, raw.length - (raw.length - skipped) % 3);
      forms.add(Base64.getEncoder().encodeToString(groups));
    }
    return forms;
  }
}
