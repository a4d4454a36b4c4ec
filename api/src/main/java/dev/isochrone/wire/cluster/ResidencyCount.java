package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.CountAnswer;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.wire.FieldPath;
import java.util.Optional;

/**
 * How many records of one table and residency domain a node stores. The counts show whether any
 * rows lie outside their domain.
 *
 * @param domain empty for records whose key has no home
 * @param isOutside whether the node's region is not in that domain
 * @param deletedRows traces of deleted rows. They outlast the history of their rows
 */
public record ResidencyCount(
    Optional<DomainName> domain,
    boolean isOutside,
    long rows,
    long deletedRows,
    long conflictRecords) {
  /** The sum with another count of the same node and domain. */
  public ResidencyCount plus(ResidencyCount other) {
    return new ResidencyCount(
        domain,
        isOutside || other.isOutside,
        rows + other.rows,
        deletedRows + other.deletedRows,
        conflictRecords + other.conflictRecords);
  }

  public long records() {
    return rows + deletedRows + conflictRecords;
  }

  public CountAnswer.Count toProto() {
    return CountAnswer.Count.newBuilder()
        .setDomain(domain.map(DomainName::name).orElse(""))
        .setOutside(isOutside)
        .setRows(rows)
        .setDeletedRows(deletedRows)
        .setConflictRecords(conflictRecords)
        .build();
  }

  public static ResidencyCount read(CountAnswer.Count count, FieldPath path)
      throws RefusedException {
    return new ResidencyCount(
        path.field("domain").optional(count.getDomain(), DomainName::new),
        count.getOutside(),
        count.getRows(),
        count.getDeletedRows(),
        count.getConflictRecords());
  }
}
