package dev.isochrone.wire.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.v1.ReadCatalogAnswer;
import dev.isochrone.model.access.AccessCodec;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.Outcome;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.subject.SubjectCodec;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import dev.isochrone.wire.access.PrefixGrants;
import dev.isochrone.wire.cluster.DirectoryWire;
import dev.isochrone.wire.cluster.TableWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts catalogs to and from protobuf. A <b>catalog</b> is what a backup saves besides the rows:
 * the directory, users and grants, subjects, and the recent changes of table definitions, its
 * <b>history</b>. Grants on prefixes of namespaces travel in a field of their own, because release
 * 0.3.0 can't parse them.
 */
public final class CatalogWire {
  private CatalogWire() {}

  public static ReadCatalogAnswer toProto(Catalog catalog) {
    return ReadCatalogAnswer.newBuilder()
        .setDirectory(DirectoryWire.toProto(catalog.directory()))
        .setAccess(
            ProtoBytes.toProto(
                AccessCodec.encodeForBackup(PrefixGrants.removeFrom(catalog.access()))))
        .addAllPrefixGrant(PrefixGrants.textsOf(catalog.access()))
        .setSubjects(ProtoBytes.toProto(SubjectCodec.encode(catalog.subjects())))
        .setHlc(catalog.at().packed())
        .setVersion(catalog.version())
        .setTableHistory(ProtoBytes.toProto(encode(catalog.history())))
        .build();
  }

  public static Outcome<Catalog> fromProto(ReadCatalogAnswer answer) {
    return FieldPath.toOutcome(() ->
        new Catalog(
            DirectoryWire.fromProto(answer.getDirectory()).orThrow(),
            PrefixGrants.addTo(
                FieldPath.of("access").decode(answer.getAccess(), AccessCodec::decodePolicy),
                answer.getPrefixGrantList()),
            FieldPath.of("subjects").decode(answer.getSubjects(), SubjectCodec::decodeAll),
            FieldPath.of("hlc").hlc(answer.getHlc()),
            answer.getVersion(),
            FieldPath.of("table_history")
                .decode(answer.getTableHistory(), CatalogWire::decodeHistory)));
  }

  /**
   * The bytes that a backup stores of a catalog. They omit the history, which the backup's manifest
   * has.
   */
  public static Bytes encode(Catalog catalog) {
    return Bytes.wrap(toProto(catalog).toBuilder().clearTableHistory().build().toByteArray());
  }

  public static Catalog decode(Bytes bytes) throws FormatException {
    try {
      return fromProto(ReadCatalogAnswer.parseFrom(bytes.shared())).orThrow();
    } catch (InvalidProtocolBufferException | RefusedException e) {
      throw FormatException.malformed("a catalog: " + e.getMessage());
    }
  }

  /** The bytes of a history; none if it has no changes. */
  public static Bytes encode(TableHistory history) {
    ByteWriter out = new ByteWriter();
    for (TableHistory.Change change : history.changes()) {
      out.u64(change.version()).hlc(change.at()).u32(change.tableId());
      out.bytes(change.before().map(CatalogWire::encode).orElse(Bytes.EMPTY));
    }
    return out.toBytes();
  }

  public static TableHistory decodeHistory(Bytes bytes) throws FormatException {
    List<TableHistory.Change> changes = new ArrayList<>();
    for (ByteReader in = new ByteReader(bytes); in.remaining() > 0; ) {
      changes.add(new TableHistory.Change(in.u64(), in.hlc(), in.u32(), decodeIfAny(in.bytes())));
    }
    return new TableHistory(changes);
  }

  private static Optional<TableSpec> decodeIfAny(Bytes table) throws FormatException {
    return table.isEmpty() ? Optional.empty() : Optional.of(decodeTable(table));
  }

  /** The bytes that a backup stores of a table. */
  public static Bytes encode(TableSpec table) {
    return Bytes.wrap(TableWire.toProto(table).toByteArray());
  }

  public static TableSpec decodeTable(Bytes bytes) throws FormatException {
    try {
      return TableWire.fromProto(dev.isochrone.api.v1.Table.parseFrom(bytes.shared())).orThrow();
    } catch (InvalidProtocolBufferException | RefusedException e) {
      throw FormatException.malformed("the definition of a table: " + e.getMessage());
    }
  }
}
