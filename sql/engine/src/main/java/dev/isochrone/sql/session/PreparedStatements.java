package dev.isochrone.sql.session;

import dev.isochrone.hlc.TimeLimit;
import dev.isochrone.model.FormatFeature;
import dev.isochrone.sql.bind.Resolver;
import dev.isochrone.sql.dml.Commands;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.optimize.Planner;
import dev.isochrone.sql.plan.Command;
import dev.isochrone.sql.plan.ResultColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.NamedLock;
import dev.isochrone.sql.syntax.Control;
import dev.isochrone.sql.syntax.Definition;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.sql.syntax.Parsed;
import dev.isochrone.sql.syntax.Parser;
import dev.isochrone.sql.syntax.Query;
import dev.isochrone.sql.syntax.Statement;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the statements of a session, and keeps those that it prepares. The unnamed statement of
 * PostgreSQL's protocol has the name "".
 *
 * <p>A plan depends on its <b>basis</b>: the schema, the roles, and settings such as the search
 * path. A statement is planned again when its basis has changed.
 *
 * <p>A client's request can run again after a conflict. So each request ends with {@code
 * endRequest}, and {@code undoRequest} takes back what it has added or removed before it runs
 * again.
 */
final class PreparedStatements {
  static final int COUNT_MAX = 10_000;
  private static final long CHARACTERS_MAX = Parser.CHARACTERS_MAX;

  private static final int STATEMENT_BYTES = 512;
  private static final int COLUMN_BYTES = 64;

  /**
   * An unnamed statement up to this length is kept without asking the memory budget. A session
   * without room must still be able to roll back, and to free memory.
   */
  private static final int FREE_CHARACTERS_MAX = 1_024;

  /**
   * A prepared statement as the session keeps it. The garbage collector may drop the plan, because
   * a plan is far larger than its text; {@code get} then plans again.
   *
   * @param source the text to parse again
   */
  private record Kept(
      String source,
      List<Type> parameterTypes,
      Optional<List<ResultColumn>> columns,
      SoftReference<Prepared> plan) {
    static Kept of(String source, Prepared prepared) {
      return new Kept(
          source, prepared.parameterTypes(), prepared.columns(), new SoftReference<>(prepared));
    }

    long characters(String name) {
      return (long) name.length() + source.length() + parameterTypes.size();
    }

    long bytes(String name) {
      return STATEMENT_BYTES
          + 2 * characters(name)
          + (long) COLUMN_BYTES * columns.map(List::size).orElse(0);
    }
  }

  private final SessionContext context;
  private final Portals portals;
  private final Map<String, Kept> byName = new HashMap<>();
  private long characters;
  private long keptBytes;

  /**
   * For each name that this request has added or removed, its statement before the request. {@code
   * undoRequest} restores these, so that the request can run again.
   */
  private final Map<String, Optional<Kept>> before = new HashMap<>();

  PreparedStatements(SessionContext context, Portals portals) {
    this.context = context;
    this.portals = portals;
  }

  /**
   * Plans a statement, and does not keep it.
   *
   * @param parameterTypes {@code unknown} for those to infer
   */
  Prepared plan(String text, Optional<Parsed> parsed, List<Type> parameterTypes) {
    Prepared.Basis basis = basis();
    return new Prepared(
        text, parsed, plan(parsed.map(Parsed::statement).orElse(null), parameterTypes), basis);
  }

  boolean isCurrent(Prepared prepared) {
    return prepared.isCurrent(basis());
  }

  /** Parses a text whose single statement has been accepted before. */
  Parsed parse(String text) {
    return Parser.split(text, context.schema().database().name()).get(0);
  }

  /**
   * Plans a statement again if its basis has changed, or if the samples of rows on which the
   * planner has based its estimates have expired.
   */
  void refresh(Prepared prepared) {
    Prepared.Basis basis = basis();
    if (!prepared.isCurrent(basis)) {
      List<Type> types = newestOf(prepared.parameterTypes());
      // A statement can share the plan of a text that differs only in its literals. That plan has
      // parameters in their place. Then the original text is parsed again, so that each literal
      // takes the type that its column has now.
      Optional<Parsed> parsed =
          prepared.hasLiterals() ? Optional.of(parse(prepared.text())) : prepared.findParsed();
      prepared.replace(parsed, plan(parsed.map(Parsed::statement).orElse(null), types), basis);
    }
  }

