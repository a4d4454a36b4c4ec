package dev.isochrone.zone.feed;

import dev.isochrone.model.Origin;
import dev.isochrone.model.Region;
import dev.isochrone.model.feed.FeedScope;
import dev.isochrone.model.key.Slot;
import dev.isochrone.model.key.StoredKey;
import dev.isochrone.model.refusal.Checks;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.Visibility;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.HomeVersions;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.Home;
import dev.isochrone.placement.Layout;
import dev.isochrone.placement.PartitionEntry;
import dev.isochrone.placement.RangeLocation;
import dev.isochrone.placement.RangePlacement;
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.placement.SlotRange;
import dev.isochrone.placement.Succession;
import dev.isochrone.placement.TableHomes;
import dev.isochrone.zone.routing.Moments;
import dev.isochrone.zone.routing.RowRouter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rows that a feed watches, as one region finds them in its directory: their homes, slots and
 * partitions. Pure.
 *
 * @param region the region whose replicas serve the feed
 * @param scope the consumer's choice of rows and order: a key prefix, a residency domain, a
 *     <b>shard</b> (one of several equal ranges of slots), and homes to leave out
 * @param place where the rows with the scope's prefix are stored
 * @param homes the homes of the rows; with residency by home, only those within the region's domain
 */
record FeedRows(
    Directory directory,
    Region region,
    TableSpec table,
    FeedScope scope,
    RangeLocation place,
    List<Home> homes) {

  /**
   * The refusal while a staged commit has <b>sealed</b> the table: it has written all its rows, and
   * readers must wait until they appear.
   */
  static final Refusal SEALED =
      Refusal.later(
          RefusalCode.NOT_READY,
          "a migration or large transaction is committing; retry in a moment",
          Duration.ofMillis(50));

  /**
   * Finds the rows of a feed. A prefix with a whole partition key has exactly one home. Any other
   * feed has all homes of the table whose rows residency allows in this region, without those that
   * the consumer leaves out. Refused if the table keeps no history, or is sealed.
   */
  static FeedRows locate(Directory directory, Region region, TableSpec table, FeedScope scope)
      throws RefusedException {
    Checks.require(Moments.checkWindow(table));
    if (table.sealedAt().isPresent()) {
      throw SEALED.asException();
    }
    RangeLocation place =
        RangePlacement.place(
                directory, table, scope.range(), directory.servingRegion(table, region))
            .orThrow();
    List<Home> homes =
        place
            .partitionKey()
            .map(key -> List.of(key.home()))
            .orElseGet(() ->
                TableHomes.of(directory, table).stream()
                    .filter(home -> directory.mayHold(table, home.region(), region))
                    .filter(home -> !scope.withoutHomes().contains(home.region()))
                    .toList());
    return new FeedRows(directory, region, table, scope, place, homes);
  }

  /**
   * Refuses a feed that must name a residency domain and names none of the table's, or that names a
   * domain needlessly. A feed must name one if the table's rows stay in the domains of their homes,
   * unless the feed is within one partition key.
   *
   * <p>Also refuses if this region does not hold all the rows, and then names a region that does.
   */
  Optional<Refusal> checkHeld() {
    Set<DomainName> domains = table.placement().homeDomains();
    boolean needsDomain = !domains.isEmpty() && place.partitionKey().isEmpty();
    if (needsDomain
        ? scope.domain().filter(domains::contains).isEmpty()
        : scope.domain().isPresent()) {
      return Optional.of(
          Refusal.of(
              RefusalCode.INVALID_REQUEST,
              needsDomain
                  ? "domain: the rows of %s stay in the domains %s; name one of them, or watch within a partition key"
                      .formatted(table.label(), domains)
                  : "domain: these rows are not spread over several domains; leave the domain out"));
    }
    return isHeldBy(region)
        ? Optional.empty()
        : Optional.of(
            directory.regions().keySet().stream()
                .filter(this::isHeldBy)
                .findFirst()
                .map(holder -> Refusal.notHome(holder, 0))
                .orElseGet(() ->
                    Refusal.of(
                        RefusalCode.NOT_SUPPORTED,
                        "no region holds all rows of %s; watch within a partition key"
                            .formatted(table.label()))));
  }

  /**
   * Whether a region stores copies of all the feed's rows. Beyond one partition key, the region
   * must have all rows of its own residency domain, and that must be the feed's domain if the feed
   * names one.
   */
  private boolean isHeldBy(Region other) {
    // A feed within one partition key has exactly one home.
    return place.partitionKey().isPresent()
        ? directory.holds(table, homes.get(0).region(), other)
        : directory.holdsDomain(table, other)
            && (scope.domain().isEmpty()
                || directory
                    .domain(table, other)
                    .map(ResidencyDomain::name)
                    .equals(scope.domain()));
  }

  /** The partitions of this region that may have rows. */
  List<PartitionEntry> partitions() {
    Layout layout = layout();
    return place
        .partitionKey()
        .map(key -> List.of(layout.owner(key.slot())))
        .orElseGet(() ->
            layout.partitions().stream()
                .filter(partition -> partition.slots().stream().anyMatch(this::isInShard))
                .toList());
  }

  /** The slots that may have rows. */
  SlotRange slots() {
    Optional<Slot> only = place.partitionKey().map(RangeLocation.PartitionKey::slot);
    return new SlotRange(
        only.orElse(scope.shard().first()).number(), only.orElse(scope.shard().last()).number());
  }

  private boolean isInShard(SlotRange slots) {
    return slots.first() <= scope.shard().last().number()
        && slots.last() >= scope.shard().first().number();
  }

  /**
   * Whether the feed shows a row. The row must be in the shard, and have the prefix. It must not be
   * a row of another residency domain, which a relocation leaves in this region's stores for some
   * time. And its present home must not be one that the consumer leaves out; the rows of a
   * multi-master table have no home to test.
   */
  boolean contains(StoredKey key) {
    int slot = key.slot().orElseThrow().number();
    return isInShard(new SlotRange(slot, slot))
        && place.contains(key)
        && !RowRouter.isOfOtherDomain(directory, table, key, region)
        && (scope.withoutHomes().isEmpty()
            || isMultiMaster()
            || Succession.home(directory, table, key)
                .filter(scope.withoutHomes()::contains)
                .isEmpty());
  }

  /**
   * Whether rows have moved into the feed after this home version, from a home that the feed leaves
   * out. {@code former} has the former homes of some rows, each with the home version at which it
   * lost them.
   */
  boolean hasGainedRowsAfter(int version) {
    return homes.stream()
        .anyMatch(home ->
            scope.withoutHomes().stream()
                .anyMatch(left -> home.former().getOrDefault(left, 0) > version));
  }

  /** Whether a region may have written the rows: it is one of their present or former homes. */
  boolean mayBeWrittenBy(Region other) {
    return homes.stream()
        .anyMatch(home -> home.region().equals(other) || home.former().containsKey(other));
  }

  boolean isMultiMaster() {
    return table.isMultiMaster();
  }

  Origin origin() {
    return directory.region(region).orElseThrow().origin();
  }

  Visibility visibility() {
    return new Visibility(table);
  }

  FeedPatches patches() {
    return new FeedPatches(visibility());
  }

  Layout layout() {
    return directory.region(region).orElseThrow().layout();
  }

  HomeVersions homeVersions() {
    return directory.overrides().versions();
  }

  Moments.Rows moments() {
    return new Moments.Rows(directory, table, homes);
  }
}
