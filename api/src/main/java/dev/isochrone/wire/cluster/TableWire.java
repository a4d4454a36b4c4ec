package dev.isochrone.wire.cluster;

import dev.isochrone.api.v1.Table;
import dev.isochrone.hlc.HlcTimestamp;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.Dropped;
import dev.isochrone.model.table.FollowUsers;
import dev.isochrone.model.table.HomeRule;
import dev.isochrone.model.table.KeyColumn;
import dev.isochrone.model.table.KeyType;
import dev.isochrone.model.table.LoadState;
import dev.isochrone.model.table.MergeType;
import dev.isochrone.model.table.Partitioning;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableLocality;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.ReadLevelWire;
import java.util.List;
import java.util.Optional;

/**
 * Converts the definitions of tables to and from protobuf. A {@code FieldPath} names the field that
 * is being read, for the refusal of an invalid value.
 */
public final class TableWire {
  private TableWire() {}

  public static Table toProto(TableSpec table) {
    Table.Builder proto =
        Table.newBuilder()
            .setName(table.name().toString())
            .setId(table.id())
            .setPartitionKeyColumns(table.partitionKeyColumns())
            .setLocalityValue(table.placement().locality().number())
            .setHomeRule(HomeRuleWire.toProto(table.placement().rule()))
            .setRuleVersion(table.versions().rule())
            .setSchemaVersion(table.versions().schema())
            .setPolicyVersion(table.versions().policy())
            .setPartitioningValue(table.placement().partitioning().number());
    if (table.placement().isMerging()) {
      // Older clients would refuse the whole directory for a policy that they don't know. So MERGE
      // is sent as VECTOR with a flag.
      proto.setConflictPolicyValue(ConflictPolicy.VECTOR.number()).setMerges(true);
    } else {
      table.placement().policy().ifPresent(policy -> proto.setConflictPolicyValue(policy.number()));
    }
    table.placement().residency().ifPresent(domain -> proto.setResidency(domain.name()));
    table.placement().homeDomains().forEach(domain -> proto.addHomeDomain(domain.name()));
    table.placement().chosenReads().map(ReadLevelWire::toProto).ifPresent(proto::setConsistency);
    if (!table.placement().followUsers().equals(FollowUsers.OFF)) {
      proto.setFollowUsers(FollowUsersWire.toProto(table.placement().followUsers()));
    }
    if (!table.attributes().equals(TableAttributes.NONE)) {
      proto.setAttributes(TableAttributesWire.toProto(table.attributes()));
    }
    if (!table.load().equals(LoadState.NONE)) {
      proto.setLoad(toProto(table.load()));
    }
    table
        .dropped()
        .ifPresent(drop ->
            proto.getDroppedBuilder().setName(drop.name().toString()).setHlc(drop.at().packed()));
    Copies copies = table.placement().copies();
    if (!copies.isAll()) {
      proto.setCopiesElsewhere(copies.elsewhere());
    }
    for (KeyColumn column : table.key()) {
      proto.addKeyColumn(
          dev.isochrone.api.v1.KeyColumn.newBuilder()
              .setName(column.name())
              .setTypeValue(column.type().number()));
    }
    for (Column column : table.columns()) {
      proto.addColumn(toProto(column));
    }
    return proto.build();
  }

  private static dev.isochrone.api.v1.LoadState toProto(LoadState load) {
    var proto =
        dev.isochrone.api.v1.LoadState.newBuilder()
            .setFirstId(load.firstId())
            .setLostMoves(load.hasLostMoves())
            .setLoadedAtHlc(load.loadedAt().packed());
    load.open()
        .ifPresent(open ->
            proto
                .getOpenBuilder()
                .setId(open.id())
                .setTable(open.table().toString())
                .setHiddenId(open.hiddenId())
                .setHomeVersion(open.homeVersion())
                .setDepartures(open.departures())
                .setPrepared(open.isPrepared())
                .setRoleValue(open.role().number())
                .setLockHolder(ProtoBytes.toProto(open.lockHolder())));
    load.open()
        .flatMap(LoadState.Open::decidedAt)
        .ifPresent(at -> proto.getOpenBuilder().setDecidedAtHlc(at.packed()));
    load.open()
        .flatMap(LoadState.Open::sealedAt)
        .ifPresent(at -> proto.getOpenBuilder().setSealedAtHlc(at.packed()));
    for (LoadState.Span patch : load.patches()) {
      proto
          .addPatchBuilder()
          .setFromHlc(patch.from().packed())
          .setSealedAtHlc(patch.sealedAt().packed())
          .setToHlc(patch.to().packed())
          .setWasOpen(patch.wasOpen());
    }
    return proto.build();
  }

  private static LoadState load(dev.isochrone.api.v1.LoadState load, FieldPath path)
      throws RefusedException {
    var open = load.getOpen();
    LoadState.Role role =
        path.field("role")
            .enumConstant(LoadState.Role.values(), LoadState.Role::number, open.getRoleValue());
    HlcTimestamp sealedAt = path.field("sealed_at_hlc").hlc(open.getSealedAtHlc());
    HlcTimestamp decidedAt = path.field("decided_at_hlc").hlc(open.getDecidedAtHlc());
    return new LoadState(
        load.getFirstId(),
        path.field("loaded_at_hlc").hlc(load.getLoadedAtHlc()),
        path.field("open")
            .optional(
                open.getTable(),
                table ->
                    new LoadState.Open(
                        open.getId(),
                        TableName.parse(table),
                        open.getHiddenId(),
                        open.getHomeVersion(),
                        open.getDepartures(),
                        open.getPrepared(),
                        role,
                        open.hasDecidedAtHlc() ? Optional.of(decidedAt) : Optional.empty(),
                        open.hasSealedAtHlc() ? Optional.of(sealedAt) : Optional.empty(),
                        ProtoBytes.fromProto(open.getLockHolder()))),
        path.field("patch")
            .list(
                load.getPatchList(),
                (patch, at) ->
                    new LoadState.Span(
                        at.hlc(patch.getFromHlc()),
                        at.hlc(patch.getSealedAtHlc()),
                        at.hlc(patch.getToHlc()),
                        patch.getWasOpen())),
        load.getLostMoves());
  }