  /** Looks types up in the present schema, because an enum may have new labels. */
  private List<Type> newestOf(List<Type> types) {
    return types.stream()
        .map(type -> context.schema().type(type.catalogOid()).orElse(type))
        .toList();
  }

  /**
   * Takes a statement's table locks. It plans again if tables were replaced while it waited. The
   * new plan may need other locks, so it repeats until it has taken those of the present plan.
   */
  void lockTables(Prepared prepared) {
    List<NamedLock> taken = List.of();
    while (!taken.equals(prepared.locks())) {
      taken = prepared.locks();
      for (NamedLock lock : taken) {
        // Any stronger mode means that the statement writes or locks rows. A caller who may write
        // no row of the table is refused before it can hold others up. If the transaction's DDL has
        // changed the table, the transaction takes no row locks there, so it must raise its table
        // lock to keep out all others that lock rows.
        if (lock.mode() != LockMode.ACCESS_SHARE) {
          context.store().checkWriter((int) lock.name().key());
          if (context.workspace().definitions().isEdited((int) lock.name().key())) {
            context.locks().excludeRowLocks(lock.name());
          }
        }
        var _ = context.locks().lockForTransaction(lock, /* waits= */ true);
      }
      if (!prepared.isPlannedFor(context.schema())) {
        refresh(prepared);
      }
    }
  }

  /**
   * Returns the parameter type with an OID. The OID 0 gives {@code unknown}, so that the type is
   * inferred.
   */
  Type type(int oid) {
    return oid == 0
        ? Types.UNKNOWN
        : Types.withOid(oid)
            .filter(type ->
                !type.needsMoreExtensions() || context.store().isOn(FormatFeature.MORE_EXTENSIONS))
            .or(() -> context.schema().type(oid).map(Type::withoutModifier))
            .orElseThrow(() ->
                SqlException.notSupported(
                    "the type with the OID " + Integer.toUnsignedString(oid)));
  }

  Prepared.Basis basis() {
    return new Prepared.Basis(
        context.schema(),
        context.searchPath(),
        context.setting(Planner.REWRITE),
        context.isInUtc(),
        context.authority().state());
  }

  /**
   * Plans a statement, which is null if its text is empty. A cursor and {@code COPY TO} get the
   * plan of their query, but return no rows as a result. DDL and the statements of {@code Control},
   * such as {@code SET} or {@code BEGIN}, need no planning, and get a plan without a command. The
   * exception is {@code CALL}, which is planned like a query or write.
   */
  private Prepared.Plan plan(@Nullable Statement statement, List<Type> types) {
    if (statement instanceof Control.Declare declare) {
      if (declare.query().with().hasWrites()) {
        throw SqlState.FEATURE_NOT_SUPPORTED.error(
            "DECLARE CURSOR must not contain data-modifying statements in WITH");
      }
      return planCommand(declare.query(), types, /* returnsRows= */ false);
    } else if (statement instanceof Control.CopyOut copy) {
      Query query =
          copy.wholeTable().flatMap(new Resolver(context.library(), context)::find).orElse(null)
                  instanceof Table table
              ? copy.select(CopyIn.columnsOf(table))
              : copy.query();
      return planCommand(query, types, /* returnsRows= */ false);
    } else if (statement == null
        || (statement instanceof Control && !(statement instanceof Control.Call))
        || statement instanceof Definition) {
      return new Prepared.Plan(
          types,
          columns(statement),
          Optional.empty(),
          List.of(),
          /* isOneRead= */ false,
          Optional.empty(),
          Travel.NEVER);
    }
    return planCommand(statement, types, /* returnsRows= */ true);
  }

  /**
   * Plans a query or write. The plan lists the table locks that planning has asked for, and it
   * expires if planning has used samples of rows.
   */
  private Prepared.Plan planCommand(Statement statement, List<Type> types, boolean returnsRows) {
    context.engine().activity().onPlan();
    long sampleUses = context.sampleUses();
    // Drops the lock requests that earlier planning has left behind.
    var _ = context.takeNeededLocks();
    Command command = Commands.plan(context.library(), context, statement, types);
    return new Prepared.Plan(
        command.parameterTypes(),
        returnsRows ? command.columns() : Optional.empty(),
        Optional.of(command),
        context.takeNeededLocks(),
        command.isOneRead(),
        context.sampleUses() == sampleUses
            ? Optional.empty()
            : Optional.of(TimeLimit.in(Samples.AGE_MAX, context.engine().ticker())),
        Travel.of(command));
  }

