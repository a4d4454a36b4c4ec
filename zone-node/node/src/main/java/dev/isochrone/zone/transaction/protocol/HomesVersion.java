package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;

/**
 * Changes whenever any row gets another home: by a move, or by the removal of a region. A read of a
 * range in several homes notes this version when it begins. If the version changes later, rows may
 * have moved between the homes, and the read could miss them or see them twice.
 *
 * @param homeVersion the directory's home version, which loads and DDL raise too
 * @param removals the number of regions whose removal from the cluster is complete
 */
public record HomesVersion(int homeVersion, int removals) {
  public ByteWriter write(ByteWriter out) {
    return out.u32(homeVersion).u32(removals);
  }

  public static HomesVersion read(ByteReader in) throws FormatException {
    return new HomesVersion(in.u32(), in.u32());
  }
}
