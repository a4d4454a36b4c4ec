package dev.isochrone.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.isochrone.model.document.Document;
import dev.isochrone.model.document.MappingException;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.model.request.RowWrite;
import java.math.BigDecimal;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how rows become keys and documents. {@code CallerRegionCases} has the requests. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedTableTest {
  private static final Key KEY = Key.of("FR", 7);
  private static final Document FARE = Document.of(Map.of("fare", new BigDecimal("1.50")));
  private static final RowWrite PUT = RowWrite.put(KeyForm.of("FR", 7), FARE);

  private record City(BigDecimal fare, int id, String country) {}

  private FakeCluster cluster;
  private IsochroneClient client;

  @BeforeAll
  void connect() throws Exception {
    cluster = FakeCluster.start();
    client = cluster.connect();
  }

  @AfterAll
  void close() {
    client.close();
    cluster.close();
  }

  @Test
  void record_componentsInAnyOrder_becomeKeyAndDocument() throws Exception {
    TypedTable<City> cities = client.table("cities", City.class);
    City city = new City(new BigDecimal("1.50"), 7, "FR");

    assertThat(cities.toWrite(city)).isEqualTo(PUT);
    assertThat(cities.toRow(KEY, FARE)).isEqualTo(city);
    assertThatThrownBy(() -> cities.toRow(Key.of("FR"), FARE))
        .hasMessage("the key of default.cities has 2 columns, not 1");
  }

  @Test
  void table_recordThatDoesNotFit_failsAtOnce() {
    record Keyless(String country) {}
    record Rough(String country, long id, float fare) {}

    assertThatThrownBy(() -> client.table("cities", Keyless.class))
        .hasMessage("Keyless needs a component for each key column of default.cities: country, id");
    assertThatThrownBy(() -> client.table("cities", Rough.class))
        .hasMessageStartingWith("fare: float can't be stored");
  }

  @Test
  void json_typeThatJsonLacks_isKept() throws Exception {
    TypedTable<String> cities = client.session().jsonTable("cities");
    String row = "{\"country\":\"FR\",\"id\":7,\"fare\":{\"$decimal\":\"1.50\"}}";

    assertThat(cities.toRow(KEY, FARE)).isEqualTo(row);
    assertThat(cities.toWrite(row)).isEqualTo(PUT);
    assertThat(cities.toWrite(row.replace("7", "\"7\""))).isEqualTo(PUT);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"country\": \"FR\"} | id: a key column can't be absent or null",
        "{\"country\": \"FR\", \"id\": 1.5} | id: '1.5' is not int64",
        "[] | the document: not a JSON object"
      })
  void json_invalidRow_saysWhy(String row, String message) {
    assertThatThrownBy(() -> client.jsonTable("cities").put(row))
        .isInstanceOf(MappingException.class)
        .hasMessageStartingWith(message);
  }
}
