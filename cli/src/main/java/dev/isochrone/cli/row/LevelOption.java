package dev.isochrone.cli.row;

import dev.isochrone.cli.command.InputException;
import dev.isochrone.cli.command.Inputs;
import dev.isochrone.client.Session;
import dev.isochrone.hlc.PhysicalClock;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.server.config.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options that select the consistency of reads. */
public final class LevelOption {
  private static final Pattern REGIONS = Pattern.compile("regions=([1-9][0-9]{0,2})");

  @Option(
      names = {"-c", "--consistency"},
      paramLabel = "LEVEL",
      description = {
        "Consistency of the read (default: bounded-staleness with --max-staleness, session"
            + " with --session, else the table's default).",
        "strong: from the home region, confirmed by a majority.",
        "leased: from the home region, confirmed by the leader's lease.",
        "region-strong: strong within the caller's region.",
        "bounded-staleness: from a nearby copy if it is fresh enough (--max-staleness), else"
            + " from the home region.",
        "session: from a nearby copy if it has everything that the session has seen"
            + " (--session), else from the home region.",
        "snapshot: from a nearby copy, as of one recent moment.",
        "eventual: from a nearby copy.",
        "regions=N: from N regions; the newest version counts."
      },
      converter = Converter.class)
  private @Nullable Choice choice;

  @Option(
      names = "--max-staleness",
      paramLabel = "DURATION",
      defaultValue = "",
      description = "For bounded-staleness: maximum age of the returned rows, such as 500ms or 2s.")
  private String stalenessMax = "";

  @Option(
      names = "--as-of",
      paramLabel = "TIME",
      description =
          "Read the rows as they were then: -10m, 2030-01-31T12:00:00Z, or the moment that another"
              + " read printed.")
  private @Nullable String asOf;

  /**
   * Returns the requested read level; empty to use the table's default.
   *
   * @param session the command's session, if it has one
   */
  public Optional<ReadLevel> readLevel(Optional<Session> session) throws InputException {
    if (asOf != null) {
      return Optional.of(parseAsOf(asOf));
    }
    Optional<Duration> bound = parseMaxStaleness();
    @Nullable Consistency consistency = choice == null ? null : choice.consistency();
    boolean bounded = consistency == Consistency.BOUNDED_STALENESS;
    if (bound.isPresent() && consistency != null && !bounded) {
      throw new InputException("--max-staleness requires consistency bounded-staleness");
    } else if (bounded && bound.isEmpty()) {
      throw new InputException(
          "consistency bounded-staleness requires --max-staleness, such as 2s");
    } else if (consistency == Consistency.SESSION && session.isEmpty()) {
      throw new InputException("consistency session requires --session with a token or 'new'");
    } else if (bound.isPresent()) {
      return bound.map(ReadLevel::within);
    } else if (consistency == null && session.isPresent()) {
      return Optional.of(ReadLevel.of(Consistency.SESSION));
    }
    return Optional.ofNullable(choice)
        .map(it -> new ReadLevel(it.consistency(), Optional.empty(), it.regions()));
  }

  private ReadLevel parseAsOf(String text) throws InputException {
    if (choice != null || !stalenessMax.isEmpty()) {
      throw new InputException("--as-of can't be combined with --consistency or --max-staleness");
    }
    return Inputs.parse(
        "--as-of " + text + ": ",
        () -> ReadLevel.asOf(MomentText.parse(text, PhysicalClock.system())));
  }

  private Optional<Duration> parseMaxStaleness() throws InputException {
    if (stalenessMax.isEmpty()) {
      return Optional.empty();
    }
    try {
      Duration bound = DurationText.parse(stalenessMax);
      if (bound.isZero()) {
        throw new IllegalArgumentException("must be above 0");
      }
      return Optional.of(bound);
    } catch (IllegalArgumentException e) {
      throw new InputException("--max-staleness " + stalenessMax + ": " + e.getMessage());
    }
  }

  /** Parses a consistency level in the form {@code region-strong}. */
  public static Consistency consistency(String text) {
    for (Consistency level : Consistency.values()) {
      if (level != Consistency.REGIONS // Needs a number.
          && level != Consistency.AS_OF // Needs a time.
          && level.name().replace('_', '-').equalsIgnoreCase(text)) {
        return level;
      }
    }
    throw new TypeConversionException(
        "unknown consistency '"
            + text
            + "'; use strong, region-strong, leased, bounded-staleness, session, snapshot or eventual; to read a"
            + " single row also regions=N");
  }

  /**
   * The value of the option.
   *
   * @param regions the number of regions to read from; 0 for all other levels
   */
  private record Choice(Consistency consistency, int regions) {}

  private static final class Converter implements ITypeConverter<Choice> {
    @Override
    public Choice convert(String text) {
      Matcher regions = REGIONS.matcher(text);
      return regions.matches()
          ? new Choice(Consistency.REGIONS, Integer.parseInt(regions.group(1)))
          : new Choice(consistency(text), 0);
    }
  }
}
