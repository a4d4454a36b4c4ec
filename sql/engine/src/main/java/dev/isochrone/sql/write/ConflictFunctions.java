package dev.isochrone.sql.write;

import com.google.common.base.Ascii;
import com.google.common.base.Enums;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import com.google.common.io.BaseEncoding;
import dev.isochrone.model.Region;
import dev.isochrone.model.Stamp;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.Document;
import dev.isochrone.model.key.Chunks;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyTuple;
import dev.isochrone.model.request.Sibling;
import dev.isochrone.model.row.Settlement;
import dev.isochrone.model.scan.ScannedRow;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.error.SqlException;
import dev.isochrone.sql.error.SqlState;
import dev.isochrone.sql.function.FunctionCall;
import dev.isochrone.sql.function.JsonBuilders;
import dev.isochrone.sql.function.Overloads;
import dev.isochrone.sql.plan.Context;
import dev.isochrone.sql.schema.SqlColumn;
import dev.isochrone.sql.schema.Table;
import dev.isochrone.sql.store.Border;
import dev.isochrone.sql.store.ConflictLog;
import dev.isochrone.sql.store.MultiMasterStore;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.type.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The SQL functions that list and settle the conflict records and siblings of a table: {@code
 * isochrone_conflicts}, {@code isochrone_settle}, {@code isochrone_siblings} and {@code
 * isochrone_keep_sibling}. The two lists give each version an opaque id, which the other two
 * functions take. An instance serves one call, for the table in its first argument.
 */
public record ConflictFunctions(Context context, Table table) {
  /** The result columns that describe one version of a row, in both lists. */
  private static final String VERSION =
      "id text, key jsonb, value jsonb, region text, written_at timestamptz";

  private static final BaseEncoding IDS = BaseEncoding.base64Url().omitPadding();

  public static void define(Overloads o) {
    String conflict = " (" + VERSION + ", lost_to text, state text) volatile";
    o.generator("isochrone_conflicts(regclass)" + conflict, call -> of(call).conflicts());

    o.scalar(
        "isochrone_settle(regclass, text, text) text volatile",
        call -> of(call).settle(parseId(call.text(1)), call.text(2)));
    o.generator(
        "isochrone_siblings(regclass) (" + VERSION + ") volatile", call -> of(call).siblings());
    o.scalar(
        "isochrone_keep_sibling(regclass, text) bool volatile",
        call -> of(call).keepSibling(parseId(call.text(1))));
  }

  private static ConflictFunctions of(FunctionCall call) {
    if (call.environment() instanceof Context context
        && context.schema().relation((int) call.integer(0)).orElse(null) instanceof Table table
        && !context.workspace().isPrivate(table.spec())) {
      context.authority().current().requireAllRows(table, Privilege.SELECT);
      return new ConflictFunctions(context, table);
    }
    throw SqlState.WRONG_OBJECT_TYPE.error("the first argument must name a committed table");
  }

  private ConflictLog log() {
    return context.store().conflicts(context::checkCancelled);
  }

  /** The table's definition as the cluster has it, without this transaction's uncommitted DDL. */
  private TableSpec stored() {
    return context.workspace().definitions().stored(table.spec());
  }

  private Iterator<List<@Nullable Object>> conflicts() {
    String chosen = context.setting(Border.SETTING).orElse("");
    // For a table with rows in several residency domains, a node has only the conflicts of its own
    // domain. The session must have accepted that, by setting `isochrone.domain` to that domain or
    // to `local`. Otherwise the domain stays empty.
    Optional<DomainName> domain =
        table
            .border()
            .domainOf(table.spec())
            .filter(here ->
                !Border.divides(table.spec())
                    || List.of(Border.LOCAL, here.name()).contains(chosen));
    return Iterators.transform(
        Iterators.filter(
            log().list(stored(), domain), entry -> !Chunks.isChunk(table.spec(), entry.key())),
        entry -> {
          List<@Nullable Object> row =
              describe(entry.id(), entry.key(), entry.lost(), entry.loser());
          row.add(regionOf(entry.winner()));
          row.add(entry.state());
          return row;
        });
  }

