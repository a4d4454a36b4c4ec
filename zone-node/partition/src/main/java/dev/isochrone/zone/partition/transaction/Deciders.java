package dev.isochrone.zone.partition.transaction;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.OriginPartition;
import java.util.Optional;

/**
 * The participants that keep the verdict of a transaction.
 *
 * @param primary the participant that prepares first and commits first
 * @param deputy a participant in another region; empty within one region, or with the waiver
 * @param homeVersion the coordinator's home version; recovery ignores failovers up to it
 */
public record Deciders(OriginPartition primary, Optional<OriginPartition> deputy, int homeVersion) {
  public boolean includes(OriginPartition partition) {
    return primary.equals(partition) || deputy.equals(Optional.of(partition));
  }

  ByteWriter write(ByteWriter out) {
    primary.write(out).u32(homeVersion).u8(deputy.isPresent() ? 1 : 0);
    deputy.ifPresent(partition -> partition.write(out));
    return out;
  }

  static Deciders read(ByteReader in) throws FormatException {
    OriginPartition primary = OriginPartition.read(in);
    int homeVersion = in.nonNegativeInt("home version");
    return new Deciders(
        primary,
        in.u8() == 0 ? Optional.empty() : Optional.of(OriginPartition.read(in)),
        homeVersion);
  }
}
