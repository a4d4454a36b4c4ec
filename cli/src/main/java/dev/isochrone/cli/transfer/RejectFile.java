package dev.isochrone.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.isochrone.cli.command.InputException;
import dev.isochrone.importer.format.DocumentJson;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.bytes.Utf8;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Writes rejected lines and the reasons as JSON lines, with the members {@code line}, {@code
 * column}, {@code reason} and {@code text}, which is the original line, or {@code hex} if it is not
 * UTF-8.
 */
final class RejectFile implements AutoCloseable {
  private final Writer out;

  private RejectFile(Writer out) {
    this.out = out;
  }

  /** Creates the file; an existing one is not overwritten. */
  static RejectFile to(Path file) throws IOException, InputException {
    try {
      return new RejectFile(
          Files.newBufferedWriter(
              file,
              StandardCharsets.UTF_8,
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE));
    } catch (FileAlreadyExistsException e) {
      throw new InputException("--rejects " + file + ": the file exists; choose another name");
    }
  }

  void add(long line, Optional<String> column, String reason, Bytes content) throws IOException {
    ObjectNode json = DocumentJson.object().put("line", line);
    column.ifPresent(name -> json.put("column", name));
    json.put("reason", reason);
    try {
      json.put("text", Utf8.decode(content.shared(), 0, content.length()));
    } catch (FormatException e) {
      json.put("hex", content.toHex());
    }
    out.write(DocumentJson.text(json));
    out.write('\n');
  }

  @Override
  public void close() throws IOException {
    out.close();
  }
}
