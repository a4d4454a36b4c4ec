package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.Ruling;
import dev.isochrone.model.row.TransactionId;
import dev.isochrone.region.directory.Rulings;
import dev.isochrone.region.homes.RulingCommand;

/**
 * Encodes the <b>rulings</b> of the global directory, and the commands that propose and drop them.
 * A ruling is the outcome that the directory has recorded for a transaction in doubt: its commit
 * time, or MIN for an abort.
 */
final class RulingCodecs {
  static final int PROPOSE = 100;
  static final int DROP = 101;

  private RulingCodecs() {}

  static void command(ByteWriter out, RulingCommand command) {
    if (command instanceof RulingCommand.Propose propose) {
      Ruling.Proposal proposal = propose.proposal();
      proposal.id().write(out.u8(PROPOSE)).hlc(proposal.ruling().time());
      out.u64(proposal.drops()).u32(proposal.homeVersion());
    } else {
      command.id().write(out.u8(DROP));
    }
  }

  static RulingCommand command(ByteReader in, int kind) throws FormatException {
    TransactionId id = TransactionId.read(in);
    return kind == PROPOSE
        ? new RulingCommand.Propose(
            new Ruling.Proposal(
                id,
                new Ruling(in.hlc()),
                in.nonNegativeLong("drops"),
                in.nonNegativeInt("home version")))
        : new RulingCommand.Drop(id);
  }

  static void rulings(ByteWriter out, Rulings rulings) {
    out.varint(rulings.byId().size());
    rulings.byId().forEach((id, ruling) -> id.write(out).hlc(ruling.time()));
    out.u64(rulings.drops());
  }

  static Rulings rulings(ByteReader in) throws FormatException {
    return new Rulings(
        CodecSupport.map(in, TransactionId::read, from -> new Ruling(from.hlc())),
        in.nonNegativeLong("drops"));
  }
}
