package dev.isochrone.cli.transfer;

import com.google.common.io.CountingInputStream;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.importer.format.ForkableInput;
import dev.isochrone.importer.format.Format;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.GZIPInputStream;

/**
 * An input file or standard input.
 *
 * @param content decompressed content
 * @param file counts the bytes read, for the progress line; other threads may see an older count
 * @param size size of the file before decompression; empty if unknown
 */
record InputFile(ForkableInput content, CountingInputStream file, OptionalLong size)
    implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  /** Opens the file; {@code -} is standard input. */
  static InputFile open(String name) throws IOException, InputException {
    if (name.equals(FormatOption.STANDARD)) {
      CountingInputStream in = new CountingInputStream(System.in);
      return new InputFile(new ForkableInput(in, Optional.empty()), in, OptionalLong.empty());
    }
    Path path = Path.of(name);
    if (Files.isDirectory(path)) {
      throw new InputException(name + ": is a directory");
    }
    try {
      InputStream plain = Files.newInputStream(path);
      CountingInputStream counted = new CountingInputStream(plain);
      OptionalLong size =
          Files.isRegularFile(path) ? OptionalLong.of(Files.size(path)) : OptionalLong.empty();
      Optional<ForkableInput.Opener> again =
          size.isEmpty()
              ? Optional.empty()
              : Optional.of(() -> uncompressed(name, Files.newInputStream(path)));
      return new InputFile(new ForkableInput(uncompressed(name, counted), again), counted, size);
    } catch (NoSuchFileException e) {
      throw new InputException(name + ": the file does not exist");
    }
  }

  private static InputStream uncompressed(String name, InputStream file) throws IOException {
    if (!Format.isCompressed(name)) {
      return file;
    }
    try {
      return new GZIPInputStream(new BufferedInputStream(file, BUFFER_BYTES), BUFFER_BYTES);
    } catch (IOException e) {
      file.close();
      throw new IOException(name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    content.close();
  }
}