  /** Converts a declared column. */
  public static dev.isochrone.api.v1.Column toProto(Column column) {
    return dev.isochrone.api.v1.Column.newBuilder()
        .setName(column.name())
        .setTypeValue(column.type().tag())
        .setMergeValue(column.merge().map(MergeType::number).orElse(0))
        .build();
  }

  public static Outcome<TableSpec> fromProto(Table table) {
    return FieldPath.toOutcome(() -> read(table, FieldPath.of("table")));
  }

  static TableSpec read(Table table, FieldPath path) throws RefusedException {
    TableName name = path.field("name").construct(() -> TableName.parse(table.getName()));
    List<KeyColumn> key =
        path.field("key_column").list(table.getKeyColumnList(), TableWire::keyColumn);
    List<Column> columns = path.field("column").list(table.getColumnList(), TableWire::column);
    TableSpec.Placement placement = placement(table, path);
    TableSpec.Versions versions =
        path.construct(() ->
            new TableSpec.Versions(
                table.getRuleVersion(), table.getSchemaVersion(), table.getPolicyVersion()));
    TableAttributes attributes =
        TableAttributesWire.read(
            table.getAttributes(), TableAttributes.NONE, path.field("attributes"));
    LoadState load = load(table.getLoad(), path.field("load"));
    HlcTimestamp droppedAt = path.field("dropped").hlc(table.getDropped().getHlc());
    Optional<Dropped> dropped =
        path.field("dropped")
            .optional(
                table.getDropped().getName(),
                former -> new Dropped(TableName.parse(former), droppedAt));
    return path.construct(() ->
        new TableSpec(
            table.getId(),
            name,
            key,
            table.getPartitionKeyColumns(),
            columns,
            placement,
            versions,
            attributes,
            load,
            dropped));
  }

  private static TableSpec.Placement placement(Table table, FieldPath path)
      throws RefusedException {
    TableLocality locality =
        path.field("locality")
            .enumConstant(TableLocality.values(), TableLocality::number, table.getLocalityValue());
    HomeRule rule = HomeRuleWire.read(table.getHomeRule(), path.field("home_rule"));
    Partitioning partitioning =
        table.getPartitioningValue() == 0
            ? Partitioning.HASH
            : path.field("partitioning")
                .enumConstant(
                    Partitioning.values(), Partitioning::number, table.getPartitioningValue());
    Optional<ConflictPolicy> policy =
        table.getConflictPolicyValue() == 0
            ? Optional.empty()
            : Optional.of(
                path.field("conflict_policy")
                    .enumConstant(
                        ConflictPolicy.values(),
                        ConflictPolicy::number,
                        table.getMerges()
                            ? ConflictPolicy.MERGE.number()
                            : table.getConflictPolicyValue()));
    List<DomainName> homeDomains =
        path.field("home_domain")
            .list(
                table.getHomeDomainList(), (name, at) -> at.construct(() -> new DomainName(name)));
    Optional<DomainName> residency =
        homeDomains.isEmpty()
            ? path.field("residency").optional(table.getResidency(), DomainName::new)
            : Optional.empty();
    Copies copies =
        table.hasCopiesElsewhere() ? copies(table, path.field("copies_elsewhere")) : Copies.ALL;
    Optional<ReadLevel> reads =
        ReadLevelWire.read(table.getConsistency(), path.field("consistency"));
    FollowUsers followUsers =
        table.hasFollowUsers()
            ? FollowUsersWire.read(table.getFollowUsers(), path.field("follow_users"))
            : FollowUsers.OFF;
    return path.construct(() -> {
      TableSpec.Placement placement =
          new TableSpec.Placement(locality, rule, partitioning, policy, residency, copies);
      return reads
          .map(placement::withReadLevel)
          .orElse(placement)
          .with(followUsers)
          .withResidencyByHome(homeDomains);
    });
  }

  private static Copies copies(Table table, FieldPath path) throws RefusedException {
    int elsewhere = table.getCopiesElsewhere();
    path.require(elsewhere >= 0 && elsewhere <= Copies.MAX, "must be 0 to " + Copies.MAX);
    return new Copies(elsewhere);
  }

  private static KeyColumn keyColumn(dev.isochrone.api.v1.KeyColumn column, FieldPath path)
      throws RefusedException {
    KeyType type =
        path.field("type").enumConstant(KeyType.values(), KeyType::number, column.getTypeValue());
    return path.construct(() -> new KeyColumn(column.getName(), type));
  }

  /** Reads a declared column. */
  public static Column column(dev.isochrone.api.v1.Column column, FieldPath path)
      throws RefusedException {
    ValueType type =
        path.field("type").enumConstant(ValueType.values(), ValueType::tag, column.getTypeValue());
    Optional<MergeType> merge =
        column.getMergeValue() == 0
            ? Optional.empty()
            : Optional.of(
                path.field("merge")
                    .enumConstant(MergeType.values(), MergeType::number, column.getMergeValue()));
    return path.construct(() -> new Column(column.getName(), type, merge));
  }
}
