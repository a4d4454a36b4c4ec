package dev.isochrone.client;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.ChecksummedFormat;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.placement.Directory;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Stores the cluster directory in a file of the client. Several processes may share the file; each
 * reads what one of them has written completely.
 */
record DirectoryFile(Path file) {
  private static final ChecksummedFormat FORMAT = new ChecksummedFormat("cluster directory", 1);
  private static final long BYTES_MAX = 64L << 20;

  /**
   * Loads the last saved directory; empty if there is no file.
   *
   * @throws IOException if the file is damaged, contains something else or can't be read
   */
  Optional<Directory> load() throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
      throw new IOException("the file does not contain a cluster directory");
    }
    try {
      return Optional.of(decode(Bytes.wrap(Files.readAllBytes(file))));
    } catch (FormatException | InvalidProtocolBufferException e) {
      throw new IOException("the file is damaged: " + e.getMessage(), e);
    } catch (RefusedException e) {
      throw new IOException("the file is damaged: " + e.refusal().message(), e);
    }
  }

  /** Replaces the file atomically. */
  void save(Directory directory) throws IOException {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null || FileReplacement.regularFile(file).isEmpty()) {
      throw new IOException(file + " is not a regular file"); // A pipe would block the client.
    }
    if (!Files.isDirectory(parent)) {
      Files.createDirectories(parent);
    }
    Bytes message = Bytes.wrap(DirectoryWire.toProto(directory).toByteArray());
    FileReplacement.writePrivate(file, FORMAT.encode(out -> out.bytes(message)).shared());
  }

  @Override
  public String toString() {
    return file.toString();
  }

  private static Directory decode(Bytes bytes)
      throws FormatException, InvalidProtocolBufferException, RefusedException {
    ByteReader in = FORMAT.decode(bytes);
    Bytes message = in.bytes();
    in.checkEnd(FORMAT.name());
    return DirectoryWire.fromProto(dev.isochrone.api.v1.Directory.parseFrom(message.shared()))
        .orThrow();
  }
}
