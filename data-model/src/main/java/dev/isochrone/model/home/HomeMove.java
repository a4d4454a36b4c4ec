package dev.isochrone.model.home;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.TableName;

/**
 * What a move did, or would do.
 *
 * @param homeVersion the version that the move created; the present one if nothing has changed
 */
public record HomeMove(TableName table, ScopeId scope, Region from, Region to, int homeVersion) {
  /** Whether the rows had this home before. */
  public boolean isUnchanged() {
    return from.equals(to);
  }
}
