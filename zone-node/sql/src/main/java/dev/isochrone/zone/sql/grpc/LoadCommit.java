package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import dev.isochrone.api.internal.v1.BeginLoadRequest;
import dev.isochrone.api.internal.v1.DefinitionsGrpc;
import dev.isochrone.api.internal.v1.RelayedRequest;
import dev.isochrone.api.v1.LoadAnswer;
import dev.isochrone.api.v1.LoadRequest;
import dev.isochrone.api.v1.LoadsGrpc;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.request.TransactionLimits;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.server.directory.Relays;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.store.StoredTables;
import dev.isochrone.sql.store.TableChange;
import dev.isochrone.wire.cluster.TableWire;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.sql.DirectoryChanges;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.transaction.coordinator.Transaction;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Stands in for a staged commit while the format level has none, until an upgrade is finalized. It
 * runs as one load, so it can only replace all rows of every table that it closes, and refuses
 * anything else.
 *
 * <p>{@code close} begins the load, and the controllers create a hidden table, the
 * <b>replacement</b>, for each closed table. {@code create} only returns these replacements, and
 * the caller fills them. {@code commit} then puts them in the place of their tables. Meanwhile a
 * timer renews the load, because the controllers end a load that stays silent.
 */
final class LoadCommit implements DirectoryChanges.Commit {
  private final DefinitionCalls calls;
  private final NodeParts node;
  private final DirectorySpread spread;
  private final Set<LoadCommit> renewed;
  private final Waiter waiter;

  /** The definitions of the replacements, by the ids of the tables that they replace. */
  private final Map<Integer, TableSpec> successors = new ConcurrentSkipListMap<>();

  private String id;

  /** The request for every step after the begin. It names the load and its tables. */
  private volatile RelayedRequest request = RelayedRequest.getDefaultInstance();

  private volatile boolean isExpired;

  /** The replacements, in the order of {@code successors}. */
  private List<TableSpec> hidden = List.of();

  /** Whether {@code create} has handed the replacements out to be filled. */
  private boolean isFilled;

  /** The load is in {@code renewed} from its begin until its end. */
  LoadCommit(DefinitionCalls calls, Set<LoadCommit> renewed, Waiter waiter) {
    this.calls = calls;
    this.node = calls.node();
    this.spread = calls.spread();
    this.renewed = renewed;
    this.waiter = waiter;
    this.id = calls.newId();
  }

  @Override
  public String id() {
    return id;
  }

  /**
   * Closes tables, which are given with the definitions of their replacements. A further call
   * begins the load again, which adds them to it. It returns once all regions obey the closing and
   * have the earlier writes, and this node knows the replacements.
   */
  @Override
  public HlcTimestamp close(List<TableSpec> tables) {
    checkOpen();
    tables.forEach(table -> successors.put(table.id(), table.with(LoadState.NONE)));
    LoadRequest.Builder steps = LoadRequest.newBuilder().setLoad(id);
    successors
        .values()
        .forEach(
            table -> steps.addTableBuilder().setName(table.name().toString()).setId(table.id()));
    request = Relays.wrap(node.cluster(), steps.build());
    renewed.add(this);
    List<TableName> names =
        Lists.transform(SqlErrors.valueOf(begin()).getHiddenTableList(), TableName::parse);
    awaitRegions();
    SqlErrors.throwIfRefused(
        waiter.await(
            spread.awaitHere(() -> node.directory().get().tables().keySet().containsAll(names))));
    hidden = names.stream().map(name -> node.directory().get().table(name).orElseThrow()).toList();
    return node.clock().now();
  }

  /**
   * Begins the load. The controllers refuse it unless its <b>basis</b>, a digest of all table
   * definitions, is current. This method gives the present tables as the basis. Any basis will do,
   * because the engine compares the definitions once the tables are closed.
   */
  private Outcome<LoadAnswer> begin() {
    SqlTables basis = node.directory().get().sqlTables();
    BeginLoadRequest begin =
        BeginLoadRequest.newBuilder()
            .setClusterId(node.cluster().hex())
            .setLoad(id)
            .setBasis(basis.digest())
            .addAllSuccessor(Iterables.transform(successors.values(), TableWire::toProto))
            .build();
    return calls.onBasis(
        new StoredTables(0, basis.inUse().toList()),
        waiter,
        calls.insist(DefinitionsGrpc.getBeginLoadMethod(), begin, waiter));
  }

  /**
   * Opens all closed tables again by rolling the load back. A later {@code close} begins a new
   * load.
   */
  @Override
  public void reopen(List<TableSpec> tables) {
    require(tables.size() == successors.size());
    rollBack();
    successors.clear();
    id = calls.newId();
  }

  /**
   * Returns the replacements that {@code close} has made, in the order of {@code tables}. The
   * caller must ask for exactly one replacement of each closed table, with the definition that it
   * gave to {@code close}.
   */
  @Override
  public List<TableSpec> create(List<DirectoryChanges.Hidden> tables) {
    require(
        tables.size() == successors.size()
            && tables.stream()
                .allMatch(each ->
                    each.role() == LoadState.Role.REPLACEMENT && isSuccessor(each.table())));
    isFilled = true;
    List<Integer> ids = List.copyOf(successors.keySet());
    return tables.stream().map(each -> hidden.get(ids.indexOf(each.table().id()))).toList();
  }

