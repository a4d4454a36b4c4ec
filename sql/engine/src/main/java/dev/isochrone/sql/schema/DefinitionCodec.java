package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Ints;
import dev.isochrone.model.bytes.ByteReader;
import dev.isochrone.model.bytes.ByteWriter;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.bytes.FormatException;
import dev.isochrone.model.document.DocumentCodec;
import dev.isochrone.model.table.TableName;
import dev.isochrone.model.table.TableSpec;
import dev.isochrone.sql.syntax.Constraint;
import dev.isochrone.sql.syntax.Deferral;
import dev.isochrone.sql.syntax.FunctionTrait;
import dev.isochrone.sql.syntax.ParameterMode;
import dev.isochrone.sql.syntax.PartitionClause;
import dev.isochrone.sql.syntax.TriggerMode;
import dev.isochrone.sql.syntax.TriggerShape;
import dev.isochrone.sql.type.Collation;
import dev.isochrone.sql.type.Type;
import dev.isochrone.sql.type.Types;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;

/**
 * Converts an {@link ObjectDefinition} to the bytes that the directory stores with its table, and
 * back. Every object of SQL, also a view, function or role, is stored as a table with such a
 * definition. A table's <b>parts</b> are its indexes, constraints, triggers, policies and the like.
 *
 * <p>The bytes have a header (format, kind, id, names and comments), and then the body of that
 * kind. Each later format appends a section: 2 the ids of names and the <b>severed</b> parts, which
 * the drops of other objects have removed, 3 the dropped columns, and 4 a locality, a sequence's
 * homes or an index's time of filling. Privileges and a collation follow if there are any.
 *
 * <p>Formats above 1 need format level 4. Clients read a table's definition up to its number of
 * known fields ({@code SqlColumns}), so later formats must keep these bytes.
 *
 * <p>The <b>ids of names</b> say which object each name in the definition's SQL texts means. Each
 * such name begins with its kind, as in {@code RELATION users_id_seq}. {@code TYPE}, {@code
 * REGTYPE} and {@code RELATION} are followed by the name as the SQL text spells it, without quotes;
 * {@code FROM} by the stored name of a view's table; and {@code FUNCTION} by name and stored name.
 * To a function, an index adds {@code #} and the sum of the hash codes of the sources that it may
 * run.
 */
final class DefinitionCodec {
  /** See {@link #passOf}. */
  static final int PASSES = 3;

  private static final int FORMAT = 1;
  private static final int FORMAT_WITH_IDS = 2;
  private static final int FORMAT_WITH_DROPPED_COLUMNS = 3;
  private static final int FORMAT_WITH_LOCALITY = 4;

  /** In place of the OID of a type: a collation and the type follow. */
  private static final int COLLATED = -2;

  // The kinds of objects.
  private static final int COLLATION = 50;
  private static final int EXTENSION = 51;
  private static final int TABLE = 1;
  private static final int ENTRIES = 2;
  private static final int SEQUENCE = 3;
  private static final int VIEW = 4;
  private static final int ENUM = 5;
  private static final int SCHEMA = 6;
  private static final int MATERIALIZED = 7;
  private static final int DATABASE = 8;
  private static final int TYPE = 9;
  private static final int ROLE = 40;
  private static final int FUNCTION = 20;

  // The kinds of parts. DEFERRABLE, METHOD and EQUAL_NULLS are optional marks before the kind.
  private static final int INDEX = 1;
  private static final int CHECK = 2;
  private static final int POLICY = 30;
  private static final int FOREIGN_KEY = 3;
  private static final int DEFERRABLE = 4;
  private static final int SHAPED_INDEX = 5;
  private static final int TRIGGER = 10;
  private static final int DISABLED_KEYS = 11;
  private static final int PARTITION_BY = 60;
  private static final int PARTITION_OF = 61;
  private static final int METHOD = 16;
  private static final int EQUAL_NULLS = 17;

