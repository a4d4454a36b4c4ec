package dev.isochrone.region.directory;

import dev.isochrone.model.NodeId;
import dev.isochrone.model.Region;
import dev.isochrone.model.access.AccessPolicy;
import dev.isochrone.model.subject.Subjects;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.LeasePolicy;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.CopyPlan;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.ResidencyDomain;
import java.util.Optional;
import java.util.SortedMap;

/** Copies a {@link GlobalDirectoryState} with some other components. */
public final class GlobalStateBuilder {
  private long version;
  private Optional<Directory.Cluster> cluster;
  private SortedMap<Region, RegionRecord> regions;
  private SortedMap<TableName, TableSpec> tables;
  private SortedMap<DomainName, ResidencyDomain> domains;
  private IdCounters numbers;
  private SortedMap<NodeId, InstanceId> controllers;
  private int formatLevel;
  private DepartureRecords departures;
  private CopyPlan copyPlan;
  private MovedHomes homes;
  private LeasePolicy leases;
  private AccessPolicy access;
  private Subjects subjects;

  GlobalStateBuilder(GlobalDirectoryState state) {
    version = state.version();
    cluster = state.cluster();
    regions = state.regions();
    tables = state.tables();
    domains = state.domains();
    numbers = state.numbers();
    controllers = state.controllers();
    formatLevel = state.formatLevel();
    departures = state.departures();
    copyPlan = state.copyPlan();
    homes = state.homes();
    leases = state.leases();
    access = state.access();
    subjects = state.subjects();
  }

  public GlobalStateBuilder version(long version) {
    this.version = version;
    return this;
  }

  public GlobalStateBuilder cluster(Optional<Directory.Cluster> cluster) {
    this.cluster = cluster;
    return this;
  }

  public GlobalStateBuilder regions(SortedMap<Region, RegionRecord> regions) {
    this.regions = regions;
    return this;
  }

  public GlobalStateBuilder tables(SortedMap<TableName, TableSpec> tables) {
    this.tables = tables;
    return this;
  }

  public GlobalStateBuilder domains(SortedMap<DomainName, ResidencyDomain> domains) {
    this.domains = domains;
    return this;
  }

  public GlobalStateBuilder numbers(IdCounters numbers) {
    this.numbers = numbers;
    return this;
  }

  public GlobalStateBuilder controllers(SortedMap<NodeId, InstanceId> controllers) {
    this.controllers = controllers;
    return this;
  }

  public GlobalStateBuilder formatLevel(int formatLevel) {
    this.formatLevel = formatLevel;
    return this;
  }

  public GlobalStateBuilder departures(DepartureRecords departures) {
    this.departures = departures;
    return this;
  }

  public GlobalStateBuilder copyPlan(CopyPlan copyPlan) {
    this.copyPlan = copyPlan;
    return this;
  }

  public GlobalStateBuilder homes(MovedHomes homes) {
    this.homes = homes;
    return this;
  }

  public GlobalStateBuilder leases(LeasePolicy leases) {
    this.leases = leases;
    return this;
  }

  public GlobalStateBuilder access(AccessPolicy access) {
    this.access = access;
    return this;
  }

  public GlobalStateBuilder subjects(Subjects subjects) {
    this.subjects = subjects;
    return this;
  }

  public GlobalDirectoryState build() {
    return new GlobalDirectoryState(
        version,
        cluster,
        regions,
        tables,
        domains,
        numbers,
        controllers,
        formatLevel,
        departures,
        copyPlan,
        homes,
        leases,
        access,
        subjects);
  }
}
