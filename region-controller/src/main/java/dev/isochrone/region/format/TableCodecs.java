package dev.isochrone.region.format;

import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.ValueType;
import dev.isochrone.model.request.Consistency;
import dev.isochrone.model.request.ReadLevel;
import dev.isochrone.model.table.Column;
import dev.isochrone.model.table.ConflictPolicy;
import dev.isochrone.model.table.Copies;
import dev.isochrone.model.table.DomainName;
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
import dev.isochrone.placement.ResidencyDomain;
import dev.isochrone.wire.cluster.TableAttributesWire;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Encodes tables and residency domains. */
final class TableCodecs {
  /** Flags for the optional parts of a placement. */
  private static final int RESIDENCY = 1;

  private static final int COPIES = 2;

  private static final int READS = 4;
  private static final int FOLLOW_USERS = 8;
  private static final int HOME_DOMAINS = 16;

  /**
   * A flag in the byte for the number of partition key columns: the table's attributes follow its
   * versions.
   */
  private static final int HAS_ATTRIBUTES = 128;

  /** A flag in the same byte: a load state follows. */
  private static final int HAS_LOAD = 64;

  /** A flag in the same byte: the table is dropped and kept, and the time of the drop follows. */
  private static final int IS_DROPPED = 32;

  private TableCodecs() {}

  static void table(ByteWriter out, TableSpec table) {
    out.u32(table.id());
    name(out, table.undropped().name());
    CodecSupport.<KeyColumn>list(
        out, table.key(), (to, column) -> to.string(column.name()).u8(column.type().number()));
    boolean hasAttributes = !table.attributes().equals(TableAttributes.NONE);
    boolean hasLoad = !table.load().equals(LoadState.NONE);
    out.u8(
        table.partitionKeyColumns()
            | (hasAttributes ? HAS_ATTRIBUTES : 0)
            | (hasLoad ? HAS_LOAD : 0)
            | (table.dropped().isPresent() ? IS_DROPPED : 0));
    CodecSupport.<Column>list(out, table.columns(), TableCodecs::column);
    placement(out, table.placement());
    TableSpec.Versions versions = table.versions();
    out.u32(versions.rule()).u32(versions.schema()).u32(versions.policy());
    if (hasAttributes) {
      attributes(out, table.attributes());
    }
    if (hasLoad) {
      LoadCodecs.state(out, table.load());
    }
    table.dropped().ifPresent(drop -> out.hlc(drop.at()));
  }

  static TableSpec table(ByteReader in) throws FormatException {
    int id = in.u32();
    TableName name = name(in);
    List<KeyColumn> key = CodecSupport.list(in, TableCodecs::keyColumn);
    int partitionKey = in.u8();
    TableSpec table =
        new TableSpec(
            id,
            name,
            key,
            partitionKey & ~(HAS_ATTRIBUTES | HAS_LOAD | IS_DROPPED),
            CodecSupport.<Column>list(in, TableCodecs::column),
            placement(in),
            new TableSpec.Versions(in.u32(), in.u32(), in.u32()));
    table = (partitionKey & HAS_ATTRIBUTES) == 0 ? table : table.with(attributes(in));
    table = (partitionKey & HAS_LOAD) == 0 ? table : table.with(LoadCodecs.state(in));
    return (partitionKey & IS_DROPPED) == 0 ? table : table.droppedAt(in.hlc());
  }

  private static KeyColumn keyColumn(ByteReader in) throws FormatException {
    return new KeyColumn(
        in.string(), CodecSupport.enumConstant(in, KeyType.values(), KeyType::number, "key type"));
  }

  static void attributes(ByteWriter out, TableAttributes attributes) {
    out.bytes(TableAttributesWire.encode(attributes));
  }

  static TableAttributes attributes(ByteReader in) throws FormatException {
    return TableAttributesWire.decode(in.bytes());
  }

  static void name(ByteWriter out, TableName name) {
    out.string(name.namespace()).string(name.table());
  }

  static TableName name(ByteReader in) throws FormatException {
    return new TableName(in.string(), in.string());
  }

  /**
   * Writes the name and one byte: the merge type or 0 in the high half, the type in the low half.
   */
  static void column(ByteWriter out, Column column) {
    out.string(column.name())
        .u8(column.merge().map(MergeType::number).orElse(0) << 4 | column.type().tag());
  }

  static Column column(ByteReader in) throws FormatException {
    String name = in.string();
    int types = in.u8();
    Optional<ValueType> type = ValueType.tagged(types & 0xF);
    Optional<MergeType> merge = MergeType.numbered(types >> 4);
    if (type.isEmpty() || (types > 0xF && merge.isEmpty())) {
      throw new FormatException(FormatException.Problem.NEWER_FORMAT, "column type " + types);
    }
    return new Column(name, type.get(), merge);
  }

