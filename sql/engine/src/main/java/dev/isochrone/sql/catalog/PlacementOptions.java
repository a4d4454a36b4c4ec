package dev.isochrone.sql.catalog;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Ascii;
import com.google.common.base.Joiner;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.sql.schema.Locality;
import dev.isochrone.sql.schema.Materialization;
import dev.isochrone.sql.schema.Protection;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows where a table's rows are, as its {@code reloptions}. Defaults are left out. */
final class PlacementOptions {
  private PlacementOptions() {}

  static List<String> of(Table table) {
    TableSpec spec = table.spec();
    TableSpec.Placement placement = spec.placement();
    List<String> options =
        new ArrayList<>(
            table
                .locality()
                .map(locality -> ofLocality(table, locality))
                .orElseGet(() -> List.of(home(table, placement.rule()))));
    if (placement.rule() instanceof HomeRule.ByValue rule && table.locality().isEmpty()) {
      options.set(0, "home_column=" + names(table, rule.columns()));
      options.add("homes=" + Joiner.on(',').withKeyValueSeparator('=').join(rule.regions()));
    }
    if (table.materialization().filter(Materialization::isContinuous).isPresent()) {
      options.add("refresh=continuous");
    }
    for (MergeType type : List.of(MergeType.COUNTER, MergeType.SET)) {
      table.columns().stream()
          .filter(column -> spec.mergeTypeOf(column.field()).equals(Optional.of(type)))
          .map(SqlColumn::name)
          .reduce((some, next) -> some + "," + next)
          .ifPresent(names -> options.add(type + "s=" + names));
    }
    if (spec.partitionKeyColumns() > 1 && table.locality().isEmpty()) {
      options.add("partition_key=" + names(table, spec.partitionKey()));
    }
    if (!placement.domains().isEmpty()) {
      String prefix = placement.isResidentByHome() ? "residency=by-home:" : "residency=";
      options.add(prefix + Joiner.on(',').join(placement.domains()));
    }
    if (!placement.copies().isAll()) {
      options.add("copies=" + placement.copies());
    }
    placement
        .chosenReads()
        .ifPresent(level ->
            options.add(
                "consistency=" + Ascii.toLowerCase(level.consistency().name()).replace('_', '-')));
    placement
        .reads()
        .stalenessMax()
        .ifPresent(age -> options.add("max_staleness=" + age.toMillis() + "ms"));
    if (!spec.attributes().ttl().isNone()) {
      options.add("ttl=" + ttl(table, spec.attributes().ttl()));
    }
    if (spec.attributes().survivesRegion()) {
      options.add("survive=region");
    }
    if (table.object().protection().has(Protection.Flag.HIDES_PAST)) {
      options.add("past_readers=owner");
    }
    return options;
  }

  static List<String> ofLocality(Table table, Locality locality) {
    List<String> options =
        new ArrayList<>(List.of(locality.isGlobal() ? "locality=global" : "locality=by-row"));
    table
        .parentPosition()
        .ifPresent(at -> options.add("home_of=" + table.columns().get(at).name()));
    if (!locality.isHidden()) {
      options.add(home(table, table.spec().placement().rule()));
    }
    if (locality.trustsUuids()) {
      options.add("random_ids=true");
    }
    return options;
  }

  private static String ttl(Table table, Ttl ttl) {
    return ttl.column()
            .map(field -> names(table, List.of(new KeyColumn(field, KeyType.TIMESTAMP))) + "+")
            .orElse("")
        + ttl.length().toSeconds()
        + "s";
  }

  private static String home(Table table, HomeRule rule) {
    if (rule instanceof HomeRule.Pinned pinned) {
      return "home=" + pinned.region();
    } else if (rule instanceof HomeRule.ByRegionColumn) {
      return "home_column=" + names(table, rule.columns());
    } else if (rule instanceof HomeRule.Everywhere) {
      return "policy=" + Ascii.toLowerCase(table.spec().placement().policy().orElseThrow().name());
    }
    String basis = rule.columns().isEmpty() ? "hash" : names(table, rule.columns());
    return "home_rule=by " + basis + " in " + Joiner.on(',').join(rule.homes());
  }

  /** The names in SQL of stored key columns. */
  private static String names(Table table, List<KeyColumn> key) {
    return key.stream()
        .flatMap(part -> table.columns().stream().filter(each -> each.field().equals(part.name())))
        .map(SqlColumn::name)
        .collect(joining(","));
  }
}
