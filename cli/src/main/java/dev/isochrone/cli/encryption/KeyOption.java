package dev.isochrone.cli.encryption;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.server.encryption.WrappingKeyUri;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option that names a wrapping key. */
public final class KeyOption {
  @Option(
      names = "--key",
      required = true,
      paramLabel = "URI",
      description = {
        "The wrapping key: file:PATH, vault:MOUNT/KEY or aws-kms://ARN.",
        "Each node uses it by itself, so a file must be at this path on all of them."
      })
  private String text = "";

  WrappingKeyUri uri() throws InputException {
    return parse(text);
  }

  /** A relative path is relative to the working directory. */
  public static WrappingKeyUri parse(String text) throws InputException {
    return Inputs.parse(
        "--key: ",
        () ->
            text.startsWith("file:")
                ? new WrappingKeyUri.File(
                    Path.of(text.substring("file:".length())).toAbsolutePath())
                : WrappingKeyUri.parse(text));
  }
}
