package dev.isochrone.sql.schema;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import dev.isochrone.sql.syntax.QualifiedName;
import dev.isochrone.sql.syntax.Securable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The owner and privileges of an object: docs/adr/0177.
 *
 * @param acl empty as long as the object has the initial privileges of its kind
 * @param defaults of a schema or database: the privileges of the objects that are created in it
 */
public record Protection(String owner, Set<Flag> flags, Optional<Acl> acl, List<Default> defaults) {
  /** That of objects from earlier releases, and from outside SQL. */
  public static final Protection NONE = of(QualifiedName.DATABASE);

  public enum Flag {
    /** Without it the owner is nominal: it has used a grant of the cluster, and gains nothing. */
    OWNED,
    /** For a materialized view, it means that a source has had row security. */
    ROW_SECURITY,
    /** Policies also apply to the owner. */
    FORCED,
    /** A view reads with the rights of its reader. */
    INVOKER
  }

  /** The default privileges for one creator and kind of object. */
  public record Default(String role, Securable kind, Acl acl) {}

  public Protection {
    flags = Sets.immutableEnumSet(flags);
    defaults = List.copyOf(defaults);
  }

  public static Protection of(String owner) {
    return new Protection(owner, Set.of(), Optional.empty(), List.of());
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public Protection with(Flag flag, boolean isOn) {
    Set<Flag> one = Set.of(flag);
    return new Protection(
        owner, isOn ? Sets.union(flags, one) : Sets.difference(flags, one), acl, defaults);
  }

  public Protection with(Acl other) {
    return new Protection(owner, flags, Optional.of(other), defaults);
  }

  public Protection withDefaults(List<Default> others) {
    return new Protection(owner, flags, acl, others);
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
        defaults.stream().map(Default::role),
        defaults.stream().flatMap(each -> each.acl.roles()));
  }
}