  /** The result columns of a statement without a command; empty if it returns no rows. */
  private Optional<List<ResultColumn>> columns(@Nullable Statement statement) {
    return switch (statement) {
      case Control.Show show ->
          Optional.of(
              show.name()
                  .map(name -> Stream.of(Settings.spelling(name)))
                  .orElseGet(() -> Stream.of("name", "setting", "description"))
                  .map(name -> new ResultColumn(name, Types.TEXT, 0, 0))
                  .toList());
      case Control.Fetch fetch when !fetch.isMove() -> portals.get(fetch.cursor()).columns();
      case Control.Execute execute -> {
        Prepared prepared = get(execute.name());
        if (prepared.statement().orElse(null) instanceof Control) {
          throw SqlException.notSupported("EXECUTE of a statement that is no query or write");
        }
        if (!prepared.isPlannedFor(context.schema())) {
          refresh(prepared);
        }
        yield prepared.columns();
      }
      case null, default -> Optional.empty();
    };
  }

  void requireKnown(String name) {
    if (!byName.containsKey(name)) {
      throw SqlState.INVALID_SQL_STATEMENT_NAME.error(
          "prepared statement \"%s\" does not exist", name);
    }
  }

  /**
   * Returns a kept statement. If the collector has dropped its plan, it is planned again, and must
   * still have the result columns that the client knows.
   */
  Prepared get(String name) {
    requireKnown(name);
    Kept kept = Objects.requireNonNull(byName.get(name));
    Prepared prepared = kept.plan().get();
    if (prepared == null) {
      Optional<Parsed> parsed =
          Parser.split(kept.source(), context.schema().database().name()).stream().findFirst();
      prepared = plan(kept.source(), parsed, newestOf(kept.parameterTypes()));
      prepared.fixColumns();
      prepared.requireColumns(kept.columns());
      byName.put(name, Kept.of(kept.source(), prepared));
    }
    return prepared;
  }

  long keptBytes() {
    return keptBytes;
  }

  /** Drops all plans, as the collector may. */
  void forgetPlans() {
    byName.values().forEach(kept -> kept.plan().clear());
  }

  /** Keeps a statement, which was planned from this source. */
  void add(String name, String source, Prepared prepared) {
    prepared.fixColumns();
    Kept kept = Kept.of(source, prepared);
    if (byName.containsKey(name)) {
      throw SqlState.DUPLICATE_PREPARED_STATEMENT.error(
          "prepared statement \"%s\" already exists", name);
    } else if (!name.isEmpty() // The unnamed statement can always run DEALLOCATE.
        && (byName.size() >= COUNT_MAX || characters + kept.characters(name) > CHARACTERS_MAX)) {
      throw SqlState.PROGRAM_LIMIT_EXCEEDED
          .error(
              "a session has at most %s prepared statements with %s characters",
              COUNT_MAX, CHARACTERS_MAX)
          .withHint("DEALLOCATE those that are no longer needed.");
    }
    if (!name.isEmpty() || source.length() > FREE_CHARACTERS_MAX) {
      context.budget().keep(kept.bytes(name));
    }
    before.putIfAbsent(name, Optional.empty());
    put(name, Optional.of(kept));
  }

  void remove(String name) {
    Kept removed = byName.get(name);
    if (removed != null) {
      // An empty entry in `before` means that this request has added the name. Removing the name
      // restores that state, so the entry goes. Otherwise this notes the old statement, unless an
      // earlier removal in this request has noted one.
      if (!before.remove(name, Optional.empty())) {
        before.putIfAbsent(name, Optional.of(removed));
      }
      put(name, Optional.empty());
    }
  }

  void removeNamed() {
    List.copyOf(byName.keySet()).stream().filter(name -> !name.isEmpty()).forEach(this::remove);
  }

  void endRequest() {
    before.clear();
  }

  /** Restores the prepared statements as they were before this request. */
  void undoRequest() {
    before.forEach(this::put);
    before.clear();
  }

  private void put(String name, Optional<Kept> next) {
    Kept old = next.isPresent() ? byName.put(name, next.get()) : byName.remove(name);
    next.ifPresent(kept -> count(name, kept, 1));
    Optional.ofNullable(old).ifPresent(kept -> count(name, kept, -1));
  }

  private void count(String name, Kept kept, int sign) {
    characters += sign * kept.characters(name);
    keptBytes += sign * kept.bytes(name);
  }
}
