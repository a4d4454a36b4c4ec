package dev.isochrone.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.Region;
import dev.isochrone.model.table.DomainName;
import dev.isochrone.model.table.TableName;
import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the rights under random grants with a model that lists every permitted request. */
class RightsTest {
  private static final List<String> REGIONS = List.of("eu", "us", "ap");
  private static final List<String> TABLES = List.of("a.x", "a.y", "b.x");

  /** Only {@code a.x} has a residency domain. */
  private static final String DOMAIN = "europe";

  private static final String CLUSTER = "cluster";
  private static final Map<String, List<String>> ACTIONS =
      new TreeMap<>(
          Map.of(
              "reader", List.of("read"),
              "writer", List.of("read", "write", "delete"),
              "schema", List.of("schema"),
              "operator", List.of("monitor", "operate"),
              "admin",
                  List.of(
                      "read", "write", "delete", "schema", "monitor", "operate", "history", "audit",
                      "admin")));

  private record Request(String action, String table, String home, String caller) {}

  /** The text of a grant without its holder, and the requests that it permits. */
  private record Drawn(String text, Set<Request> permitted) {}

  @ForSeeds(200)
  void permits_randomGrants_agreesWithTheModel(long seed) {
    Random random = new Random(seed);
    SortedSet<Grant> grants = new TreeSet<>();
    Set<Request> ofRole = new HashSet<>();
    Set<Request> ofCaller = new HashSet<>();
    for (int i = 0; i < 6; i++) {
      String role = List.copyOf(ACTIONS.keySet()).get(random.nextInt(ACTIONS.size()));
      Drawn drawn = draw(random, role, ACTIONS.getOrDefault(role, List.of()));
      String holder =
          List.of("shop", "shop", "oidc:ann", "group:sales", "cert:ann").get(random.nextInt(5));
      grants.add(Grant.parse(drawn.text() + " to " + holder));
      if (!holder.equals("cert:ann")) {
        (holder.equals("shop") ? ofRole : ofCaller).addAll(drawn.permitted());
      }
    }
    Drawn shop = draw(random, "shop", ACTIONS.getOrDefault("admin", List.of()));
    grants.add(Grant.parse(shop.text() + " to oidc:ann"));
    ofRole.stream().filter(shop.permitted()::contains).forEach(ofCaller::add);
    AccessPolicy policy =
        new AccessPolicy(1, true, new TreeMap<>(), new TreeSet<>(Set.of("shop")), grants);

    for (Request request : all()) {
      Optional<Region> region =
          Optional.of(request.caller()).filter(REGIONS::contains).map(Region::new);
      Rights rights =
          policy.rightsOf(
              new Identity(
                  Principal.parse("oidc:ann"), Set.of(Principal.parse("group:sales")), region));
      Action action = Action.named(request.action()).orElseThrow();
      assertThat(rights.permits(action, target(request, List.of(request.home()))))
          .as("%s under %s", request, grants)
          .isEqualTo(ofCaller.contains(request));
      if (!request.table().equals(CLUSTER)) {
        assertThat(rights.permits(action, target(request, REGIONS)))
            .as("all homes of %s under %s", request, grants)
            .isEqualTo(
                REGIONS.stream()
                    .allMatch(home ->
                        ofCaller.contains(
                            new Request(
                                request.action(), request.table(), home, request.caller()))));
      }
    }
  }

  @Test
  void permits_unknownTable_needsAGrantWithoutConditionsOnRows() {
    Target missing = Target.ofUnknown(TableName.parse("a.x"));

    assertThat(rights("reader on a.*").permits(Action.READ, missing)).isTrue();
    assertThat(rights("reader where home in eu").permits(Action.READ, missing)).isFalse();
    assertThat(rights("reader where residency in europe").maySee(missing)).isFalse();
    assertThat(rights("admin where action in audit").maySee(missing)).isFalse();
  }

  private static Rights rights(String text) {
    return new AccessPolicy(
            1,
            true,
            new TreeMap<>(),
            new TreeSet<>(),
            new TreeSet<>(Set.of(Grant.parse(text + " to cert:a"))))
        .rightsOf(Identity.of(Principal.parse("cert:a")));
  }

  private static Drawn draw(Random random, String role, List<String> actions) {
    String tables = List.of("*", "*", "a.*", "a.x", "b.x").get(random.nextInt(5));
    Set<Request> permitted = new HashSet<>(all());
    permitted.removeIf(
        r -> !actions.contains(r.action()) || !r.table().startsWith(tables.replace("*", "")));
    StringJoiner where = new StringJoiner(" and ", " where ", "").setEmptyValue("");
    for (String subject : List.of("action", "home", "residency", "caller")) {
      if (random.nextInt(4) == 0) {
        List<String> choices =
            subject.equals("action")
                ? actions
                : subject.equals("residency") ? List.of(DOMAIN, "other") : REGIONS;
        List<String> names = random.ints(2, 0, choices.size()).mapToObj(choices::get).toList();
        where.add(subject + " in " + String.join(",", names));
        permitted.removeIf(r ->
            !names.contains(
                switch (subject) {
                  case "action" -> r.action();
                  case "home" -> r.home();
                  case "caller" -> r.caller();
                  default -> r.table().equals("a.x") ? DOMAIN : "";
                }));
      }
    }
    return new Drawn(role + " on " + tables + where, permitted);
  }

  private static List<Request> all() {
    List<Request> all = new ArrayList<>();
    for (Action action : Action.values()) {
      for (String caller : List.of("eu", "us", "unknown")) {
        all.add(new Request(action.toString(), CLUSTER, "", caller));
        TABLES.forEach(table ->
            REGIONS.forEach(home -> all.add(new Request(action.toString(), table, home, caller))));
      }
    }
    return all;
  }

  private static Target target(Request request, List<String> homes) {
    return request.table().equals(CLUSTER)
        ? Target.CLUSTER
        : new Target(
            Optional.of(TableName.parse(request.table())),
            Optional.of(new DomainName(DOMAIN)).filter(domain -> request.table().equals("a.x")),
            () -> homes.stream().map(Region::new).collect(Collectors.toSet()),
            /* isById= */ false);
  }
}
