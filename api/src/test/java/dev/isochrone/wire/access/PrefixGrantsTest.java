package dev.isochrone.wire.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.Samples;
import dev.isochrone.wire.backup.Catalog;
import dev.isochrone.wire.backup.CatalogWire;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class PrefixGrantsTest {
  private final Grant plain = Grant.parse("reader on shop.* to cert:b");
  private final AccessPolicy policy =
      new AccessPolicy(
          1,
          /* isEnabled= */ true,
          new TreeMap<>(),
          new TreeSet<>(),
          new TreeSet<>(List.of(plain, Grant.parse("reader on app*.* to cert:a"))));

  @Test
  void listing_hasThemOutsideTheReleasedField() throws Exception {
    var answer = AccessWire.toProto(policy);

    assertThat(answer.getGrantList()).containsExactly(plain.toString());
    assertThat(AccessWire.fromProto(answer).orThrow().grants())
        .containsExactlyElementsOf(policy.grants());
  }

  @Test
  void catalog_hasThemOutsideTheReleasedField() throws Exception {
    var catalog =
        new Catalog(new Samples(1).directory(), policy, Subjects.NONE, HlcTimestamp.MIN, 1);
    Bytes released = ProtoBytes.fromProto(CatalogWire.toProto(catalog).getAccess());

    assertThat(AccessCodec.decodePolicy(released).grants()).containsExactly(plain);
    assertThat(CatalogWire.decode(CatalogWire.encode(catalog)).access()).isEqualTo(policy);
  }
}
