package dev.isochrone.zone.partition;

import dev.isochrone.model.bytes.Bytes;

/**
 * One command in a log entry. Commands come in families. The package of a family has its commands
 * with their bytes, and a handler that applies them and owns a part of the metadata. A new command
 * is a record in its family, an element of the family's {@code KINDS}, and a method of the handler.
 *
 * <p>The kinds 6 to 9 and 14 are reserved. Kinds 13 and 18 to 36 need format level 2; kinds 10 to
 * 12 and those above 36 need at least level 3.
 */
public interface Command {

  /** The most commands in one log entry. Part of the log's format, because splits rely on it. */
  int PER_ENTRY_MAX = 1_024;

  /** Encodes kind, length and body. */
  Bytes encode();

  /** Whether the command can create versions, and so uses one of its entry's timestamps. */
  default boolean usesTimestamp() {
    return false;
  }
}
