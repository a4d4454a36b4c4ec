package dev.isochrone.zone.partition.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.row.RowVersion;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RowBlockTest {
  private static final RowBlock BLOCK =
      RowBlock.of(
          new Mutation.RoutedBy(1, 2, 3),
          new RowVersion.WrittenBy(4, 5),
          IntStream.range(1, 9)
              .mapToObj(id ->
                  new RowBlock.Row(
                      StoredKey.row(7, new Slot(5), KeyTuple.encode(Key.of(id))),
                      Bytes.wrap(new byte[20])))
              .toList());

  /** Other versions of zlib may write other bytes, but all read these. */
  private static final String COMPRESSED =
      "000000010000000200000003000000040000000500000000f8e36460606067646015651401b230002750042ccd845f9a19bf340b7e6956fcd26cf8a5d9f14b7360950600";

  @Test
  void read_compressedBlock_hasItsRows() throws FormatException {
    Bytes written = BLOCK.compressed().write(new ByteWriter()).toBytes();

    assertThat(written.length()).isLessThan(BLOCK.rows().length() / 2);
    assertThat(RowBlock.read(new ByteReader(written))).isEqualTo(BLOCK.compressed());
    assertThat(read(COMPRESSED).rows()).isEqualTo(BLOCK.rows());
  }

  @Test
  void read_compressedBlockThatIsCutShort_isRefused() {
    assertThatThrownBy(() -> read(COMPRESSED.substring(0, COMPRESSED.length() - 8)))
        .isInstanceOf(FormatException.class);
  }

  private static RowBlock read(String hex) throws FormatException {
    return RowBlock.read(new ByteReader(Bytes.wrap(HexFormat.of().parseHex(hex))));
  }
}
