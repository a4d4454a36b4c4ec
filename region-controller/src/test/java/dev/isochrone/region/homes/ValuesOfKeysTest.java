package dev.isochrone.region.homes;

import static dev.isochrone.region.directory.Places.ASIA;
import static dev.isochrone.region.directory.Places.EU;
import static dev.isochrone.region.directory.Places.US;
import static org.assertj.core.api.Assertions.assertThat;

import dev.isochrone.model.FormatFeature;
import dev.isochrone.model.Region;
import dev.isochrone.model.bytes.Bytes;
import dev.isochrone.model.home.HomeScope;
import dev.isochrone.model.key.Key;
import dev.isochrone.model.key.KeyPart;
import dev.isochrone.model.request.KeyForm;
import dev.isochrone.placement.HomeOverrides;
import dev.isochrone.region.directory.GlobalDirectoryCommand.RaiseFormatLevel;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The directory tells to which home value a moved key belongs. */
class ValuesOfKeysTest {
  private static final Key KEY = HomeFixture.key("NL", 1);

  private final HomeFixture directory = new HomeFixture();

  @Test
  void move_onceTheUpgradeIsFinal_recordsTheValueForGood() {
    directory.create("cities", HomeFixture.byCountry());
    moveKey(EU);
    assertThat(valueOfKey()).isEmpty();

    directory.apply(new RaiseFormatLevel(FormatFeature.VALUES_OF_MOVED_KEYS.level()));
    moveKey(US);
    Bytes value = overrides().tokenOfValue(directory.table("cities"), new KeyPart.Text("NL"));
    assertThat(valueOfKey()).contains(value);

    directory.apply(directory.failOver(US, EU));
    directory.apply(directory.lose(EU, Optional.of(ASIA)));
    directory.apply(directory.endDepartures());
    assertThat(valueOfKey()).contains(value);
  }

  private void moveKey(Region to) {
    directory.apply(
        directory.move("cities", new HomeScope.PartitionKey(new KeyForm.Typed(KEY.prefix(2))), to));
  }

  private Optional<Bytes> valueOfKey() {
    return overrides().find(directory.table("cities"), KEY).orElseThrow().value();
  }

  private HomeOverrides overrides() {
    return directory.state.directory().overrides();
  }
}
