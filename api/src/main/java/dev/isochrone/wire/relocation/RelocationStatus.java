package dev.isochrone.wire.relocation;

import dev.isochrone.model.Region;
import dev.isochrone.model.home.Relocation;
import dev.isochrone.model.table.TableName;
import java.util.List;
import java.util.Optional;

/**
 * A relocation that is under way, has ended, or would begin. Its stages are {@code COPY} (the new
 * holders get the rows), {@code SWITCH} (the new placement takes effect), {@code DRAIN} and {@code
 * FORGET} (the former holders get the last writes, and then remove their rows), and {@code ENDED}.
 *
 * @param id 0 for a dry run, and if the cluster has had no relocation
 * @param change describes the change, for people
 * @param isGivenUp the old placement stays: the relocation was cancelled, or a region failed or
 *     left before the switch
 * @param waitsFor the regions that have not finished the stage
 * @param rows empty after the stage COPY
 */
public record RelocationStatus(
    int id,
    String change,
    Relocation.Stage stage,
    boolean isGivenUp,
    List<Region> waitsFor,
    List<Rows> rows) {
  public static final RelocationStatus NONE =
      new RelocationStatus(
          0, "", Relocation.Stage.ENDED, /* isGivenUp= */ false, List.of(), List.of());

  /**
   * Rows whose home or holders change.
   *
   * @param scope which rows of the table these are, for people, such as {@code value NL}
   * @param from the present home; empty in a multi-master table, and for a new value of the home
   *     column
   * @param to the home after the relocation
   * @param copiedTo the regions that become holders
   * @param forgottenBy the regions that stop being holders
   */
  public record Rows(
      TableName table,
      String scope,
      Optional<Region> from,
      Optional<Region> to,
      List<Region> copiedTo,
      List<Region> forgottenBy) {}

  public RelocationStatus {
    waitsFor = List.copyOf(waitsFor);
    rows = List.copyOf(rows);
  }

  public boolean hasEnded() {
    return stage == Relocation.Stage.ENDED;
  }
}