  private boolean isSuccessor(TableSpec table) {
    return table.with(LoadState.NONE).equals(successors.get(table.id()));
  }

  /** Refuses what a load can't do. */
  static void require(boolean isLoad) {
    if (!isLoad) {
      throw SqlException.notSupported("this migration or large transaction during an upgrade")
          .withHint("Run 'isochrone upgrade finalize'.");
    }
  }

  /**
   * Renews the load, or rolls it back if its connection has been idle for too long. If the rollback
   * gets lost, the controllers end the load for its silence.
   */
  void renewOrExpire() {
    if (waiter.idleFor().compareTo(TransactionLimits.AGE_MAX) >= 0) {
      isExpired = true;
      renewed.remove(this);
    }
    var step = isExpired ? LoadsGrpc.getRollBackMethod() : LoadsGrpc.getRenewMethod();
    var _ = calls.call(Relays.methodFor(step), request);
  }

  Duration idleFor() {
    return waiter.idleFor();
  }

  Stream<TableName> closedNames() {
    return successors.values().stream().map(TableSpec::visibleName).distinct();
  }

  /** Does nothing, because a load does not pass moved homes on to its replacements. */
  @Override
  public void inherit(TableSpec hidden, Map<Bytes, Bytes> tokens) {}

  @Override
  public void checkOpen() {
    if (isExpired) {
      throw SqlErrors.of(Transaction.TOO_OLD);
    }
  }

  /**
   * Commits the load. The replacements must have been handed out, and the change must do nothing
   * but give the closed tables the definitions of their replacements.
   *
   * <p>A refusal of the commit does not prove that it has failed, because an earlier attempt may
   * still be on its way. So a rollback follows, which does nothing if the load has ended, and whose
   * answer says whether the load has committed. Without that answer, the outcome is unknown.
   */
  @Override
  public boolean commit(TableChange change, Runnable applyPatches) {
    require(
        isFilled
            && change.created().isEmpty()
            && change.dropped().isEmpty()
            && change.changed().stream().allMatch(this::isSuccessor));
    checkOpen();
    var _ = SqlErrors.valueOf(step(LoadsGrpc.getPrepareMethod()));
    awaitRegions();
    if (step(LoadsGrpc.getCommitMethod()) instanceof Outcome.Refused<LoadAnswer> refused) {
      // An attempt may still be on its way; the rollback decides.
      Optional<LoadAnswer> ended = step(LoadsGrpc.getRollBackMethod()).toOptional();
      if (ended.isEmpty()) {
        throw SqlErrors.of(
            Refusal.of(
                RefusalCode.OUTCOME_UNKNOWN,
                "the load may have committed: " + refused.refusal().message()));
      } else if (!ended.get().getCommitted()) {
        throw SqlErrors.of(
            Refusal.of(RefusalCode.TRANSACTION_CONFLICT, refused.refusal().message()));
      }
    }
    renewed.remove(this);
    awaitEnd();
    return true;
  }

  @Override
  public void rollBack() {
    if (renewed.remove(this) && step(LoadsGrpc.getRollBackMethod()) instanceof Outcome.Done) {
      awaitEnd();
    }
  }

  /**
   * Waits until the nodes know that the load has ended. A node that lags refuses the next
   * statements on these tables, but only for a moment, so a timeout is ignored.
   */
  private void awaitEnd() {
    BooleanSupplier hasEnded =
        () ->
            hidden.stream()
                .noneMatch(table -> node.directory().get().tables().containsKey(table.name()));
    var _ =
        waiter
            .uncancellable()
            .await(
                spread
                    .awaitHere(hasEnded)
                    .thenCompose(any -> spread.awaitEverywhere(spread.version())));
  }

  private Outcome<LoadAnswer> step(MethodDescriptor<LoadRequest, LoadAnswer> method) {
    return calls.insist(Relays.methodFor(method), request, waiter.uncancellable());
  }

  /** Renews the load again and again, until the controllers answer that it waits for no region. */
  private void awaitRegions() {
    LoadAnswer _ =
        SqlErrors.valueOf(
            waiter.repeat(
                calls.regionsWait(),
                DefinitionCalls::isWorthRepeating,
                deadline ->
                    calls
                        .call(Relays.methodFor(LoadsGrpc.getRenewMethod()), request)
                        .thenApply(answer -> answer.flatMap(LoadCommit::unlessWaiting))));
  }

  private static Outcome<LoadAnswer> unlessWaiting(LoadAnswer answer) {
    return answer.getWaitsFor().isEmpty()
        ? Outcome.done(answer)
        : Outcome.refused(Refusal.of(RefusalCode.REGION_BUSY, answer.getWaitsFor()));
  }
}
