package dev.isochrone.zone.sql.grpc;

import com.google.common.collect.Lists;
import com.google.common.collect.SetMultimap;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.isochrone.api.internal.v1.EraseScopesRequest;
import dev.isochrone.api.internal.v1.EraseScopesRequest.Step;
import dev.isochrone.api.internal.v1.ErasureStepsGrpc;
import dev.isochrone.api.v1.CreateSubjectRequest;
import dev.isochrone.api.v1.SubjectChanged;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.scan.ScanRange;
import dev.isochrone.model.subject.Subject;
import dev.isochrone.model.subject.SubjectScope;
import dev.isochrone.model.table.SqlTables;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.server.directory.ControllerClient;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.RowCodec;
import dev.isochrone.sql.syntax.LockMode;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.grpc.Address;
import dev.isochrone.zone.feature.NodeParts;
import dev.isochrone.zone.security.grpc.SubjectsService;
import dev.isochrone.zone.sql.SqlErrors;
import dev.isochrone.zone.sql.Waiter;
import dev.isochrone.zone.sql.erasure.NamedRows;
import dev.isochrone.zone.transaction.protocol.Refusals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Creates subjects for SQL, and erases them together with all that depends on their rows: child
 * rows, index entries and materialized views. It checks no grants.
 *
 * <p>To <b>forget</b> a subject is to remove its encryption key, after which its rows read as
 * absent. Children and index entries are found by the values of these rows, so they must be erased
 * first.
 *
 * <p>A <b>scope</b> says which rows of one table belong to the subject. The work on these rows is
 * divided into <b>steps</b>, such as "erase them" or "check that there are none". Rows must not
 * leave their residency domain, so a node of each domain takes the step for the rows there.
 */
