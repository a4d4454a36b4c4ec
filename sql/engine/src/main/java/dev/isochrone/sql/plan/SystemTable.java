package dev.isochrone.sql.plan;

import dev.isochrone.sql.type.Type;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A table of the catalog, whose rows are computed when it is read. */
public record SystemTable(
    int oid,
    String schema,
    String name,
    List<Type.Field> columns,
    Function<Context, List<@Nullable Object[]>> rows) {}
