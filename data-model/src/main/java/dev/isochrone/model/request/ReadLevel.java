package dev.isochrone.model.request;

import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * The consistency of a read, with its maximum staleness, number of regions or moment if it has one.
 *
 * @param stalenessMax the maximum staleness; required for {@link Consistency#BOUNDED_STALENESS} and
 *     not allowed otherwise
 * @param regions the number of regions that must answer; at least 1 for {@link
 *     Consistency#REGIONS}, otherwise 0
 * @param moment the time as of which to read; required for {@link Consistency#AS_OF} and not
 *     allowed otherwise
 */
public record ReadLevel(
    Consistency consistency,
    Optional<Duration> stalenessMax,
    int regions,
    Optional<HlcTimestamp> moment) {
  /** The greatest maximum staleness that a read can request. */
  public static final Duration MAX_STALENESS = Duration.ofDays(366);

  public static final ReadLevel EVENTUAL = of(Consistency.EVENTUAL);
  public static final ReadLevel SNAPSHOT = of(Consistency.SNAPSHOT);

  public ReadLevel {
    if (consistency == Consistency.REGIONS ? regions < 1 : regions != 0) {
      throw new IllegalArgumentException(
          "consistency regions, and no other, needs a number of regions, such as regions=2");
    }
    if ((consistency == Consistency.AS_OF) != moment.isPresent()) {
      throw new IllegalArgumentException("consistency as-of, and no other, needs a time");
    }
    boolean bounded = consistency == Consistency.BOUNDED_STALENESS;
    if (bounded != stalenessMax.isPresent()) {
      throw new IllegalArgumentException(
          bounded
              ? "consistency bounded-staleness needs a maximum staleness"
              : "a maximum staleness requires consistency bounded-staleness");
    }
    stalenessMax.ifPresent(age -> {
      if (age.isNegative() || age.isZero() || age.compareTo(MAX_STALENESS) > 0) {
        throw new IllegalArgumentException(
            "the maximum staleness " + age + " is not positive, or exceeds " + MAX_STALENESS);
      }
    });
  }

  /** A level without a moment. */
  public ReadLevel(Consistency consistency, Optional<Duration> stalenessMax, int regions) {
    this(consistency, stalenessMax, regions, Optional.empty());
  }

  /** A level that does not read from several regions. */
  public ReadLevel(Consistency consistency, Optional<Duration> stalenessMax) {
    this(consistency, stalenessMax, 0);
  }

  /** Reads from so many regions; the newest version counts. */
  public static ReadLevel regions(int count) {
    return new ReadLevel(Consistency.REGIONS, Optional.empty(), count);
  }

  /** A level without a maximum staleness. */
  public static ReadLevel of(Consistency consistency) {
    return new ReadLevel(consistency, Optional.empty());
  }

  /** Reads rows as they were at this moment, such as that of an earlier snapshot read. */
  public static ReadLevel asOf(HlcTimestamp moment) {
    return new ReadLevel(Consistency.AS_OF, Optional.empty(), 0, Optional.of(moment));
  }

  /** Reads rows as they were at the end of this instant's millisecond. */
  public static ReadLevel asOf(Instant time) {
    return asOf(HlcTimestamp.endOf(time.toEpochMilli()));
  }

  /** The strongest level that tables of this locality support. */
  public static ReadLevel strongestOf(TableLocality locality) {
    return of(Consistency.strongestOf(locality));
  }

  /** Bounded staleness with this maximum. */
  public static ReadLevel within(Duration staleness) {
    return new ReadLevel(Consistency.BOUNDED_STALENESS, Optional.of(staleness));
  }

  /**
   * The default level for scans of a table: that of its reads, but eventual if the level needs a
   * single leader and the range spans several partition keys.
   *
   * @param isWithinPartitionKey whether the range lies within one partition key
   */
  public static ReadLevel ofScan(TableSpec table, boolean isWithinPartitionKey) {
    ReadLevel reads = table.placement().reads();
    return isWithinPartitionKey || reads.isNearElseHome() ? reads : EVENTUAL;
  }

  /**
   * Throws {@link IllegalArgumentException} unless a table of this locality can default to this
   * level.
   */
  public void checkDefaultOf(TableLocality locality) {
    switch (consistency) {
      case STRONG, LEASED -> {
        if (!locality.isHomed()) {
          throw new IllegalArgumentException(
              "consistency strong and leased need a home region, which a multi-master table does"
                  + " not have; region-strong is the strongest it supports");
        }
      }
      case SESSION ->
          throw new IllegalArgumentException(
              "consistency session depends on what the reader has seen, so each request asks for"
                  + " it; a table can default to bounded-staleness or eventual");
      case REGIONS ->
          throw new IllegalArgumentException(
              "a table can't default to consistency regions; each request asks for it");
      case SNAPSHOT, AS_OF ->
          throw new IllegalArgumentException(
              "a table can't default to consistency " + label() + "; each request asks for it");
      case REGION_STRONG, BOUNDED_STALENESS, EVENTUAL -> {}
    }
  }

  /**
   * Whether a nearby replica may serve the read if it is fresh enough, and the home region
   * otherwise.
   */
  public boolean isNearElseHome() {
    return consistency == Consistency.BOUNDED_STALENESS
        || consistency == Consistency.SESSION
        || isPast();
  }

  /** Whether the read sees one moment of the past, and so needs the table's history. */
  public boolean isPast() {
    return consistency == Consistency.SNAPSHOT || consistency == Consistency.AS_OF;
  }

  /** Whether the level allows data of this staleness. */
  public boolean allows(Duration age) {
    return stalenessMax.isEmpty() || age.compareTo(stalenessMax.get()) <= 0;
  }

  /** The name of the consistency in the command line and in configuration files. */
  public String label() {
    String name = consistency.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return consistency == Consistency.REGIONS ? name + "=" + regions : name;
  }

  /**
   * The longest staleness bound.
   *
   * @deprecated use {@link #MAX_STALENESS}
   */
  @Deprecated public static final Duration STALENESS_MOST = MAX_STALENESS;

  /**
   * Whether a staleness is within the bound.
   *
   * @deprecated use {@link #allows}
   */
  @Deprecated
  public boolean takes(Duration age) {
    return allows(age);
  }

  /**
   * The name of the consistency as people write it.
   *
   * @deprecated use {@link #label}
   */
  @Deprecated
  public String word() {
    return label();
  }
}
