package dev.isochrone.sql.schema;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Securable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The owner and privileges of an object, as its definition stores them.
 *
 * @param acl empty as long as the object has the initial privileges of its kind
 * @param defaults of a schema or database: the privileges of the objects that are created in it
 * @param columns of a table: the further privileges on its columns, by their numbers
 */
public record Protection(
    String owner,
    Set<Flag> flags,
    Optional<Acl> acl,
    List<Default> defaults,
    Map<Integer, Acl> columns) {
  /** That of objects from earlier releases, and from outside SQL. */
  public static final Protection NONE = of(QualifiedName.DATABASE);

  public enum Flag {
    /**
     * The owner has an owner's rights. Without this flag, the owner is only a name: the role has
     * created the object by virtue of a grant of the cluster, and gains nothing from being the
     * owner.
     */
    OWNED,
    /**
     * Row security is enabled. For a materialized view, it means that a source has had row
     * security.
     */
    ROW_SECURITY,
    /** Policies also apply to the owner. */
    FORCED,
    /** A view reads with the rights of its reader. */
    INVOKER,
    /** Only its owner may read the table as of an earlier time. */
    HIDES_PAST
  }

  /** The default privileges for one creator and kind of object. */
  public record Default(String role, Securable kind, Acl acl) {}

  public Protection {
    flags = Sets.immutableEnumSet(flags);
    defaults = List.copyOf(defaults);
    columns = ImmutableSortedMap.copyOf(Maps.filterValues(columns, own -> !own.items().isEmpty()));
  }

  public static Protection of(String owner) {
    return new Protection(owner, Set.of(), Optional.empty(), List.of(), Map.of());
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public Protection with(Flag flag, boolean isOn) {
    Set<Flag> one = Set.of(flag);
    return new Protection(
        owner, isOn ? Sets.union(flags, one) : Sets.difference(flags, one), acl, defaults, columns);
  }

  public Protection with(Acl other) {
    return new Protection(owner, flags, Optional.of(other), defaults, columns);
  }

  public Protection withDefaults(List<Default> others) {
    return new Protection(owner, flags, acl, others, columns);
  }

  public Acl column(int number) {
    return columns.getOrDefault(number, Acl.EMPTY);
  }

  public Protection withColumn(int number, Acl other) {
    Map<Integer, Acl> next = new HashMap<>(columns);
    next.put(number, other);
    return new Protection(owner, flags, acl, defaults, next);
  }

  /** The same with another owner, who takes over the privileges of the former one. */
  public Protection givenTo(String role) {
    UnaryOperator<Acl> replace = own -> own.replacing(owner, role);
    return new Protection(
        role, flags, acl.map(replace), defaults, Maps.transformValues(columns, replace::apply));
  }

  /**
   * Returns the protection without a role: without the privileges that the role holds, those that
   * it has granted to others, and its default privileges for new objects.
   */
  public Protection without(String role) {
    Optional<Acl> rest = acl.map(own -> own.without(role).rootedAt(owner));
    return new Protection(
        owner,
        flags,
        rest,
        defaults.stream()
            .filter(each -> !each.role.equals(role))
            .map(each -> new Default(each.role, each.kind, each.acl.without(role)))
            .filter(each -> !each.acl.items().isEmpty())
            .toList(),
        Maps.transformValues(
            columns, own -> own.without(role).rootedAt(owner, rest.orElse(Acl.EMPTY))));
  }

  public Optional<Acl> defaultOf(String role, Securable kind) {
    return defaults.stream()
        .filter(each -> each.role.equals(role) && each.kind == kind)
        .map(Default::acl)
        .findAny();
  }

  Stream<String> roles() {
    return Streams.concat(
        Stream.of(owner),
        acl.stream().flatMap(Acl::roles),
        columns.values().stream().flatMap(Acl::roles),
        defaults.stream().map(Default::role),
        defaults.stream().flatMap(each -> each.acl.roles()));
  }
}
