package dev.isochrone.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.isochrone.client.Access;
import dev.isochrone.client.ClientConfig;
import dev.isochrone.client.IsochroneClient;
import dev.isochrone.local.LocalCertificates;
import dev.isochrone.model.access.Grant;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.wire.access.PolicyListing;
import dev.isochrone.wire.file.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * The administrator of a database for development that has TLS. Until this class has turned access
 * control on, the ports admit only the client certificate in the database's directory.
 */
final class DevUser {
  static final String NAME = "dev";
  static final String VARIABLE = "ISOCHRONE_PASSWORD";
  private static final int PASSWORD_BYTES = 16;

  /** Generous, because all code runs for the first time, often on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private DevUser() {}

  /**
   * Creates the user and turns access control on, or completes an attempt that was killed. The
   * variable's password replaces an earlier one.
   *
   * @param file gets a random password if a new user is given none
   * @return where to find the password, for the output
   */
  static String setUp(ClientConfig config, Path file)
      throws IOException, InterruptedException, RefusedException {
    String given = System.getenv().getOrDefault(VARIABLE, "");
    try (IsochroneClient client = IsochroneClient.connect(config.withTimeout(TIMEOUT))) {
      Access access = client.access();
      PolicyListing policy = access.policy();
      List<Access.Change> changes = new ArrayList<>();
      boolean isNew = !policy.users().contains(NAME);
      if (isNew) {
        changes.add(access.createUser(NAME, given.isEmpty() ? generate(file) : given));
      } else if (!given.isEmpty()) {
        changes.add(access.setPassword(NAME, given));
      }
      if (isNew || !policy.isEnabled()) {
        changes.add(access.grant(Grant.parse("admin to " + NAME)));
        changes.add(access.grant(Grant.parse("admin to cert:" + LocalCertificates.CLIENT)));
        awaitLast(access, changes); // The node checks that its caller stays an administrator.
        changes.add(access.setEnabled(true));
      }
      awaitLast(access, changes);
    }
    if (!given.isEmpty()) {
      Files.deleteIfExists(file);
      return "that of " + VARIABLE;
    }
    return Files.exists(file) ? "in " + file : "unchanged; " + VARIABLE + " sets another one";
  }

  private static void awaitLast(Access access, List<Access.Change> changes)
      throws IOException, InterruptedException {
    if (!changes.isEmpty() && !access.awaitNodes(changes.get(changes.size() - 1)).isEmpty()) {
      throw new IOException("the nodes have not received the user in time; start again");
    }
  }

  /**
   * Returns a random password, and stores it in the file. If a start that was killed has left one
   * there, returns that, because the user may still be created with it.
   */
  private static String generate(Path file) throws IOException {
    if (Files.exists(file)) {
      return Files.readString(file).strip();
    }
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    String password = HexFormat.of().formatHex(random);
    FileReplacement.writePrivate(file, (password + "\n").getBytes(UTF_8));
    return password;
  }
}
