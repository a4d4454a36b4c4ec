package dev.isochrone.wire.home;

import dev.isochrone.api.internal.v1.MoveScopeRequest;
import dev.isochrone.api.v1.FormerHome;
import dev.isochrone.api.v1.HomeHistoryEntry;
import dev.isochrone.api.v1.ListHomesAnswer;
import dev.isochrone.api.v1.MoveHomeAnswer;
import dev.isochrone.api.v1.MoveHomeRequest;
import dev.isochrone.api.v1.ScopeHome;
import dev.isochrone.api.v1.ScopeToken;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeChange;
import dev.isochrone.model.home.HomeMove;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.home.MoveReason;
import dev.isochrone.model.home.MovedScope;
import dev.isochrone.model.home.ScopeId;
import dev.isochrone.model.home.ScopePath;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.Refusal;
import dev.isochrone.model.refusal.RefusalCode;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.placement.Directory;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.KeyWire;
import dev.isochrone.wire.ProtoBytes;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Converts the messages of {@code isochrone.v1.Homes}, and those that nodes pass on to the
 * controllers.
 *
 * <p>A move of homes concerns a <b>scope</b>: the rows with one partition key, with one value in
 * the home column, or all that the table's rule gives to a region. An operator's request names the
 * key or value. Before a node passes it on, {@code resolve} replaces them by <b>tokens</b>, keyed
 * hashes, so that the directory contains no keys of rows.
 */
public final class HomesWire {
  private HomesWire() {}

  /** A request with its rows and its target. */
  public static MoveHomeRequest.Builder toProto(TableName table, HomeScope scope, Region to) {
    MoveHomeRequest.Builder request =
        MoveHomeRequest.newBuilder().setTable(table.toString()).setTo(to.name());
    if (scope instanceof HomeScope.Value value) {
      return request.setValue(KeyWire.toProto(value.value()));
    } else if (scope instanceof HomeScope.PartitionKey key) {
      return request.setKey(KeyWire.toProto(key.key()));
    }
    return request.setRuleHome(((HomeScope.RuleHome) scope).region().name());
  }

  /** Reads an operator's request, and replaces its key or value by tokens. */
  public static Outcome<ScopeMove> resolve(MoveHomeRequest request, Directory directory) {
    return FieldPath.toOutcome(() -> {
      TableName name = table(request.getTable());
      Optional<TableSpec> table = directory.table(name);
      if (table.isEmpty()) {
        throw Refusal.of(RefusalCode.NO_SUCH_TABLE, "there is no table " + name).asException();
      }
      return new ScopeMove(
          request.getRequest(),
          name,
          table.get().id(),
          ScopePaths.of(directory, table.get(), scope(request)).orThrow(),
          region("to", request.getTo()),
          MoveReason.OPERATOR,
          request.hasHomeVersion() ? Optional.of(request.getHomeVersion()) : Optional.empty(),
          request.getDryRun());
    });
  }

  public static MoveScopeRequest toProto(ClusterId cluster, ScopeMove move) {
    MoveScopeRequest.Builder request =
        MoveScopeRequest.newBuilder()
            .setClusterId(cluster.hex())
            .setRequest(move.requestId())
            .setTable(move.table().toString())
            .setTableId(move.tableId())
            .setScope(toProto(move.path().scope()))
            .setValueToken(ProtoBytes.toProto(move.path().value().orElse(Bytes.EMPTY)))
            .setRuleHome(move.path().ruleHome().map(Region::name).orElse(""))
            .setTo(move.to().name())
            .setReasonValue(move.reason().number())
            .setDryRun(move.isDryRun());
    move.homeVersion().ifPresent(request::setHomeVersion);
    return request.build();
  }

  public static MoveHomeAnswer toProto(HomeMove move) {
    return MoveHomeAnswer.newBuilder()
        .setTable(move.table().toString())
        .setScope(toProto(move.scope()))
        .setFrom(move.from().name())
        .setTo(move.to().name())
        .setHomeVersion(move.homeVersion())
        .build();
  }

  public static ListHomesAnswer toProto(HomeListing listing) {
    return ListHomesAnswer.newBuilder()
        .addAllHome(listing.homes().stream().map(HomesWire::toProto).toList())
        .addAllChange(listing.history().stream().map(HomesWire::toProto).toList())
        .build();
  }

  public static ScopeHome toProto(MovedScope moved) {
    ScopeHome.Builder home =
        ScopeHome.newBuilder()
            .setTable(moved.table().toString())
            .setScope(toProto(moved.scope()))
            .setHome(moved.home().name())
            .setEpoch(moved.epoch())
            .setReasonValue(moved.reason().number())
            .addAllTakenFrom(names(moved.takenFrom()));
    moved
        .former()
        .forEach((region, version) ->
            home.addFormerBuilder().setRegion(region.name()).setHomeVersion(version));
    moved.time().map(Instant::toEpochMilli).ifPresent(home::setTimeMillis);
    return home.build();
  }

  private static HomeHistoryEntry toProto(HomeChange change) {
    HomeHistoryEntry.Builder entry =
        HomeHistoryEntry.newBuilder()
            .setHomeVersion(change.version())
            .setRequest(change.requestId())
            .setTimeMillis(change.time().toEpochMilli())
            .setReasonValue(change.reason().number())
            .addAllFrom(names(change.from()))
            .addAllTo(names(change.to()));
    change
        .rows()
        .ifPresent(rows -> entry.setTable(rows.table().toString()).setScope(toProto(rows.scope())));
    return entry.build();
  }

