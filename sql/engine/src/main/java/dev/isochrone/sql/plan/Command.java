package dev.isochrone.sql.plan;

import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.sql.store.Store;
import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A planned query or write. It is immutable, and valid while the schema and the search path stay
 * the same.
 */
public interface Command {
  List<Type> parameterTypes();

  /** Empty if it returns no rows. */
  Optional<List<ResultColumn>> columns();

  /** Whether it writes or locks rows. */
  boolean isWrite();

  /** Whether it only gets rows by their keys, once. */
  boolean isOneRead();

  /** What the functions that it calls may do. */
  default CallSite.Effect callEffect() {
    return CallSite.Effect.NONE;
  }

  /**
   * The read level that the option {@code consistency} of its tables chooses, if all of them allow
   * reads of local copies, which can be behind. Empty if the query can't use such a level.
   */
  default Optional<ReadLevel> tableLevel(Store store) {
    return Optional.empty();
  }

  /** Runs a write to its end. A query runs as its rows are taken. */
  Result run(Context context, @Nullable Object[] parameters);

  /** The same for a caller that takes only the first rows. */
  default Result run(Context context, @Nullable Object[] parameters, long rowsMax) {
    return run(context, parameters);
  }
}
