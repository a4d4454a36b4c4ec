package dev.isochrone.consensus.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/** Reads and durably writes files in the directory of a log. */
final class LogFiles {
  /** Ratis' file with the term and the vote. */
  static final String VOTES = "raft-meta";

  /** Ratis' file with the last applied change of the members. */
  static final String MEMBERS = VOTES + ".conf";

  /** The name under which a file is written before it is renamed. A leftover can be ignored. */
  static final String TEMPORARY = "rewritten";

  private LogFiles() {}

  /** The member's term. */
  static long term(Path log) throws IOException {
    try {
      return Long.parseLong(properties(log.resolve(VOTES)).getProperty("term", ""));
    } catch (IllegalArgumentException e) {
      throw new IOException(log.resolve(VOTES) + " is damaged, so this member's votes are lost", e);
    }
  }

  /** Lets the member begin a term in which it has not voted. */
  static void beginTerm(Path log, long term) throws IOException {
    replace(log.resolve(VOTES), "term=" + term + "\nvotedFor=\n");
  }

  static Properties properties(Path file) throws IOException {
    Properties properties = new Properties();
    try (Reader in = Files.newBufferedReader(file, UTF_8)) {
      properties.load(in);
    }
    return properties;
  }

  static void replace(Path file, String text) throws IOException {
    replace(file, UTF_8.encode(text));
  }

  /** After a crash, the file has its old content or the new one. */
  static void replace(Path file, ByteBuffer content) throws IOException {
    Path temporary = file.resolveSibling(TEMPORARY);
    try (FileChannel out = FileChannel.open(temporary, CREATE, TRUNCATE_EXISTING, WRITE)) {
      while (content.hasRemaining()) {
        out.write(content);
      }
      out.force(/* metaData= */ true);
    }
    move(temporary, file);
  }

  /** Renames a file durably within its directory. */
  static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    sync(to.resolveSibling("."));
  }

  static void sync(Path fileOrDirectory) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOrDirectory)) {
      channel.force(/* metaData= */ true);
    }
  }
}