  // A constant's position in its list is its stored number.
  private static final List<SqlColumn.Identity> IDENTITIES =
      List.of(
          SqlColumn.Identity.NONE,
          SqlColumn.Identity.BY_DEFAULT,
          SqlColumn.Identity.ALWAYS,
          SqlColumn.Identity.STORED);
  private static final List<Index.Kind> KINDS =
      List.of(
          Index.Kind.PRIMARY,
          Index.Kind.UNIQUE_CONSTRAINT,
          Index.Kind.UNIQUE,
          Index.Kind.PLAIN,
          Index.Kind.EXCLUSION);
  private static final List<Constraint.Action> ACTIONS =
      List.of(
          Constraint.Action.NO_ACTION,
          Constraint.Action.RESTRICT,
          Constraint.Action.CASCADE,
          Constraint.Action.SET_NULL,
          Constraint.Action.SET_DEFAULT);
  private static final List<TriggerMode> MODES =
      List.of(TriggerMode.ORIGIN, TriggerMode.DISABLED, TriggerMode.REPLICA, TriggerMode.ALWAYS);
  private static final List<Boolean> FLAGS = List.of(false, true);

  private DefinitionCodec() {}

  /** Definitions are decoded in passes: schemas, then types, then all others. */
  static int passOf(Bytes bytes) {
    int kind = bytes.length() < 2 ? TABLE : bytes.at(1);
    return kind == SCHEMA ? 0 : (kind == ENUM || kind == TYPE) ? 1 : 2;
  }

  /**
   * The id by which definitions refer to a table; 0 if it has no definition, or a copied one. A
   * definition is <b>copied</b> if a restore has stored it under another name than it was written
   * for.
   */
  static long idOf(TableSpec table) {
    return peek(table)
        .filter(found -> found.storedName().equals(table.name()))
        .map(ObjectDefinition::id)
        .orElse(0L);
  }

  /** The id in the header of a definition, also of a copied one; 0 if there is none. */
  static long idIn(Bytes bytes) {
    return bytes.length() < 2 + Long.BYTES ? 0 : ByteBuffer.wrap(bytes.shared()).getLong(2);
  }

