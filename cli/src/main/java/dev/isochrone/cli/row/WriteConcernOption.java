package dev.isochrone.cli.row;

import dev.isochrone.client.Table;
import dev.isochrone.model.request.WriteConcern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The --write-concern option: how many regions must have a write before it is acknowledged. */
public final class WriteConcernOption {
  @Option(
      names = "--write-concern",
      paramLabel = "home|regions=N|all",
      defaultValue = "home",
      converter = Converter.class,
      description = {
        "How many regions must have applied a write before it counts as done (default:"
            + " ${DEFAULT-VALUE}). If fewer have it within the timeout, but at most 10 s, the exit"
            + " code is 5 and the message names them; the others get the write later.",
        "home: the row's home region.",
        "regions=N: the home region and N-1 others.",
        "all: all regions that hold the rows."
      })
  private WriteConcern concern = WriteConcern.HOME;

  WriteConcern concern() {
    return concern;
  }

  /** Returns the table, whose writes then have this concern. */
  public Table applyTo(Table table) {
    return table.with(concern);
  }

  private static final class Converter implements ITypeConverter<WriteConcern> {
    @Override
    public WriteConcern convert(String text) {
      try {
        return WriteConcern.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }
}
