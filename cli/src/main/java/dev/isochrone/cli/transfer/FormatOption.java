package dev.isochrone.cli.transfer;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.importer.format.Format;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The --format option, for files whose name does not tell their format. */
final class FormatOption {
  /** The file name that stands for standard input or output. */
  static final String STANDARD = "-";

  @Option(
      names = "--format",
      paramLabel = "tsv|csv|jsonl",
      description = "The file format (default: from the file name, ignoring .gz).")
  private @Nullable String format;

  /** Returns the format, unless neither the option nor the file's name tells it. */
  Optional<Format> find(String file) throws InputException {
    return format == null ? Format.ofFileName(file) : Optional.of(resolve(file));
  }

  Format resolve(String file) throws InputException {
    if (format != null) {
      return Format.find(format)
          .orElseThrow(() ->
              new InputException("--format " + format + ": must be one of " + Format.labels()));
    }
    return Format.ofFileName(file)
        .orElseThrow(() ->
            new InputException(
                (file.equals(STANDARD) ? "standard input or output" : file)
                    + " has no file name extension that tells the format; use --format with one of "
                    + Format.labels()));
  }
}