record SubjectErasures(
    NodeParts node, SubjectsService service, DirectorySpread spread, NodeErasures erasures) {
  private static final Duration STEP_MAX = Duration.ofHours(1);

  /**
   * Creates a subject for rows that don't exist yet, and throws if one does. A node stores rows
   * without the subject's encryption until it knows of the subject. So this method looks for rows
   * before the creation, and again once all nodes have confirmed it.
   */
  void create(
      String name, String wrappingKey, SetMultimap<TableSpec, ScanRange> rows, Waiter waiter) {
    var request = CreateSubjectRequest.newBuilder().setName(name).setWrappingKey(wrappingKey);
    List<SubjectScope> scopes = new ArrayList<>();
    rows.forEach((table, range) ->
        scopes.add(
            range
                .prefix()
                .map(prefix -> SubjectScope.ofPrefix(table.firstId(), prefix))
                .orElse(SubjectScope.all(table.firstId()))));
    scopes.forEach(scope ->
        request
            .addScopeBuilder()
            .setTableId(scope.table())
            .setSelector(ProtoBytes.toProto(scope.selector())));
    rows.keySet().forEach(table -> inEachDomain(table, scopes, Step.REQUIRE_NO_ROWS, waiter));
    var _ = SqlErrors.valueOf(waiter.await(service.create(request.build())));
    if (!isKnownEverywhere(name, any -> true, waiter)) {
      throw SqlState.SYSTEM_ERROR.error(
          "not all nodes have confirmed the subject; repeat the call, and write no rows before it succeeds");
    }
    rows.keySet().forEach(table -> inEachDomain(table, scopes, Step.REQUIRE_NO_ROWS, waiter));
  }

  /**
   * Starts {@link #erase} without blocking. If nothing depends on the subject's rows, it only
   * forgets the subject.
   */
  CompletableFuture<Outcome<SubjectChanged>> start(String name) {
    return tablesOf(name).isEmpty()
        ? service.forget(name)
        : erasures.start(waiter -> erase(name, waiter));
  }

  /**
   * Erases the subject's rows in transactional tables, with all that depends on them, and then
   * forgets the subject. The key is removed after the erasure, because the erasure must read the
   * rows. Finally it replaces the materialized views of the tables that are not transactional.
   * Blocks.
   */
  @CanIgnoreReturnValue
  SubjectChanged erase(String name, Waiter waiter) {
    // Only checks that the subject exists. `Subjects` is a value, so this erases nothing.
    var unusedCheck = SqlErrors.valueOf(service.subjects().erase(name));
    Subject subject = service.subjects().named(name).orElseThrow();
    List<TableSpec> tables =
        tablesOf(name).stream()
            .filter(table -> table.attributes().isTransactional() && !subject.isErased())
            .toList();
    tables.forEach(table -> inEachDomain(table, subject.scopes(), Step.ERASE, waiter));
    if (tables.isEmpty()) {
      forget(name, waiter);
    } else {
      // Lock out writers, and check that no row is left, before the key is removed. A row that is
      // written now would vanish with the key, and leave its index entries and children.
      erasures.withCascade(
          tables.get(0),
          waiter,
          cascade ->
              cascade.transact((context, transaction) -> {
                tables.forEach(table -> context.locks().lockTable(table, LockMode.SHARE));
                tables.forEach(
                    table -> inEachDomain(table, subject.scopes(), Step.REQUIRE_NO_ROWS, waiter));
                // The check above is worth nothing if the table locks were lost meanwhile.
                context.store().locks().checkHeld();
                forget(name, waiter);
              }));
    }
    tablesOf(name).stream()
        .filter(table -> !table.attributes().isTransactional())
        .forEach(table -> inEachDomain(table, subject.scopes(), Step.REPLACE_VIEWS, waiter));
    return SubjectChanged.getDefaultInstance();
  }

  private void forget(String name, Waiter waiter) {
    var _ = SqlErrors.valueOf(waiter.repeat(deadline -> service.forget(name)));
    boolean unusedAll = isKnownEverywhere(name, Subject::isErased, waiter);
  }

  /**
   * Waits until this node's directory shows the subject in a state. Returns whether all other nodes
   * then confirm in time that they have that version of the directory.
   */
  private boolean isKnownEverywhere(String name, Predicate<Subject> state, Waiter waiter) {
    SqlErrors.throwIfRefused(
        waiter.await(
            spread.awaitHere(() -> service.subjects().named(name).filter(state).isPresent())));
    return waiter.await(spread.awaitOthers(spread.version()));
  }

  /**
   * The tables with dependents in which a subject has rows. Dependents are indexes, children by
   * foreign keys, and materialized views. A scope names its table by the first id, which stays when
   * a load or rewrite replaces the table. If this node does not know the subject yet, it returns
   * all tables with dependents.
   */
  private List<TableSpec> tablesOf(String name) {
    Optional<Subject> subject = service.subjects().named(name);
    SqlTables all = node.directory().get().sqlTables();
    return all.inUse()
        .filter(table ->
            subject.stream()
                .allMatch(known ->
                    known.scopes().stream().anyMatch(scope -> scope.table() == table.firstId())))
        .filter(all::hasDependents)
        .toList();
  }

  /**
   * Has a step taken for the subject's rows in all homes of a table. This node covers the homes
   * whose rows its region may store. For the rest it calls a node of one remaining home at a time,
   * which covers all homes whose rows that region may store.
   */
  private void inEachDomain(TableSpec table, List<SubjectScope> scopes, Step step, Waiter waiter) {
    var request = EraseScopesRequest.newBuilder().setTableId(table.id()).setStep(step);
    scopes.stream()
        .filter(scope -> scope.table() == table.firstId())
        .forEach(scope -> request.addSelector(ProtoBytes.toProto(scope.selector())));
    Directory directory = node.directory().get();
    List<Region> homes = new ArrayList<>(directory.homes(table));
    if (homes.removeIf(home -> directory.mayHold(table, home, node.config().region()))) {
      var _ = takeStep(request.build(), waiter);
    }
    while (!homes.isEmpty()) {
      Region next = homes.remove(0);
      homes.removeIf(home -> directory.mayHold(table, home, next));
      var nodes =
          new ControllerClient(
              node.channels(),
              directory.region(next).orElseThrow().nodes().values().stream()
                  .map(each -> Address.of(each.internal()))
                  .toList(),
              STEP_MAX);
      var _ =
          SqlErrors.valueOf(
              waiter.repeat(deadline ->
                  nodes.callAny(ErasureStepsGrpc.getEraseScopesMethod(), request.build())));
    }
  }

  /** Takes one step at this node, for the rows of the table that the request's scopes select. */
  SubjectChanged takeStep(EraseScopesRequest request, Waiter waiter) {
    TableSpec table =
        node.directory()
            .get()
            .table(request.getTableId())
            .orElseThrow(() -> SqlErrors.of(Refusals.OTHER_DIRECTORY));
    Set<Bytes> selectors =
        Set.copyOf(Lists.transform(request.getSelectorList(), ProtoBytes::fromProto));
    erasures.withCascade(
        table,
        waiter,
        cascade -> {
          var rows =
              new NamedRows(
                  cascade.reach().root(),
                  Optional.empty(),
                  row ->
                      SubjectScope.around(table.firstId(), RowCodec.keyOf(row))
                          .anyMatch(scope -> selectors.contains(scope.selector())));
          switch (request.getStep()) {
            case ERASE -> cascade.run(rows, /* isPreview= */ false);
            case REPLACE_VIEWS -> cascade.replaceViews();
            default -> cascade.transact((context, transaction) -> requireNone(rows, context));
          }
        });
    return SubjectChanged.getDefaultInstance();
  }

  private static void requireNone(NamedRows rows, Context context) {
    if (rows.find(context).hasNext()) {
      throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
          "\"%s\" has rows of the subject; they must be written neither before its creation has ended, nor during its erasure",
          rows.table().name());
    }
  }
}
