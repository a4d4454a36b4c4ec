package dev.isochrone.local.deployment;

import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The hosts file of one server, which its JVM uses instead of a name service ({@code
 * -Djdk.net.hosts.file}). Each server has its own file, so that the same name can lead to a
 * different proxy for each of them.
 *
 * @param addresses addresses by name; other names are unknown to the server
 */
public record HostsFile(SortedMap<String, String> addresses) {
  private static final String LOCALHOST = "localhost";

  public HostsFile {
    addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    addresses.forEach((name, address) -> {
      if (isInvalid(name) || isInvalid(address)) {
        throw new IllegalArgumentException(
            "'" + address + " " + name + "' is not a valid line of a hosts file");
      }
    });
  }

  /** Returns a file that only contains {@code localhost}. */
  public static HostsFile ofLocalhost() {
    return new HostsFile(new TreeMap<>()).with(LOCALHOST, "127.0.0.1");
  }

  /** Returns the file with this address for a name. */
  public HostsFile with(String name, String address) {
    SortedMap<String, String> more = new TreeMap<>(addresses);
    more.put(name, address);
    return new HostsFile(more);
  }

  /** Returns the file with all addresses of the other one for names that are missing here. */
  HostsFile withMissing(HostsFile other) {
    SortedMap<String, String> more = new TreeMap<>(other.addresses());
    more.putAll(addresses);
    return new HostsFile(more);
  }

  /** Reads a file written by {@link #write}. */
  public static HostsFile read(Path file) throws IOException {
    SortedMap<String, String> addresses = new TreeMap<>();
    for (String line : Files.readAllLines(file, StandardCharsets.US_ASCII)) {
      String[] words = line.replaceFirst("#.*", "").strip().split("\\s+", -1);
      for (int i = 1; i < words.length; i++) {
        addresses.put(words[i], words[0]);
      }
    }
    return new HostsFile(addresses);
  }

  /** Replaces the file atomically: a JVM reads either the old or the new content. */
  public void write(Path file) throws IOException {
    FileReplacement.write(file, text().getBytes(StandardCharsets.US_ASCII));
  }

  private String text() {
    return addresses.entrySet().stream()
        .map(entry -> entry.getValue() + " " + entry.getKey() + "\n")
        .collect(Collectors.joining());
  }

  private static boolean isInvalid(String text) {
    return text.isEmpty() || text.chars().anyMatch(c -> c <= ' ' || c == '#' || c > '~');
  }
}
