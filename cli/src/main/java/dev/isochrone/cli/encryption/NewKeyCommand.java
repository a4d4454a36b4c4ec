package dev.isochrone.cli.encryption;

import dev.isochrone.cli.CommandOutput;
import dev.isochrone.cli.ExitCode;
import dev.isochrone.cli.InputException;
import dev.isochrone.cli.OutputOptions;
import dev.isochrone.server.encryption.WrappingKeys;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code isochrone encryption new-key}. */
@Command(
    name = "new-key",
    description = {
      "Writes a random wrapping key to a file that only its owner can read.",
      "Keep it off the disks that it protects, and keep a copy: without it, the data is lost."
    },
    mixinStandardHelpOptions = true,
    footerHeading = "%nExample:%n",
    footer = {"  isochrone encryption new-key /etc/isochrone/wrapping.key"})
final class NewKeyCommand implements Callable<Integer> {
  @Parameters(paramLabel = "FILE", description = "The file to create; it must not exist.")
  private Path file = Path.of("");

  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws Exception {
    try {
      String uri = WrappingKeys.createFile(file).toString();
      output.print(new CommandOutput().text("key", uri).json("key", uri));
    } catch (FileAlreadyExistsException e) {
      throw new InputException(file + " exists; a key is never replaced, so choose another file");
    } catch (NoSuchFileException e) {
      throw new InputException("the directory of " + file + " does not exist");
    }
    return ExitCode.DONE.number();
  }
}
