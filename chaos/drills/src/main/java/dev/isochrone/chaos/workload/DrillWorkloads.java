package dev.isochrone.chaos.workload;

import dev.isochrone.model.table.ConflictPolicy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** All workloads by name. */
public final class DrillWorkloads {
  private static final List<Kind> KINDS =
      List.of(
          new Kind("registers", 1_000, RegisterWorkload::new),
          new Kind("inserts", 2_000, InsertWorkload::new),
          new Kind(
              "documents", 3_000, context -> new MultiMasterWorkload(context, ConflictPolicy.LWW)),
          new Kind(
              "siblings",
              4_000,
              context -> new MultiMasterWorkload(context, ConflictPolicy.VECTOR)),
          new Kind("bank", 6_000, BankWorkload::new),
          new Kind("lists", 7_000, ListWorkload::new),
          new Kind("loads", 8_000, LoadWorkload::new),
          new Kind("counters", 9_000, CounterWorkload::new),
          new Kind("sql-bank", 10_000, SqlBankWorkload::new),
          new Kind("sql-lists", 11_000, SqlListWorkload::new),
          new Kind("sql-items", 12_000, IndexWorkload::new),
          new Kind("sql-orders", 13_000, LocalityWorkload::new),
          new Kind("sql-tenants", 14_000, TenantWorkload::new),
          new Kind("sql-shop", 15_000, ShopWorkload::new),
          new Kind("backup", 16_000, BackupWorkload::new));

  /**
   * A kind of workload.
   *
   * @param firstProcess number of its first worker in the history
   */
  private record Kind(
      String name, int firstProcess, Function<WorkloadContext, WorkloadDefinition> definition) {
    DrillWorkload create(WorkloadParams params) {
      WorkloadContext context = new WorkloadContext(name, firstProcess, params);
      return new DrillWorkload(context, definition.apply(context));
    }
  }

  private DrillWorkloads() {}

  /** Returns the names that {@link #create} accepts. */
  public static List<String> names() {
    return KINDS.stream().map(Kind::name).toList();
  }

  /** Creates the workload with this name. Sends no request yet. */
  public static Optional<DrillWorkload> create(String name, WorkloadParams params) {
    return KINDS.stream()
        .filter(kind -> kind.name().equals(name))
        .findFirst()
        .map(kind -> kind.create(params));
  }
}
