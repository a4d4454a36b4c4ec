package dev.isochrone.cli.audit;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.server.audit.ChainHead;
import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file of {@code audit export --cursor}, which says how far each node's audit log was exported,
 * so that the next export continues there. It has a line {@code NODE CHAIN SEQUENCE HASH} for each
 * node: the id of the node's hash chain of audit records, and the number and hash of the last
 * exported record.
 */
final class CursorFile {
  private static final Pattern LINE =
      Pattern.compile("(\\S+) ([0-9a-f]{16}) ([0-9]{1,18}) ([0-9a-f]{64})");

  private CursorFile() {}

  static SortedMap<String, ChainHead> read(Path file) throws IOException, InputException {
    SortedMap<String, ChainHead> heads = new TreeMap<>();
    // An editor may have added the byte order mark of UTF-8.
    String text =
        Files.readString(file, StandardCharsets.ISO_8859_1).replaceFirst("^\u00ef\u00bb\u00bf", "");
    for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
      Matcher parts = LINE.matcher(line.strip());
      if (!parts.matches()) {
        throw new InputException(
            "--cursor "
                + file
                + ": not a file that `audit export --cursor` wrote, or it was changed");
      }
      heads.put(
          parts.group(1),
          new ChainHead(parts.group(2), Long.parseLong(parts.group(3)), parts.group(4)));
    }
    return heads;
  }

  static void write(Path file, SortedMap<String, ChainHead> heads) throws IOException {
    StringBuilder text = new StringBuilder();
    heads.forEach((node, head) ->
        text.append(
                String.join(" ", node, head.chain(), Long.toString(head.sequence()), head.hash()))
            .append('\n'));
    FileReplacement.write(file, text.toString().getBytes(StandardCharsets.US_ASCII));
  }
}
