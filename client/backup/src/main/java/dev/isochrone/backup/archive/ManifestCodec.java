package dev.isochrone.backup.archive;

import com.google.common.collect.Maps;
import dev.isochrone.model.ClusterId;
import dev.isochrone.model.Region;
import dev.isochrone.model.backup.TableHistory;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.wire.backup.CatalogWire;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Encodes the manifests of backups. A <b>manifest</b> lists what a backup has, in three sections,
 * of which later releases have added the last two:
 *
 * <ol>
 *   <li>The head: the catalogs (saved copies of the cluster's definitions), and the tables with
 *       their chains. A chain is a full copy of a table, followed by its changes.
 *   <li>The history of the tables' definitions, and the doubts: spans of time in which a table may
 *       lack versions of a lost region.
 *   <li>The branches, up to the end of the bytes. A branch continues a chain with the changes of
 *       the other homes while one home is away.
 * </ol>
 */
final class ManifestCodec {
  /** A stage is stored as its position in this list. */
  private static final List<Chain.Stage> STAGES =
      List.of(Chain.Stage.COPYING, Chain.Stage.FOLLOWING, Chain.Stage.ENDED);

  private ManifestCodec() {}

  static ByteWriter encode(Manifest manifest) {
    ByteWriter out = new ByteWriter().u64(manifest.number()).u64(manifest.writer());
    out.string(manifest.source().cluster().hex())
        .string(manifest.source().domain().map(DomainName::name).orElse(""));
    out.hlc(manifest.readAt()).hlc(manifest.floor()).u32(manifest.lastId());
    out.varint(manifest.catalogs().size());
    manifest
        .catalogs()
        .forEach(catalog ->
            out.hlc(catalog.unchangedUpTo()).hlc(catalog.since()).string(catalog.file()));
    out.varint(manifest.tables().size());
    for (SavedTable table : manifest.tables().values()) {
      out.bytes(CatalogWire.encode(table.spec())).hlc(table.since()).hlc(table.until());
      out.varint(table.chains().size());
      table.chains().forEach(chain -> encode(out, chain));
    }
    out.bytes(CatalogWire.encode(new TableHistory(manifest.history().changes())));
    out.varint(manifest.history().doubts().size());
    manifest
        .history()
        .doubts()
        .forEach(doubt -> out.u32(doubt.tableId()).hlc(doubt.from()).hlc(doubt.until()));
    for (Branch branch : manifest.branches()) {
      out.u32(branch.tableId()).varint(branch.without().size());
      branch.without().forEach(region -> out.string(region.name()));
      encode(out, branch.chain());
    }
    return out;
  }

  private static void encode(ByteWriter out, Chain chain) {
    out.u32(chain.id())
        .u8(STAGES.indexOf(chain.stage()))
        .hlc(chain.from())
        .hlc(chain.upTo())
        .hlc(chain.lastChange());
    out.bytes(chain.resume()).bytes(chain.token()).varint(chain.files().runs().size());
    chain.files().runs().forEach(run -> out.u64(run.writer()).u32(run.count()));
    out.u64(chain.files().bytes());
  }

  /** Reads the fields before the history. A manifest of release 0.3.0 ends after them. */
  static Manifest decodeHead(ByteReader in) throws FormatException {
    return new Manifest(
        in.u64(),
        in.u64(),
        new Manifest.Source(
            new ClusterId(in.string()),
            Optional.of(in.string()).filter(name -> !name.isEmpty()).map(DomainName::new)),
        in.hlc(),
        in.hlc(),
        in.u32(),
        in.list(1, each -> new Manifest.SavedCatalog(each.hlc(), each.hlc(), each.string())),
        new TreeMap<>(
            Maps.uniqueIndex(in.list(1, ManifestCodec::table), table -> table.spec().id())),
        SavedHistory.NONE,
        List.of());
  }

  static SavedHistory decodeHistory(ByteReader in) throws FormatException {
    return new SavedHistory(
        CatalogWire.decodeHistory(in.bytes()).changes(),
        in.list(1, each -> new SavedHistory.Doubt(each.u32(), each.hlc(), each.hlc())));
  }

  /** Reads what follows the history. Release 0.4.0 ignores it. */
  static List<Branch> decodeBranches(ByteReader in) throws FormatException {
    List<Branch> branches = new ArrayList<>();
    while (in.remaining() > 0) {
      branches.add(
          new Branch(
              in.u32(), Set.copyOf(in.list(1, each -> new Region(each.string()))), chain(in)));
    }
    return branches;
  }

  private static SavedTable table(ByteReader in) throws FormatException {
    return new SavedTable(
        CatalogWire.decodeTable(in.bytes()), in.hlc(), in.hlc(), in.list(1, ManifestCodec::chain));
  }

  private static Chain chain(ByteReader in) throws FormatException {
    return new Chain(
        in.u32(),
        STAGES.get(in.u8()),
        in.hlc(),
        in.hlc(),
        in.hlc(),
        in.bytes(),
        in.bytes(),
        new ChainFiles(in.list(1, each -> new ChainFiles.Run(each.u64(), each.u32())), in.u64()));
  }
}
