package dev.isochrone.chaos.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.chaos.access.SecuredCluster;
import dev.isochrone.wire.tls.TlsConfig;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The released commands at a cluster with access control, of which 0.1.0 knows nothing. */
@Tag("full")
class ReleasedClientAccessTest {
  @Test
  void releasedClient_certificateWithGrant_goesOn(@TempDir Path dir) throws Exception {
    try (SecuredCluster cluster = new SecuredCluster(dir, security -> security)) {
      cluster.createOrders();
      TlsConfig tls = cluster.issue("old", Optional.empty());
      cluster.administer(
          "table create hidden --key id:int64 --pinned eu-west",
          "grant admin to cert:local",
          "grant writer on orders where home in us-east to cert:old",
          "auth enable");
      String options =
          " --timeout 60 --endpoints %s --tls-ca %s --tls-cert %s --tls-key %s"
              .formatted(
                  cluster.node(SecuredCluster.EU).client().address(),
                  tls.ca(),
                  tls.cert(),
                  tls.key());

      for (String version : Release.versions()) {
        Release release = Release.build(version);
        String put = "put orders US/1 {\"by\":\"" + version + "\"}";
        var _ = release.isochrone((put + options).split(" ", -1));

        assertThat(release.isochrone(("get orders US/1" + options).split(" ", -1)))
            .contains("\"by\":\"" + version);
        assertThat(release.failingIsochrone(("put orders FR/1 {}" + options).split(" ", -1)))
            .contains("cert:old has no grant");
      }
    }
  }
}
