package dev.isochrone.zone.partition.transaction;

import com.google.common.base.Preconditions;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.row.OriginPartition;
import java.util.Optional;

/**
 * The participants that keep the <b>verdict</b> of a transaction: the record that it has committed.
 * The other participants ask them if the coordinator falls silent.
 *
 * @param primary the participant that prepares first and commits first
 * @param deputy a participant in another region, which keeps a second verdict for the case that the
 *     primary's region fails. Empty if the transaction stays within one region, or waives the
 *     standbys: it then commits faster, and accepts that a failover may tear it
 * @param homeVersion the coordinator's home version; recovery ignores failovers up to it
 * @param canAppeal whether the global directory, which the controllers of all regions keep, decides
 *     the transaction when the primary or the deputy is silent or lost. That needs a deputy, and
 *     the format feature {@code RULINGS}. The participants may differ on the format level, so the
 *     transaction itself says which rules apply
 */
public record Deciders(
    OriginPartition primary, Optional<OriginPartition> deputy, int homeVersion, boolean canAppeal) {
  private static final int WITH_DEPUTY = 1;
  private static final int WITH_APPEALS = 2;

  public Deciders {
    Preconditions.checkArgument(deputy.isPresent() || !canAppeal, "appeals need a deputy");
  }

  public boolean includes(OriginPartition partition) {
    return primary.equals(partition) || deputy.equals(Optional.of(partition));
  }

  ByteWriter write(ByteWriter out) {
    int kind = canAppeal ? WITH_APPEALS : WITH_DEPUTY;
    primary.write(out).u32(homeVersion).u8(deputy.isPresent() ? kind : 0);
    deputy.ifPresent(partition -> partition.write(out));
    return out;
  }

  static Deciders read(ByteReader in) throws FormatException {
    OriginPartition primary = OriginPartition.read(in);
    int homeVersion = in.nonNegativeInt("home version");
    int kind = in.u8();
    return new Deciders(
        primary,
        kind == 0 ? Optional.empty() : Optional.of(OriginPartition.read(in)),
        homeVersion,
        kind == WITH_APPEALS);
  }
}
