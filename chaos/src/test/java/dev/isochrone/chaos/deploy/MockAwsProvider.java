package dev.isochrone.chaos.deploy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.opentest4j.TestAbortedException;

/**
 * Terraform with a provider that has the schema of the AWS provider and no backend. It is not part
 * of this repository. Without it the tests are always skipped, even if {@code chaos.required} is
 * set.
 */
final class MockAwsProvider {
  private MockAwsProvider() {}

  /**
   * Uses the script that {@code TERRAFORM_STANDIN} names, or the one in {@code shared} next to the
   * checkout.
   */
  static Tool find() {
    var _ = Terraform.find();
    String named = System.getenv("TERRAFORM_STANDIN");
    Path script =
        named == null
            ? Sources.root().resolveSibling("shared").resolve("terraform-standin/standin.sh")
            : Path.of(named);
    if (!Files.isExecutable(script)) {
      throw new TestAbortedException(
          "no mock of the AWS provider at " + script + "; set TERRAFORM_STANDIN to its path");
    }
    return new Tool(script, Map.of("CHECKPOINT_DISABLE", "1"));
  }
}
