package dev.isochrone.sql.syntax;

import dev.isochrone.model.request.LockWait;
import dev.isochrone.model.request.RowLockMode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A statement that returns rows. */
public record Query(
    With with,
    Body body,
    List<SortKey> orderBy,
    Optional<Expr> limit,
    Optional<Expr> offset,
    List<Locking> locking)
    implements Statement {
  /** Whether it has no clause around its body. */
  public boolean isOnlyBody() {
    return with.tables().isEmpty()
        && orderBy.isEmpty()
        && limit.isEmpty()
        && offset.isEmpty()
        && !isForUpdate();
  }

  /** Whether it has a locking clause of any strength. */
  public boolean isForUpdate() {
    return !locking.isEmpty();
  }

  /** A clause such as {@code FOR UPDATE}. Without tables, it locks the rows of all. */
  public record Locking(RowLockMode mode, LockWait onLocked, List<QualifiedName> tables) {
    /**
     * Combines two clauses. The stronger mode wins. NOWAIT wins over SKIP LOCKED, and SKIP LOCKED
     * over waiting.
     */
    public Locking and(Locking other) {
      boolean isOwn = onLocked == LockWait.NOWAIT || other.onLocked == LockWait.WAIT;
      return new Locking(mode.and(other.mode), isOwn ? onLocked : other.onLocked, tables);
    }
  }

  public record With(boolean isRecursive, List<CommonTable> tables) {
    public static final With NONE = new With(false, List.of());

    public boolean hasWrites() {
      return tables.stream().anyMatch(table -> table.statement() instanceof Write);
    }
  }

  /** A named query or write. */
  public record CommonTable(int at, String name, List<String> columns, Statement statement) {}

  /** A key of {@code ORDER BY}. The parser fills in where nulls go by default. */
  public record SortKey(Expr expr, boolean isDescending, boolean areNullsFirst) {}

  public record Item(Expr expr, Optional<String> alias) {}

  /** A query without its {@code WITH}, order and limits. */
  public sealed interface Body {}

  /** {@code isDistinct} is false with {@code DISTINCT ON}. */
  public record Select(
      boolean isDistinct,
      List<Expr> distinctOn,
      List<Item> items,
      List<From> from,
      Optional<Expr> where,
      List<Expr> groupBy,
      Optional<Expr> having,
      Map<String, Window> windows)
      implements Body {}

  public record Values(List<List<Expr>> rows) implements Body {}

  public record SetOperation(int at, Kind kind, boolean isAll, Query left, Query right)
      implements Body {
    public enum Kind {
      UNION,
      INTERSECT,
      EXCEPT
    }
  }
}
