package dev.isochrone.chaos.workload;

import static dev.isochrone.chaos.workload.SqlSession.id;
import static dev.isochrone.chaos.workload.SqlSession.region;

import dev.isochrone.model.Region;
import dev.isochrone.model.refusal.RefusedException;
import java.util.List;

/** The {@link ListWorkload} over JDBC, in serializable transactions. */
final class SqlListWorkload extends ListWorkload {
  private final WorkloadContext context;

  SqlListWorkload(WorkloadContext context) {
    super(context);
    this.context = context;
  }

  @Override
  public List<String> statements() {
    return List.of(
        """
        CREATE TABLE lists (region text, id text, elements text, PRIMARY KEY (region, id))
        WITH (home_column = region)\
        """);
  }

  @Override
  Source newSource(Region region) {
    SqlSession sql = context.newSession(region);
    return () -> {
      sql.begin(SqlSession.Mode.SERIALIZABLE);
      return new SqlLists(sql);
    };
  }

  private record SqlLists(SqlSession sql) implements ListView {
    @Override
    public String get(String list, boolean locks) throws RefusedException {
      String select = "SELECT elements FROM lists WHERE region = ? AND id = ?";
      List<List<String>> rows =
          sql.execute(locks ? select + " FOR UPDATE" : select, region(list), id(list));
      return rows.isEmpty() ? "" : rows.get(0).get(0);
    }

    @Override
    public void put(String list, String elements) throws RefusedException {
      sql.execute(
          "INSERT INTO lists VALUES (?, ?, ?) ON CONFLICT (region, id) DO UPDATE SET elements = excluded.elements",
          region(list),
          id(list),
          elements);
    }

    @Override
    public void commit() throws RefusedException {
      sql.commit();
    }

    @Override
    public void close() {
      sql.rollBack();
    }
  }
}