  /**
   * Decodes a table's definition without a schema, so it has text in the place of user-defined
   * types. Empty if it can't be read.
   */
  static Optional<ObjectDefinition> peek(TableSpec table) {
    try {
      return Optional.of(decode(table.attributes().definition(), id -> Types.TEXT));
    } catch (FormatException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }

  /** Whether the definition has format 2 or later, and so has a section for the ids of names. */
  static boolean hasNamedIds(Bytes bytes) {
    return !bytes.isEmpty() && (bytes.at(0) & ~ProtectionCodec.bitsIn(bytes)) != FORMAT;
  }

  static Bytes encode(ObjectDefinition definition, ToLongFunction<Type> enumIds) {
    return encode(definition, enumIds, LongUnaryOperator.identity());
  }

  /**
   * Encodes a definition.
   *
   * @param enumIds gives the id of any user-defined type, not only of an enum
   * @param ids maps each object's id to the id that is written in its place
   */
  static Bytes encode(
      ObjectDefinition definition, ToLongFunction<Type> enumIds, LongUnaryOperator ids) {
    Writer body = new Writer(new ByteWriter(), enumIds, ids);
    int kind = body.body(definition.body());
    int format = formatOf(definition);
    if (format >= FORMAT_WITH_IDS) {
      body.references(definition);
    }
    if (format >= FORMAT_WITH_DROPPED_COLUMNS) {
      body.list(definition.droppedColumns(), body::droppedColumn);
    }
    definition.locality().ifPresent(body::locality);
    if (format >= FORMAT_WITH_LOCALITY
        && definition.body() instanceof SequenceDefinition sequence) {
      body.counters(sequence);
    }
    definition.filledAt().ifPresent(body.out()::hlc);
    ProtectionCodec.append(body.out(), definition.protection());
    definition.collation().ifPresent(collation -> collation.write(body.out()));
    // The first byte is the format, plus bits that say whether privileges follow, and whether row
    // security is on.
    ByteWriter out =
        new ByteWriter()
            .u8(format | ProtectionCodec.bitsOf(definition.protection()))
            .u8(kind)
            .u64(ids.applyAsLong(definition.id()));
    out.string(definition.storedName().toString()).string(definition.name());
    out.varint(definition.comments().size());
    definition.comments().forEach((subject, text) -> out.u32(subject).string(text));
    return out.raw(body.out().toBytes()).toBytes();
  }

  /** The oldest format that loses nothing. */
  private static int formatOf(ObjectDefinition definition) {
    if (definition.needsLocalities() || definition.filledAt().isPresent()) {
      return FORMAT_WITH_LOCALITY;
    } else if (!definition.droppedColumns().isEmpty()) {
      return FORMAT_WITH_DROPPED_COLUMNS;
    }
    return definition.namedIds().isEmpty() && definition.severed().isEmpty()
        ? FORMAT
        : FORMAT_WITH_IDS;
  }

  /**
   * Decodes a definition.
   *
   * @param enums finds any user-defined type by its id, not only an enum
   */
  static ObjectDefinition decode(Bytes bytes, LongFunction<Type> enums) throws FormatException {
    int bits = ProtectionCodec.bitsIn(bytes);
    ByteReader in = new ByteReader(bytes);
    // The first byte also has the bits of the protection. An unknown format is replaced by the
    // nearest known one, so that checkFormat sees the difference and throws.
    int format =
        bytes.isEmpty()
            ? FORMAT
            : Ints.constrainToRange(bytes.at(0) & ~bits, FORMAT, FORMAT_WITH_LOCALITY);
    in.checkFormat(format | bits, "SQL definition");
    int kind = in.u8();
    long id = in.u64();
    TableName storedName = TableName.parse(in.string());
    String name = in.string();
    SortedMap<Integer, String> comments = new TreeMap<>();
    for (int left = in.count(1); left > 0; left--) {
      comments.put(in.u32(), in.string());
    }

    Reader reader = new Reader(in, enums);
    ObjectDefinition definition =
        new ObjectDefinition(id, storedName, name, comments, reader.body(kind));
    if (format >= FORMAT_WITH_IDS) {
      definition =
          definition.withNamedIds(reader.namedIds()).withSevered(in.list(1, same -> reader.part()));
    }
    if (format >= FORMAT_WITH_DROPPED_COLUMNS) {
      definition = definition.withDroppedColumns(in.list(1, same -> reader.droppedColumn()));
    }
    // The section of format 4 has no marker. The kind of object says what it contains.
    if (format >= FORMAT_WITH_LOCALITY && definition.body() instanceof TableDefinition table) {
      definition = definition.with(table.withLocality(Optional.of(reader.locality(table))));
    } else if (format >= FORMAT_WITH_LOCALITY
        && definition.body() instanceof SequenceDefinition sequence) {
      definition = definition.with(sequence.with(in.u64(), reader.homes()).withCache(in.u64()));
    } else if (format >= FORMAT_WITH_LOCALITY
        && definition.body() instanceof ObjectDefinition.Entries entries) {
      definition =
          definition.with(
              new ObjectDefinition.Entries(
                  entries.owner(), entries.isFilled(), Optional.of(in.hlc())));
    }
    definition = bits == 0 ? definition : definition.with(ProtectionCodec.protection(in));
    // A collation has no marker either: any bytes that remain are one.
    if (in.remaining() > 0) {
      definition = definition.withCollation(Collation.read(in));
    }
    in.checkEnd("SQL definition");
    return definition;
  }

  private record Writer(ByteWriter out, ToLongFunction<Type> enumIds, LongUnaryOperator ids) {
    /** Writes the body of a definition, and returns the number of its kind. */
    int body(ObjectDefinition.Body body) {
      return switch (body) {
        case TableDefinition table -> {
          list(table.columns(), this::column);
          out.u32(table.lastNumber()).u32(table.knownFields());
          list(table.parts(), this::part);
          out.u32(table.revision());
          yield TABLE;
        }
        case ObjectDefinition.Entries entries -> {
          out.u64(id(entries.owner()));
          flag(entries.isFilled());
          yield ENTRIES;
        }
        case SequenceDefinition sequence -> {
          sequence(sequence);
          yield SEQUENCE;
        }
        case AddOn.OfCollation own -> {
          own.collation().write(out);
          yield COLLATION;
        }
        case Extension extension -> {
          out.string(extension.sqlName());
          yield EXTENSION;
        }
        case RoleDefinition role -> {
          ProtectionCodec.write(out, role);
          yield ROLE;
        }
        case ObjectDefinition.Query view -> {
          view(view);
          yield VIEW;
        }
        case FunctionDefinition function -> {
          function(function);
          yield FUNCTION;
        }
        case ObjectDefinition.Materialized stored -> {
          out.u64(id(stored.owner()));
          view(stored.query());
          out.string(stored.continuousIn().map(ZoneId::getId).orElse(""));
          flag(stored.isPopulated());
          yield MATERIALIZED;
        }
        case TypeDefinition type -> {
          flag(type.isDomain());
          var _ = body(type.shape());
          yield TYPE;
        }
        case ObjectDefinition.Labels labels -> {
          list(labels.labels(), out::string);
          yield ENUM;
        }
        case ObjectDefinition.DatabaseState state -> {
          flag(state.isDropped());
          flag(state.isTemplate());
          flag(state.allowsConnections());
          list(
              state.settings().entrySet(),
              each -> out.string(each.getKey()).string(each.getValue()));
          yield DATABASE;
        }
        default -> SCHEMA;
      };
    }

    void references(ObjectDefinition definition) {
      list(
          definition.namedIds().entrySet(),
          named -> out.string(named.getKey()).u64(id(named.getValue())));
      list(definition.severed(), this::part);
    }

    void droppedColumn(DroppedColumn dropped) {
      column(dropped.column());
      out.u32(dropped.tableId()).hlc(dropped.at());
      list(dropped.lostParts(), out::string);
      out.u16(dropped.successor());
    }

    void locality(Locality locality) {
      flag(locality.isGlobal());
      out.u16(locality.column());
      flag(locality.isHidden());
      out.u16(locality.parentColumn());
      list(locality.homes(), out::string);
      out.string(locality.anchor());
      flag(locality.trustsUuids());
      out.hlc(locality.tiedAt());
    }

    void counters(SequenceDefinition sequence) {
      out.u64(sequence.setbacks());
      flag(sequence.homes().isPresent());
      sequence
          .homes()
          .ifPresent(homes -> {
            list(homes.names(), out::string);
            out.string(homes.anchor());
          });
      out.u64(sequence.cache());
    }

    private long id(long given) {
      return ids.applyAsLong(given);
    }

    private void view(ObjectDefinition.Query view) {
      out.string(view.text());
      list(view.searchPath(), out::string);
      list(view.columns(), this::column);
      list(view.uses().entrySet(), this::use);
    }

    private void function(FunctionDefinition function) {
      flag(function.isProcedure());
      list(
          function.parameters(),
          parameter -> {
            out.string(parameter.mode().name()).string(parameter.name());
            type(parameter.type());
            out.string(parameter.defaultText().orElse(""));
          });
      type(function.result());
      flag(function.returnsSet());
      flag(function.isSql());
      out.string(function.source());
      list(
          function.traits().entrySet(),
          each -> out.string(each.getKey().name()).string(each.getValue()));
      list(
          function.settings().entrySet(),
          each -> out.string(each.getKey()).string(each.getValue()));
    }

    private void use(Map.Entry<TableName, ObjectDefinition.Use> use) {
      out.string(use.getKey().toString()).u16(use.getValue().width());
      list(use.getValue().columns(), out::u16);
    }

    private void sequence(SequenceDefinition sequence) {
      type(sequence.type());
      out.u64(sequence.start()).u64(sequence.increment()).u64(sequence.min()).u64(sequence.max());
      flag(sequence.isCycle());
      out.u64(sequence.restart().generation()).u64(sequence.restart().value());
      flag(sequence.restart().isCalled());
      flag(sequence.owner().isPresent());
      sequence.owner().ifPresent(owner -> out.u64(id(owner.table())).u16(owner.column()));
    }

    private void column(SqlColumn column) {
      out.string(column.name());
      type(column.type());
      out.u16(column.number());
      flag(column.isNotNull());
      out.string(column.defaultText().orElse(""));
      out.u8(IDENTITIES.indexOf(column.identity())).string(column.field());
      try {
        DocumentCodec.encode(out, column.missing());
      } catch (FormatException e) {
        throw new AssertionError("stored values of columns are not nested deeply", e);
      }
    }

    private void type(Type type) {
      type.collation().ifPresent(collation -> collation.write(out.u32(COLLATED)));
      // A user-defined type has 0 in place of the OID, then its id, and whether it is an array of
      // that.
      if (type.isUserDefined()) {
        out.u32(0).u64(id(enumIds.applyAsLong(type)));
        flag(type.element().isPresent() && type.domain().isEmpty());
      } else {
        out.u32(type.oid()).u32(type.modifier());
      }
    }

    private void part(Part part) {
      out.u8(part.number()).string(part.name());
      list(part.columns(), out::u16);
      flag(part.isValid());
      if (part.deferral().isDeferrable()) {
        out.u8(DEFERRABLE);
        flag(part.deferral().isInitiallyDeferred());
      }
      if (part instanceof Part.Indexed index) {
        if (index.shape().method() != IndexMethod.BTREE) {
          out.u8(METHOD).u8(List.of(IndexMethod.values()).indexOf(index.shape().method()));
        }
        if (index.shape().areNullsEqual()) {
          out.u8(EQUAL_NULLS);
        }
        out.u8(index.storedShape().isPresent() ? SHAPED_INDEX : INDEX)
            .u8(KINDS.indexOf(index.kind()));
        list(index.orders(), out::u8);
        out.u64(id(index.entries()));
        index.storedShape().ifPresent(this::shape);
      } else if (part instanceof Part.Trigger trigger) {
        trigger(trigger);
      } else if (part instanceof Part.DisabledKeys disabled) {
        out.u8(DISABLED_KEYS);
        list(disabled.keys(), out::string);
      } else if (part instanceof Part.PartitionBy by) {
        out.u8(PARTITION_BY).u8(List.of(PartitionClause.Strategy.values()).indexOf(by.strategy()));
        list(by.partitions(), each -> out.u64(id(each)));
      } else if (part instanceof Part.PartitionOf of) {
        out.u8(PARTITION_OF).u64(id(of.parent()));
        list(of.values(), out::string);
      } else if (part instanceof Part.Check check) {
        out.u8(CHECK).string(check.text());
      } else if (part instanceof Part.Policy policy) {
        ProtectionCodec.write(out.u8(POLICY), policy);
      } else if (part instanceof Part.ForeignKey key) {
        out.u8(FOREIGN_KEY).u64(id(key.parent()));
        list(key.parentColumns(), out::u16);
        flag(key.isMatchFull());
        out.u8(ACTIONS.indexOf(key.onDelete())).u8(ACTIONS.indexOf(key.onUpdate()));
      }
    }

    private void trigger(Part.Trigger trigger) {
      TriggerShape shape = trigger.shape();
      out.u8(TRIGGER).u8(shape.type());
      flag(shape.constraint().isPresent());
      out.string(shape.oldTable().orElse("")).string(shape.newTable().orElse(""));
      list(shape.arguments(), out::string);
      list(trigger.updated(), out::u16);
      out.string(trigger.condition().orElse("")).u64(id(trigger.function()));
      out.string(trigger.builtIn().orElse("")).u8(MODES.indexOf(trigger.mode()));
    }

    private void shape(IndexShape shape) {
      list(
          shape.keys(),
          key ->
              out.u16(key.column())
                  .string(key.expression().orElse(""))
                  .string(key.operatorClass().orElse("")));
      list(shape.included(), out::u16);
      out.string(shape.predicate().orElse(""));
    }

    private <T> void list(Collection<T> elements, Consumer<T> write) {
      out.varint(elements.size());
      elements.forEach(write);
    }

    private void flag(boolean value) {
      out.u8(FLAGS.indexOf(value));
    }
  }

  private record Reader(ByteReader in, LongFunction<Type> enums) {
    ObjectDefinition.Body body(int kind) throws FormatException {
      return switch (kind) {
        case TABLE -> table();
        case ENTRIES -> new ObjectDefinition.Entries(in.u64(), oneOf(FLAGS), Optional.empty());
        case SEQUENCE -> sequence();
        case COLLATION -> new AddOn.OfCollation(Collation.read(in));
        case EXTENSION -> Extension.named(in.string()).orElseThrow(() -> unknown(kind));
        case ROLE -> ProtectionCodec.role(in);
        case VIEW -> view();
        case FUNCTION -> function();
        case MATERIALIZED ->
            new ObjectDefinition.Materialized(
                in.u64(), view(), text().map(ZoneId::of), oneOf(FLAGS));
        case ENUM -> new ObjectDefinition.Labels(in.list(1, ByteReader::string));
        case TYPE -> new TypeDefinition(oneOf(FLAGS), table());
        case SCHEMA -> new ObjectDefinition.Namespace();
        case DATABASE ->
            new ObjectDefinition.DatabaseState(
                oneOf(FLAGS),
                oneOf(FLAGS),
                oneOf(FLAGS),
                ImmutableMap.<String, String>builder()
                    .putAll(in.list(2, same -> Map.entry(in.string(), in.string())))
                    .buildKeepingLast());
        default -> throw unknown(kind);
      };
    }

    SortedMap<String, Long> namedIds() throws FormatException {
      SortedMap<String, Long> ids = new TreeMap<>();
      for (int left = in.count(1); left > 0; left--) {
        ids.put(in.string(), in.u64());
      }
      return ids;
    }

    DroppedColumn droppedColumn() throws FormatException {
      return new DroppedColumn(
          column(), in.u32(), in.hlc(), in.list(1, ByteReader::string), in.u16());
    }

    Locality locality(TableDefinition table) throws FormatException {
      Locality locality =
          new Locality(
              oneOf(FLAGS),
              in.u16(),
              oneOf(FLAGS),
              in.u16(),
              in.list(1, ByteReader::string),
              in.string(),
              oneOf(FLAGS),
              in.hlc());
      if (table.column(locality.column()).isEmpty()
          || (locality.isInherited() && table.column(locality.parentColumn()).isEmpty())) {
        throw FormatException.malformed("a locality has an unknown column");
      }
      return locality;
    }

    Optional<SequenceDefinition.Homes> homes() throws FormatException {
      return oneOf(FLAGS)
          ? Optional.of(new SequenceDefinition.Homes(in.list(1, ByteReader::string), in.string()))
          : Optional.empty();
    }

    private TableDefinition table() throws FormatException {
      TableDefinition table =
          new TableDefinition(
              in.list(1, same -> column()),
              in.nonNegativeInt("last number"),
              in.nonNegativeInt("known fields"),
              in.list(1, same -> part()),
              in.u32());
      List<Integer> numbers = table.columns().stream().map(SqlColumn::number).toList();
      if (!table.parts().stream().allMatch(part -> numbers.containsAll(part.columns()))) {
        throw FormatException.malformed("an index or constraint has an unknown column");
      }
      return table;
    }

    private FunctionDefinition function() throws FormatException {
      return new FunctionDefinition(
          oneOf(FLAGS),
          in.list(
              1,
              same ->
                  new FunctionDefinition.Parameter(
                      ParameterMode.valueOf(in.string()), in.string(), type(), text())),
          type(),
          oneOf(FLAGS),
          oneOf(FLAGS),
          in.string(),
          ImmutableMap.copyOf(
              in.list(1, same -> Map.entry(FunctionTrait.valueOf(in.string()), in.string()))),
          ImmutableMap.copyOf(in.list(1, same -> Map.entry(in.string(), in.string()))));
    }

    private SequenceDefinition sequence() throws FormatException {
      // The last three values are the defaults for setbacks, homes and cache. Format 4 stores
      // others in its own section, which decode reads.
      return new SequenceDefinition(
          type(),
          in.u64(),
          in.u64(),
          in.u64(),
          in.u64(),
          oneOf(FLAGS),
          new SequenceDefinition.Restart(in.u64(), in.u64(), oneOf(FLAGS)),
          oneOf(FLAGS)
              ? Optional.of(new SequenceDefinition.Owner(in.u64(), in.u16()))
              : Optional.empty(),
          0,
          Optional.empty(),
          /* cache= */ 1);
    }

    private ObjectDefinition.Query view() throws FormatException {
      String text = in.string();
      List<String> searchPath = in.list(1, ByteReader::string);
      List<SqlColumn> columns = in.list(1, same -> column());
      SortedMap<TableName, ObjectDefinition.Use> uses = new TreeMap<>();
      for (int left = in.count(1); left > 0; left--) {
        uses.put(
            TableName.parse(in.string()),
            new ObjectDefinition.Use(in.u16(), in.list(2, ByteReader::u16)));
      }
      return new ObjectDefinition.Query(text, searchPath, columns, uses);
    }

    private SqlColumn column() throws FormatException {
      return new SqlColumn(
          in.string(),
          type(),
          in.u16(),
          oneOf(FLAGS),
          text(),
          oneOf(IDENTITIES),
          in.string(),
          DocumentCodec.decodeValue(in));
    }

    private Type type() throws FormatException {
      int oid = in.u32();
      if (oid == COLLATED) {
        Optional<Collation> collation = Optional.of(Collation.read(in));
        return type().withCollation(collation);
      }
      if (oid == 0) {
        Type base = enums.apply(in.u64());
        return oneOf(FLAGS) ? base.array() : base;
      }
      return Types.withModifier(Types.withOid(oid).orElseThrow(() -> unknown(oid)), in.u32());
    }

    private Part part() throws FormatException {
      int number = in.u8();
      String name = in.string();
      List<Integer> columns = in.list(2, ByteReader::u16);
      boolean isValid = oneOf(FLAGS);
      int kind = in.u8();
      Deferral deferral = Deferral.NOT_DEFERRABLE;
      if (kind == DEFERRABLE) {
        deferral = oneOf(FLAGS) ? Deferral.INITIALLY_DEFERRED : Deferral.INITIALLY_IMMEDIATE;
        kind = in.u8();
      }
      IndexMethod method = IndexMethod.BTREE;
      if (kind == METHOD) {
        method = oneOf(List.of(IndexMethod.values()));
        kind = in.u8();
      }
      boolean areNullsEqual = kind == EQUAL_NULLS;
      kind = areNullsEqual ? in.u8() : kind;
      return switch (kind) {
        case INDEX, SHAPED_INDEX ->
            new Part.Indexed(
                number,
                name,
                columns,
                isValid,
                oneOf(KINDS),
                in.list(1, ByteReader::u8),
                in.u64(),
                deferral,
                kind == INDEX
                    ? Optional.empty()
                    : Optional.of(shape(columns, method, areNullsEqual)));
        case POLICY -> ProtectionCodec.policy(in, number, name, columns);
        case CHECK -> new Part.Check(number, name, columns, isValid, in.string());
        case TRIGGER -> trigger(number, name, columns, deferral);
        case PARTITION_BY ->
            new Part.PartitionBy(
                number,
                columns,
                oneOf(List.of(PartitionClause.Strategy.values())),
                in.list(Long.BYTES, ByteReader::u64));
        case PARTITION_OF -> new Part.PartitionOf(number, in.u64(), in.list(1, ByteReader::string));
        case DISABLED_KEYS -> new Part.DisabledKeys(number, in.list(1, ByteReader::string));
        case FOREIGN_KEY ->
            new Part.ForeignKey(
                number,
                name,
                columns,
                isValid,
                in.u64(),
                in.list(2, ByteReader::u16),
                oneOf(FLAGS),
                oneOf(ACTIONS),
                oneOf(ACTIONS),
                deferral);
        default -> throw unknown(kind);
      };
    }

    private IndexShape shape(List<Integer> columns, IndexMethod method, boolean areNullsEqual)
        throws FormatException {
      IndexShape shape =
          new IndexShape(
              in.list(1, same -> new IndexShape.Term(in.u16(), text(), text())),
              in.list(2, ByteReader::u16),
              text(),
              method,
              areNullsEqual);
      if (!columns.containsAll(shape.plainKeys()) || !columns.containsAll(shape.included())) {
        throw FormatException.malformed("an index has an unknown column");
      }
      return shape;
    }

    private Part trigger(int number, String name, List<Integer> columns, Deferral deferral)
        throws FormatException {
      var shape =
          TriggerShape.of(
              in.u8(),
              oneOf(FLAGS) ? Optional.of(deferral) : Optional.empty(),
              text(),
              text(),
              in.list(1, ByteReader::string));
      return new Part.Trigger(
          number,
          name,
          columns,
          shape,
          in.list(2, ByteReader::u16),
          text(),
          in.u64(),
          text(),
          oneOf(MODES));
    }

    private Optional<String> text() throws FormatException {
      return Optional.of(in.string()).filter(text -> !text.isEmpty());
    }

    private <T> T oneOf(List<T> constants) throws FormatException {
      int number = in.u8();
      if (number >= constants.size()) {
        throw unknown(number);
      }
      return constants.get(number);
    }

    private static FormatException unknown(int number) {
      return new FormatException(
          FormatException.Problem.NEWER_FORMAT, "an SQL definition has the unknown code " + number);
    }
  }
}
