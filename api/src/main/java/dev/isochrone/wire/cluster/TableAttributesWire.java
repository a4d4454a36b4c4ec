package dev.isochrone.wire.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.isochrone.api.v1.SetAttributesRequest;
import dev.isochrone.api.v1.TableAncestry;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.refusal.RefusedException;
import dev.isochrone.model.table.Ancestry;
import dev.isochrone.model.table.Links;
import dev.isochrone.model.table.TableAttributes;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.model.table.Ttl;
import dev.isochrone.wire.FieldPath;
import dev.isochrone.wire.ProtoBytes;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the attributes of tables to and from protobuf. */
public final class TableAttributesWire {
  private TableAttributesWire() {}

  /** Omits attributes that are off, so that a new one does not change the bytes of older tables. */
  public static dev.isochrone.api.v1.TableAttributes toProto(TableAttributes attributes) {
    var proto =
        toProto(
            new TableAttributes.Change(
                Optional.of(attributes.history()).filter(window -> !window.isZero()),
                Optional.of(attributes.isTransactional()).filter(isOn -> isOn),
                Optional.of(attributes.ttl()).filter(ttl -> !ttl.isNone())))
            .toBuilder();
    if (!attributes.links().equals(Links.NONE)) {
      proto.setLinks(toProto(attributes.links()));
    }
    if (!attributes.ancestry().equals(Ancestry.NONE)) {
      proto.setAncestry(toProto(attributes.ancestry()));
    }
    return proto
        .setSurvivesRegion(attributes.survivesRegion())
        .setDefinition(ProtoBytes.toProto(attributes.definition()))
        .build();
  }

  public static TableAncestry toProto(Ancestry ancestry) {
    var proto =
        TableAncestry.newBuilder()
            .setRoot(ancestry.root())
            .setCopy(ancestry.copy())
            .setHasErasedRows(ancestry.hasErasedRows())
            .setAwaitsDefinition(ancestry.awaitsDefinition());
    ancestry
        .computedFields()
        .forEach((name, id) -> proto.addComputedFieldBuilder().setName(name).setTableId(id));
    return proto.build();
  }

  private static dev.isochrone.api.v1.TableLinks toProto(Links links) {
    return dev.isochrone.api.v1.TableLinks.newBuilder()
        .setKindValue(links.kind().number())
        .setOwner(links.owner().map(TableName::toString).orElse(""))
        .addAllParent(links.parents().stream().map(TableName::toString).toList())
        .build();
  }

  public static dev.isochrone.api.v1.TableAttributes toProto(TableAttributes.Change change) {
    var proto = dev.isochrone.api.v1.TableAttributes.newBuilder();
    change.history().map(Duration::toSeconds).ifPresent(proto::setHistorySeconds);
    change.isTransactional().ifPresent(proto::setTransactional);
    change
        .ttl()
        .ifPresent(ttl ->
            proto
                .getTtlBuilder()
                .setSeconds(ttl.length().toSeconds())
                .setColumn(ttl.column().orElse("")));
    return proto.build();
  }

  /**
   * Encodes attributes as the directory stores them: as their protobuf message, so that a new
   * attribute needs no codec.
   */
  public static Bytes encode(TableAttributes attributes) {
    return Bytes.wrap(toProto(attributes).toByteArray());
  }

  public static TableAttributes decode(Bytes stored) throws FormatException {
    try {
      var proto = dev.isochrone.api.v1.TableAttributes.parseFrom(stored.shared());
      if (!proto.getUnknownFields().asMap().isEmpty()) {
        throw new FormatException(FormatException.Problem.NEWER_FORMAT, "an attribute of a table");
      }
      return read(proto, TableAttributes.NONE, FieldPath.of("attributes"));
    } catch (InvalidProtocolBufferException | RefusedException e) {
      throw FormatException.malformed("the attributes of a table");
    }
  }

  /** Reads the attributes that the message names, and takes the others from {@code before}. */
  public static TableAttributes read(
      dev.isochrone.api.v1.TableAttributes proto, TableAttributes before, FieldPath path)
      throws RefusedException {
    Links links = proto.hasLinks() ? links(proto.getLinks(), path.field("links")) : before.links();
    return path.construct(() ->
        new TableAttributes(
            proto.hasHistorySeconds()
                ? Duration.ofSeconds(proto.getHistorySeconds())
                : before.history(),
            proto.hasTransactional() ? proto.getTransactional() : before.isTransactional(),
            proto.hasTtl() ? ttl(proto.getTtl()) : before.ttl(),
            proto.getDefinition().isEmpty()
                ? before.definition()
                : ProtoBytes.fromProto(proto.getDefinition()),
            links,
            proto.hasAncestry() ? ancestry(proto.getAncestry()) : before.ancestry(),
            proto.getSurvivesRegion() || before.survivesRegion()));
  }

  /** The request that sets {@link Ancestry#hasErasedRows} of a dropped table. */
  public static SetAttributesRequest markErasedRows(TableSpec kept, boolean hasErasedRows) {
    var request =
        SetAttributesRequest.newBuilder().setTable(kept.name().toString()).setTableId(kept.id());
    request
        .getAttributesBuilder()
        .setAncestry(toProto(kept.attributes().ancestry().withErasedRows(hasErasedRows)));
    return request.build();
  }

  private static Ancestry ancestry(TableAncestry proto) {
    SortedMap<String, Integer> computed = new TreeMap<>();
    proto
        .getComputedFieldList()
        .forEach(field -> computed.put(field.getName(), field.getTableId()));
    return new Ancestry(
        proto.getRoot(),
        proto.getCopy(),
        computed,
        proto.getHasErasedRows(),
        proto.getAwaitsDefinition());
  }

  private static Links links(dev.isochrone.api.v1.TableLinks links, FieldPath path)
      throws RefusedException {
    Links.Kind kind =
        path.field("kind")
            .enumConstant(Links.Kind.values(), Links.Kind::number, links.getKindValue());
    Optional<TableName> owner = path.field("owner").optional(links.getOwner(), TableName::parse);
    return path.construct(() ->
        new Links(
            kind,
            owner,
            new TreeSet<>(links.getParentList().stream().map(TableName::parse).toList())));
  }

  private static Ttl ttl(dev.isochrone.api.v1.Ttl ttl) {
    return new Ttl(
        Duration.ofSeconds(ttl.getSeconds()),
        Optional.of(ttl.getColumn()).filter(name -> !name.isEmpty()));
  }
}
