package dev.isochrone.sql.schema;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import dev.isochrone.sql.syntax.Privilege;
import dev.isochrone.sql.syntax.Securable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An access control list: the privileges of one object, in the order of their grants. */
public record Acl(List<Item> items) {
  /** The grantee that stands for all roles. */
  public static final String PUBLIC = "public";

  public static final Acl EMPTY = new Acl(List.of());

  /** What one role has given to another, and the part of it that the grantee may pass on. */
  public record Item(
      String grantee, String grantor, Set<Privilege> privileges, Set<Privilege> grantable) {
    public Item {
      privileges = Sets.immutableEnumSet(privileges);
      grantable = Sets.immutableEnumSet(grantable);
    }

    public static Item of(String grantee, String grantor, List<Privilege> privileges) {
      return new Item(grantee, grantor, Set.copyOf(privileges), Set.of());
    }

    /** The reverse of {@link #letters}. */
    public static Item parse(String grantee, String grantor, String letters) {
      Set<Privilege> all = Set.copyOf(Privilege.in(letters));
      return new Item(
          grantee, grantor, all, Sets.filter(all, each -> letters.contains(each.letter() + "*")));
    }

    /** Such as {@code ar*}, where a star marks a grant option. */
    public String letters() {
      return privileges.stream()
          .map(each -> each.letter() + (grantable.contains(each) ? "*" : ""))
          .collect(Collectors.joining());
    }

    private Item combine(Item other, BinaryOperator<Set<Privilege>> how) {
      return new Item(
          grantee,
          grantor,
          how.apply(privileges, other.privileges),
          how.apply(grantable, other.grantable));
    }

    private List<String> roles() {
      return List.of(grantee, grantor);
    }
  }

  /** Merges the items of the same roles, and drops empty ones. */
  public Acl {
    Map<List<String>, Item> merged = new LinkedHashMap<>();
    items.forEach(item -> merged.merge(item.roles(), item, (a, b) -> a.combine(b, Sets::union)));
    items = merged.values().stream().filter(item -> !item.privileges.isEmpty()).toList();
  }

  /** That of a new object. */
  public static Acl initial(Securable kind, String owner) {
    return new Acl(
        List.of(
            Item.of(PUBLIC, owner, kind.publicPrivileges()),
            Item.of(owner, owner, kind.privileges())));
  }

  public Acl plus(List<Item> others) {
    return new Acl(Stream.concat(items.stream(), others.stream()).toList());
  }

  public Acl minus(Item other) {
    return map(
        item -> item.roles().equals(other.roles()) ? item.combine(other, Sets::difference) : item);
  }

  public Acl only(List<Privilege> wanted) {
    return map(item -> item.combine(item, (own, same) -> Sets.filter(own, wanted::contains)));
  }

  public Acl without(String grantee) {
    return new Acl(items.stream().filter(item -> !item.grantee.equals(grantee)).toList());
  }

  public Acl replacing(String role, String successor) {
    UnaryOperator<String> rename = name -> name.equals(role) ? successor : name;
    return map(item ->
        new Item(
            rename.apply(item.grantee),
            rename.apply(item.grantor),
            item.privileges,
            item.grantable));
  }

  /**
   * Keeps only the privileges that a chain of grant options leads to from the owner. If {@code a}
   * has granted to {@code b}, and has lost its own grant option, then {@code b} loses that
   * privilege.
   */
  public Acl rootedAt(String owner) {
    return rootedAt(owner, EMPTY);
  }

  /**
   * Like {@code rootedAt(String)} for a column, for which the grant options on its table count,
   * too.
   */
  public Acl rootedAt(String owner, Acl ofTable) {
    // `options` has the privileges that each role may pass on. Each round keeps the items'
    // privileges that their grantors may pass on, and adds the grant options among them. It ends
    // when a round adds none.
    SetMultimap<String, Privilege> options = HashMultimap.create();
    ofTable.items.forEach(item -> options.putAll(item.grantee, item.grantable));
    options.putAll(owner, List.of(Privilege.values()));
    while (true) {
      Acl kept =
          map(item ->
              item.combine(item, (own, same) -> Sets.intersection(own, options.get(item.grantor))));
      int known = options.size();
      kept.items.forEach(item -> options.putAll(item.grantee, item.grantable));
      if (options.size() == known) {
        return kept;
      }
    }
  }

  private Acl map(UnaryOperator<Item> change) {
    return new Acl(items.stream().map(change).toList());
  }

  Stream<String> roles() {
    return items.stream().flatMap(item -> item.roles().stream());
  }
}
