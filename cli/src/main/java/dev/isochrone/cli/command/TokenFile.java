package dev.isochrone.cli.command;

import dev.isochrone.client.ClientConfig;
import dev.isochrone.wire.file.FileReplacement;
import dev.isochrone.wire.grpc.Address;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The file with the token that commands send.
 *
 * @param isNamed whether the user has named the file; then it must exist
 */
public record TokenFile(Path path, boolean isNamed) {
  /**
   * The file that a login at this endpoint writes. Each endpoint has its own, so that a token never
   * goes to another cluster.
   */
  static TokenFile ofEndpoint(Address endpoint) {
    String state = Objects.requireNonNullElse(System.getenv("XDG_STATE_HOME"), "");
    Path home =
        Path.of(Objects.requireNonNullElse(System.getenv("HOME"), System.getProperty("user.home")));
    Path directory = state.isEmpty() ? home.resolve(".local").resolve("state") : Path.of(state);
    String name =
        URLEncoder.encode(endpoint.host(), StandardCharsets.UTF_8)
            + "_"
            + endpoint.port()
            + ".token";
    return new TokenFile(directory.resolve("isochrone").resolve(name), /* isNamed= */ false);
  }

  /** Whether commands send this token. Without a login, the default file does not exist. */
  boolean isInUse() {
    return isNamed || Files.exists(path);
  }

  /** Returns a copy of the configuration that sends the file's current token. */
  ClientConfig applyTo(ClientConfig config) throws InputException {
    try {
      return config.withTokenFile(path);
    } catch (FileSystemException e) {
      // The message omits a name that the user gave, because it may be the token itself.
      throw new InputException(
          (isNamed ? "the file that --token-file or ISOCHRONE_TOKEN_FILE names" : path.toString())
              + " can't be read; 'isochrone login' writes it");
    } catch (IOException e) {
      throw new InputException(FileErrors.describe(e));
    }
  }

  /** Replaces the token, and returns the path. At most the file's owner and group can read it. */
  public Path write(String token) throws IOException {
    Path directory = Objects.requireNonNull(path.toAbsolutePath().getParent());
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
    }
    if (Files.isRegularFile(path)) {
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
      if (mode.remove(PosixFilePermission.OTHERS_READ)) {
        Files.setPosixFilePermissions(path, mode);
      }
    }
    FileReplacement.writePrivate(path, (token + "\n").getBytes(StandardCharsets.UTF_8));
    return path;
  }

  /** Deletes the token, but not a link to it, and returns whether there was one. */
  public boolean delete() throws IOException {
    Optional<Path> file = FileReplacement.regularFile(path);
    return file.isPresent() && Files.deleteIfExists(file.get());
  }
}
