package dev.isochrone.zone.partition;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;

/**
 * One encoding of a command of a partition's log: the number that marks it, and how to read it. A
 * command can have several encodings, and each is a kind of its own.
 *
 * @param number the first byte of the command; unique among all commands
 * @param name as tools print it; the encodings of one command share it
 * @param reader decodes the body that follows the number and the length
 */
public record CommandKind(int number, String name, ByteReader.Decoder<Command> reader) {

  public CommandKind {
    if (number < 1 || number > 255) {
      throw new IllegalArgumentException(name + " has the kind " + number + ", not 1 to 255");
    }
  }

  /** Encodes a command of this kind. */
  public Bytes frame(ByteWriter body) {
    int size = 1 + ByteWriter.varintBytes(body.size()) + body.size();
    return new ByteWriter(size).u8(number).bytes(body).toBytes();
  }
}