  public static ScopeToken toProto(ScopeId scope) {
    ScopeToken.Builder token =
        ScopeToken.newBuilder()
            .setKindValue(scope.kind().number())
            .setToken(ProtoBytes.toProto(scope.token()));
    scope.name().ifPresent(token::setName);
    return token.build();
  }

  public static Outcome<ScopeMove> fromProto(MoveScopeRequest request) {
    return FieldPath.toOutcome(() ->
        new ScopeMove(
            request.getRequest(),
            table(request.getTable()),
            FieldPath.of("table_id").nonNegative(request.getTableId()),
            new ScopePath(
                scope(request.getScope()),
                request.getValueToken().isEmpty()
                    ? Optional.empty()
                    : Optional.of(token(ProtoBytes.fromProto(request.getValueToken()))),
                FieldPath.of("rule_home").optional(request.getRuleHome(), Region::new)),
            region("to", request.getTo()),
            reason(request.getReasonValue()),
            request.hasHomeVersion() ? Optional.of(request.getHomeVersion()) : Optional.empty(),
            request.getDryRun()));
  }

  public static Outcome<HomeMove> fromProto(MoveHomeAnswer answer) {
    return FieldPath.toOutcome(() ->
        new HomeMove(
            table(answer.getTable()),
            scope(answer.getScope()),
            region("from", answer.getFrom()),
            region("to", answer.getTo()),
            answer.getHomeVersion()));
  }

  public static Outcome<HomeListing> fromProto(ListHomesAnswer answer) {
    return FieldPath.toOutcome(() ->
        new HomeListing(
            FieldPath.of("home").list(answer.getHomeList(), (home, at) -> moved(home)),
            FieldPath.of("change").list(answer.getChangeList(), (entry, at) -> change(entry))));
  }

  /** Reads the table of a listing; empty for all tables. */
  public static Optional<TableName> optionalTable(String text) throws RefusedException {
    return text.isEmpty() ? Optional.empty() : Optional.of(table(text));
  }

  public static MovedScope moved(ScopeHome proto) throws RefusedException {
    SortedMap<Region, Integer> former = new TreeMap<>();
    for (FormerHome each : proto.getFormerList()) {
      former.put(region("former", each.getRegion()), each.getHomeVersion());
    }
    Region home = region("home", proto.getHome());
    FieldPath.of("former").require(!former.containsKey(home), "contains the home");
    return new MovedScope(
        table(proto.getTable()),
        scope(proto.getScope()),
        home,
        proto.getEpoch(),
        former,
        reason(proto.getReasonValue()),
        proto.hasTimeMillis()
            ? Optional.of(Instant.ofEpochMilli(proto.getTimeMillis()))
            : Optional.empty(),
        regions("taken_from", proto.getTakenFromList()));
  }

  private static HomeChange change(HomeHistoryEntry entry) throws RefusedException {
    return new HomeChange(
        entry.getHomeVersion(),
        entry.getRequest(),
        Instant.ofEpochMilli(entry.getTimeMillis()),
        reason(entry.getReasonValue()),
        entry.hasScope()
            ? Optional.of(new HomeChange.Rows(table(entry.getTable()), scope(entry.getScope())))
            : Optional.empty(),
        regions("from", entry.getFromList()),
        regions("to", entry.getToList()));
  }

  private static HomeScope scope(MoveHomeRequest request) throws RefusedException {
    return switch (request.getScopeCase()) {
      case VALUE -> new HomeScope.Value(KeyWire.read(request.getValue(), FieldPath.of("value")));
      case KEY -> new HomeScope.PartitionKey(KeyWire.read(request.getKey(), FieldPath.of("key")));
      case RULE_HOME -> HomeScope.region(region("rule_home", request.getRuleHome()));
      case SCOPE_NOT_SET ->
          throw FieldPath.of("scope")
              .refused(RefusalCode.INVALID_REQUEST, "missing; set value, key or rule_home");
    };
  }

  public static ScopeId scope(ScopeToken scope) throws RefusedException {
    FieldPath path = FieldPath.of("scope");
    ScopeId.Kind kind =
        path.field("kind")
            .enumConstant(ScopeId.Kind.values(), ScopeId.Kind::number, scope.getKindValue());
    Bytes token = token(ProtoBytes.fromProto(scope.getToken()));
    Optional<String> name = scope.hasName() ? Optional.of(scope.getName()) : Optional.empty();
    return path.construct(() -> new ScopeId(kind, token, name));
  }

  private static Bytes token(Bytes token) throws RefusedException {
    FieldPath.of("token").require(token.length() == HomeOverrides.TOKEN_BYTES, "not 16 bytes");
    return token;
  }

  private static MoveReason reason(int number) throws RefusedException {
    return FieldPath.of("reason").enumConstant(MoveReason.values(), MoveReason::number, number);
  }

  private static TableName table(String text) throws RefusedException {
    return FieldPath.of("table").construct(() -> TableName.parse(text));
  }

  private static Region region(String field, String name) throws RefusedException {
    return FieldPath.of(field).region(name);
  }

  private static List<Region> regions(String field, List<String> names) throws RefusedException {
    return FieldPath.of(field).construct(() -> names.stream().map(Region::new).toList());
  }

  private static List<String> names(List<Region> regions) {
    return regions.stream().map(Region::name).toList();
  }
}