  static void placement(ByteWriter out, TableSpec.Placement placement) {
    out.u8(placement.locality().number());
    HomeRuleCodecs.rule(out, placement.rule());
    out.u8(placement.partitioning().number());
    CodecSupport.<ConflictPolicy>optional(
        out, placement.policy(), (to, policy) -> to.u8(policy.number()));
    Copies copies = placement.copies();
    Optional<ReadLevel> reads = placement.chosenReads();
    boolean hasFollowUsers = !placement.followUsers().equals(FollowUsers.OFF);
    out.u8(
        (placement.residency().isPresent() ? RESIDENCY : 0)
            | (copies.isAll() ? 0 : COPIES)
            | (reads.isPresent() ? READS : 0)
            | (hasFollowUsers ? FOLLOW_USERS : 0)
            | (placement.isResidentByHome() ? HOME_DOMAINS : 0));
    placement.residency().ifPresent(domain -> out.string(domain.name()));
    if (!copies.isAll()) {
      out.u8(copies.elsewhere());
    }
    reads.ifPresent(level -> reads(out, level));
    if (hasFollowUsers) {
      followUsers(out, placement.followUsers());
    }
    if (placement.isResidentByHome()) {
      CodecSupport.<DomainName>list(
          out, placement.homeDomains(), (to, domain) -> to.string(domain.name()));
    }
  }

  static TableSpec.Placement placement(ByteReader in) throws FormatException {
    TableLocality locality =
        CodecSupport.enumConstant(in, TableLocality.values(), TableLocality::number, "locality");
    HomeRule rule = HomeRuleCodecs.rule(in);
    Partitioning partitioning =
        CodecSupport.enumConstant(in, Partitioning.values(), Partitioning::number, "partitioning");
    Optional<ConflictPolicy> policy =
        CodecSupport.optional(
            in,
            from ->
                CodecSupport.enumConstant(
                    from, ConflictPolicy.values(), ConflictPolicy::number, "conflict policy"));
    int flags = in.u8();
    if (flags > (RESIDENCY | COPIES | READS | FOLLOW_USERS | HOME_DOMAINS)) {
      throw FormatException.malformed("unknown flags of a placement: " + flags);
    }
    Optional<DomainName> residency =
        (flags & RESIDENCY) == 0 ? Optional.empty() : Optional.of(new DomainName(in.string()));
    Copies copies = (flags & COPIES) == 0 ? Copies.ALL : new Copies(in.u8());
    TableSpec.Placement placement =
        new TableSpec.Placement(locality, rule, partitioning, policy, residency, copies);
    placement = (flags & READS) == 0 ? placement : placement.withReadLevel(reads(in));
    placement = (flags & FOLLOW_USERS) == 0 ? placement : placement.with(followUsers(in));
    return (flags & HOME_DOMAINS) == 0
        ? placement
        : placement.withResidencyByHome(
            CodecSupport.<DomainName>set(in, from -> new DomainName(from.string())));
  }

  private static void followUsers(ByteWriter out, FollowUsers settings) {
    out.u8(settings.mode().number()).u8(settings.unit().number());
    out.u64(settings.period().toMillis()).u8(settings.majorityPercent()).u32(settings.writesMin());
    out.u64(settings.coolDown().toMillis()).u32(settings.movesPerHourMax());
  }

  private static FollowUsers followUsers(ByteReader in) throws FormatException {
    FollowUsers settings =
        new FollowUsers(
            CodecSupport.enumConstant(
                in, FollowUsers.Mode.values(), FollowUsers.Mode::number, "mode"),
            CodecSupport.enumConstant(
                in, FollowUsers.Unit.values(), FollowUsers.Unit::number, "unit"),
            Duration.ofMillis(in.u64()),
            in.u8(),
            in.u32(),
            Duration.ofMillis(in.u64()),
            in.u32());
    if (settings.equals(FollowUsers.OFF)) {
      throw FormatException.malformed("a placement names the default of follow-users");
    }
    return settings;
  }

  private static void reads(ByteWriter out, ReadLevel level) {
    out.u8(level.consistency().number());
    out.u64(level.stalenessMax().map(Duration::toMillis).orElse(0L));
  }

  private static ReadLevel reads(ByteReader in) throws FormatException {
    Consistency consistency =
        CodecSupport.enumConstant(in, Consistency.values(), Consistency::number, "consistency");
    long millis = in.u64();
    return new ReadLevel(
        consistency, millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis)));
  }

  static void domain(ByteWriter out, ResidencyDomain domain) {
    out.string(domain.name().name());
    CodecSupport.list(out, domain.regions(), TopologyCodecs::region);
  }

  static ResidencyDomain domain(ByteReader in) throws FormatException {
    return new ResidencyDomain(
        new DomainName(in.string()), CodecSupport.set(in, TopologyCodecs::region));
  }
}
