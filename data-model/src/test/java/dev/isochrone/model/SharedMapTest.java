package dev.isochrone.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.testing.ForSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SharedMapTest {
  private record Item(int id, int weight) {}

  private record Pair(SharedMap<Integer, Item> map, SortedMap<Integer, Item> model) {}

  private static final Summary<Item, Long> WEIGHT = Summary.sum(Item::weight);
  private static final Grouping<Integer, Item> BY_WEIGHT =
      new Grouping<>(Item::id, item -> List.of(item.weight()));

  @ForSeeds(10)
  void versions_thatBranchAtRandom_equalTreeMaps(long seed) {
    Random random = new Random(seed);
    List<Pair> versions = new ArrayList<>(List.of(new Pair(SharedMap.empty(), new TreeMap<>())));
    for (int round = 0; round < 60; round++) {
      Pair basis = versions.get(Math.max(0, round - random.nextInt(3)));
      SharedMap<Integer, Item> map =
          round % 20 == 9 ? SharedMap.copyOf(basis.model()) : basis.map();
      SortedMap<Integer, Item> model = new TreeMap<>(basis.model());
      int first = random.nextInt(300);
      int step = random.nextInt(1, 4);
      for (int id = first; id < first + 150; id += step) {
        Item item = new Item(id, random.nextInt(9));
        boolean removes = round % 3 == 2;
        map = removes ? map.without(id) : map.with(id, item);
        model.compute(id, (key, old) -> removes ? null : item);
      }
      versions.add(new Pair(map, model));
      check(map, model, random.nextInt(450));
      check(basis.map(), basis.model(), first);
    }
  }

  private static void check(SharedMap<Integer, Item> map, SortedMap<Integer, Item> model, int key) {
    List<Item> items = List.copyOf(model.values());
    assertThat(model).isEqualTo(map);
    assertThat(map.values()).isEqualTo(items);
    assertThat(map.get(key)).isSameAs(model.get(key));
    assertThat(map.headMap(key)).isEqualTo(model.headMap(key));
    assertThat(map.tailMap(key)).isEqualTo(model.tailMap(key));
    assertThat(map.subMap(key, key + 70)).isEqualTo(model.subMap(key, key + 70));
    assertThat(WEIGHT.of(map.values())).isEqualTo(items.stream().mapToLong(Item::weight).sum());
    assertThat(BY_WEIGHT.find(map.values(), 3))
        .isEqualTo(items.stream().filter(item -> item.weight() == 3).toList());
    Map<Integer, Item> firsts = new TreeMap<>();
    items.forEach(item -> firsts.putIfAbsent(item.weight(), item));
    assertThat(BY_WEIGHT.firsts(map.values())).containsExactlyElementsOf(firsts.values());
    if (!model.isEmpty()) {
      assertThat(List.of(map.firstKey(), map.lastKey()))
          .containsExactly(model.firstKey(), model.lastKey());
    }
  }

  @Test
  void summary_ofTwoLinesOfVersionsInTurn_followsEachByItsOwnChanges() {
    AtomicInteger terms = new AtomicInteger();
    Summary<Integer, Long> sum =
        Summary.sum(value -> {
          terms.incrementAndGet();
          return value;
        });
    SharedMap<Integer, Integer> cluster = SharedMap.copyOf(Map.of(0, 0));
    SharedMap<Integer, Integer> migration = cluster;
    for (int key = 1_000; key < 2_000; key++) {
      migration = migration.with(key, key);
    }
    assertThat(sum.of(cluster.values())).isZero();
    assertThat(sum.of(migration.values())).isPositive();
    terms.set(0);

    for (int key = 1; key <= 20; key++) {
      cluster = cluster.with(key, key);
      migration = migration.with(key, key);
      assertThat(sum.of(migration.values()) - sum.of(cluster.values())).isEqualTo(1_499_500);
    }

    assertThat(terms).hasValue(40);
  }

  @Test
  void summary_ofAnotherVersion_looksOnlyAtChangedValues() {
    List<Item> seen = new ArrayList<>();
    Summary<Item, Long> count = Summary.sum(item -> seen.add(item) ? 1 : 0);
    SharedMap<Integer, Item> map = SharedMap.empty();
    for (int id = 0; id < 1_000; id++) {
      map = map.with(id, new Item(id, 0));
    }
    assertThat(count.of(map.values())).isEqualTo(1_000);
    seen.clear();

    assertThat(count.of(map.without(7).with(900, new Item(900, 1)).values())).isEqualTo(999);
    assertThat(seen).containsExactly(new Item(7, 0), new Item(900, 0), new Item(900, 1));
  }
}
