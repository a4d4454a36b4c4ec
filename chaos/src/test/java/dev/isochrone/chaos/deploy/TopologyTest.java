package dev.isochrone.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Terraform tests of the module that all deployments share. */
@Tag("full")
class TopologyTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void moduleTests_pass(@TempDir Path scratch) throws Exception {
    Tool terraform = Terraform.find();
    Path module = Sources.copy("terraform/modules/topology", scratch);

    terraform.run(module, TIMEOUT, "init");

    assertThat(terraform.run(module, TIMEOUT, "test")).contains(" 0 failed.");
  }

  @Test
  void terraformFiles_areFormatted() throws Exception {
    Path all = Sources.root().resolve("terraform");

    assertThat(Terraform.find().run(all, TIMEOUT, "fmt", "-check", "-diff", "-recursive"))
        .isEmpty();
  }
}
