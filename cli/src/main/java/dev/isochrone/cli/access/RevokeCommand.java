package dev.isochrone.cli.access;

import dev.isochrone.model.access.Grant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code isochrone revoke}. */
@Command(
    name = "revoke",
    description =
        "Removes one grant, which must have exactly these conditions. 'isochrone auth status' lists the grants.",
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = "  isochrone revoke writer on orders where home in eu from shop")
public final class RevokeCommand implements Callable<Integer> {
  @Mixin private GrantWords words = new GrantWords();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Override
  public Integer call() throws Exception {
    Grant grant = words.parse();
    return change.run("revoked", grant, access -> access.revoke(grant));
  }
}
