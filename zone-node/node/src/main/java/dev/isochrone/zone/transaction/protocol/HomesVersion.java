package dev.isochrone.zone.transaction.protocol;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;

/** Changes whenever any row gets another home: by a move, or by the removal of a region. */
public record HomesVersion(int homeVersion, int removals) {
  public ByteWriter write(ByteWriter out) {
    return out.u32(homeVersion).u32(removals);
  }

  public static HomesVersion read(ByteReader in) throws FormatException {
    return new HomesVersion(in.u32(), in.u32());
  }
}
