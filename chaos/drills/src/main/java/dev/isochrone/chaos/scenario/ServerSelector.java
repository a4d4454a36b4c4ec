package dev.isochrone.chaos.scenario;

import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Selects the servers for a fault of a drill by role, independently of the cluster: {@code leader
 * of A}, {@code B}, {@code nodes of A and leader of B}, {@code others}. The letters stand for
 * regions. A fault between two sides, such as a cut of the network, has a selector for each.
 *
 * @param parts empty for {@link #OTHERS}
 */
public record ServerSelector(List<Part> parts) {
  /** All servers that the other side of the fault does not select. */
  public static final ServerSelector OTHERS = new ServerSelector(List.of());

  private static final String AND = " and ";
  private static final String OTHERS_WORD = "others";

  public ServerSelector {
    parts = List.copyOf(parts);
  }

  /**
   * Some servers of a region.
   *
   * @param region 0 for A, 1 for B, up to 25
   */
  public record Part(Role role, int region) {
    private static final int LETTERS = 26;

    public Part {
      if (region < 0 || region >= LETTERS) {
        throw new IllegalArgumentException("region number out of range: " + region);
      }
    }

    static Part parse(String text) {
      for (Role role : Role.values()) {
        String rest = text.startsWith(role.prefix()) ? text.substring(role.prefix().length()) : "";
        if (rest.length() == 1 && rest.charAt(0) >= 'A' && rest.charAt(0) <= 'Z') {
          return new Part(role, rest.charAt(0) - 'A');
        }
      }
      throw new IllegalArgumentException(
          "'"
              + text
              + "' selects no servers; use A, B, ... for all servers of a region, 'leader of A', 'follower of A',"
              + " 'nodes of A', 'controllers of A', several of these joined with 'and', or 'others'");
    }

    @Override
    public String toString() {
      return role.prefix() + (char) ('A' + region);
    }
  }

  /** Selects some servers of one region. */
  public static ServerSelector of(Role role, int region) {
    return new ServerSelector(List.of(new Part(role, region)));
  }

  /** Parses the result of {@link #toString}. */
  public static ServerSelector parse(String text) {
    return text.equals(OTHERS_WORD)
        ? OTHERS
        : new ServerSelector(Arrays.stream(text.split(AND, -1)).map(Part::parse).toList());
  }

  /** Returns how many regions the cluster must have. */
  int requiredRegions() {
    return parts.stream().mapToInt(part -> part.region() + 1).max().orElse(1);
  }

  /** Returns the servers that match now; all servers for {@link #OTHERS}. */
  public SortedSet<String> resolve(RoleResolver resolver) {
    SortedSet<String> servers = new TreeSet<>();
    if (parts.isEmpty()) {
      servers.addAll(resolver.allServers());
    }
    parts.forEach(part -> servers.addAll(resolver.servers(part.role(), part.region())));
    return servers;
  }

  @Override
  public String toString() {
    return parts.isEmpty()
        ? OTHERS_WORD
        : parts.stream().map(Part::toString).collect(Collectors.joining(AND));
  }
}