  private @Nullable String settle(Bytes id, String how) {
    Sequences.checkWritable(context, "isochrone_settle()");
    context.authority().current().require(table.object(), Privilege.UPDATE, Privilege.DELETE);
    Settlement settlement =
        Enums.getIfPresent(Settlement.class, Ascii.toUpperCase(how))
            .toJavaUtil()
            .orElseThrow(() ->
                SqlState.INVALID_PARAMETER_VALUE.error(
                    "settle a conflict with 'replay', 'overwrite' or 'drop'"));
    return log().settle(stored(), id, settlement).map(ConflictLog.Entry::state).orElse(null);
  }

  private Iterator<List<@Nullable Object>> siblings() {
    MultiMasterStore store =
        context
            .transaction()
            .stored()
            .multiMaster()
            .filter(any -> table.spec().isMultiMaster())
            .orElseThrow(() ->
                SqlException.notSupported(
                    "siblings of a table with homes, or before an upgrade is final"));
    return Streams.stream(store.scanSiblings(table.spec()))
        .flatMap(
            row -> IntStream.range(0, row.siblings().size()).mapToObj(i -> describeSibling(row, i)))
        .iterator();
  }

  /**
   * Describes one sibling. Its id contains the row's context token, which names the listed
   * versions, so that a choice replaces only those.
   */
  private List<@Nullable Object> describeSibling(ScannedRow row, int position) {
    Bytes id =
        new ByteWriter()
            .bytes(KeyTuple.encode(row.key()))
            .bytes(row.context().orElseThrow().bytes())
            .u16(position)
            .toBytes();
    Sibling sibling = row.siblings().get(position);
    return describe(id, row.key(), sibling.document(), sibling.version().stamp());
  }

  private boolean keepSibling(Bytes id) {
    Sequences.checkWritable(context, "isochrone_keep_sibling()");
    context.authority().current().require(table.object(), Privilege.UPDATE, Privilege.DELETE);
    try {
      ByteReader in = new ByteReader(id);
      return context
          .transaction()
          .table(table.spec())
          .keepSibling(KeyTuple.decode(in.bytes()), in.bytes(), in.u16());
    } catch (FormatException e) {
      throw invalidId();
    }
  }

  private List<@Nullable Object> describe(
      Bytes id, Key key, Optional<Document> version, Stamp stamp) {
    Document document = Chunks.withNulls(version.orElse(Document.EMPTY));
    @Nullable Object[] row = table.codec().decode(key, document);
    Map<String, Json> keys = new HashMap<>();
    Map<String, Json> values = new HashMap<>();
    for (SqlColumn column : table.visibleColumns()) {
      int at = table.position(column.number());
      Json value = Json.parse(JsonBuilders.value(column.type(), row[at], context));
      // In a table with the policy merge, a lost write has only some columns, and only those are
      // shown.
      boolean isWritten =
          !table.spec().placement().isMerging()
              || column.field().isEmpty()
              || document.fields().containsKey(column.field());
      if (table.codec().keyColumns().contains(at)) {
        keys.put(column.name(), value);
      } else if (isWritten) {
        values.put(column.name(), value);
      }
    }
    @Nullable Object[] described = {
      IDS.encode(id.shared()),
      new Json.Struct(keys),
      version.isEmpty() ? null : new Json.Struct(values),
      regionOf(stamp),
      Instant.ofEpochMilli(stamp.at().millis())
    };
    return new ArrayList<@Nullable Object>(Arrays.asList(described));
  }

  private @Nullable String regionOf(Stamp stamp) {
    return log().regionOf(stamp).map(Region::name).orElse(null);
  }

  private static Bytes parseId(String text) {
    if (!IDS.canDecode(text)) {
      throw invalidId();
    }
    return Bytes.wrap(IDS.decode(text));
  }

  private static SqlException invalidId() {
    return SqlState.INVALID_PARAMETER_VALUE.error(
        "the id is not from a list of conflicts or siblings");
  }
}
