package dev.isochrone.zone.data.grpc;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.Version;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.request.WriteAnswer;
import dev.isochrone.model.request.WriteRequest;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.access.Caller;
import dev.isochrone.zone.routing.RowViews;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs plain writes to a table that SQL defines, so that its constraints and indexes hold. A plain
 * write is a put, merge or deletion over gRPC, outside a transaction. Never blocks.
 */
public interface DefinedWrites {
  /**
   * Runs a plain write as a transaction. The caller's permission for the write must have been
   * checked before.
   *
   * @param isMerge whether the request's fields are added to those of the row
   * @param isByColumn whether the request names SQL's columns instead of the stored fields, as
   *     {@link RowViews#isByColumn} decides. The two can differ, for example after a column was
   *     renamed
   */
  CompletableFuture<Outcome<WriteAnswer>> write(
      Caller caller,
      TableSpec table,
      WriteRequest request,
      boolean isMerge,
      boolean isByColumn,
      TimeLimit deadline);

  /**
   * What became of expired rows.
   *
   * @param referenced how many stay, because a foreign key forbids their deletion
   */
  record Expired(int deleted, int referenced) {}

  /**
   * Deletes rows whose time to live has ended, if they still have these versions, in one
   * transaction. It skips locked rows.
   */
  CompletableFuture<Outcome<Expired>> expire(
      TableSpec table, Map<Key, Version> rows, TimeLimit deadline);
}
