package dev.isochrone.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.security.auth.module.UnixSystem;
import dev.isochrone.chaos.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/** Headless Chromium, with the words of a user. It waits for what it looks for. */
public final class Browser implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofSeconds(90);
  private static final String SOURCE = "chaos/tools/install-chromium.sh";

  private final ChromeDriver driver;

  /** Starts a browser that keeps its profile and downloads in this directory. */
  public Browser(Path dir) {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(Tool.find("chromium", SOURCE).program().toFile())
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-quic",
                "--disable-sync",
                "--no-first-run",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*")
            .setExperimentalOption("prefs", Map.of("download.default_directory", dir.toString()));
    if (new UnixSystem().getUid() == 0) {
      options.addArguments("--no-sandbox"); // Chromium has no sandbox for root.
    }
    options.setAcceptInsecureCerts(true);
    options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Tool.find("chromedriver", SOURCE).program().toFile())
                .build(),
            options);
    emulate(1_100, "light");
  }

  public void emulate(int width, String theme) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 1_500, "deviceScaleFactor", 1, "mobile", false));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
  }

  public void open(String url) {
    driver.get(url);
  }

  /** The visible text of the page. */
  public String text() {
    return String.valueOf(driver.executeScript("return document.body.innerText"));
  }

  /** Waits until the page shows all of these texts. */
  public void awaitText(String... texts) {
    await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .untilAsserted(() -> assertThat(text()).contains(texts));
  }

  public void awaitNoText(String text) {
    await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .untilAsserted(() -> assertThat(text()).doesNotContain(text));
  }

  /** Clicks the button with this label, in the dialog if one is open, once it is idle. */
  public void click(String label) {
    String within = driver.findElements(By.tagName("dialog")).isEmpty() ? "" : "//dialog";
    onElement(
        By.xpath(within + "//button[.='" + label + "' and not(@aria-busy='true')]"),
        WebElement::click);
  }

  /** Clicks a button, and confirms its question. */
  public void change(String label) {
    click(label);
    awaitText(label + "?");
    click(label);
  }

  public void fill(String selector, String text) {
    onElement(
        By.cssSelector(selector),
        field -> {
          field.clear();
          field.sendKeys(text);
        });
  }

  /** Types into whatever has the focus. */
  public void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  public String evaluate(String expression) {
    return String.valueOf(driver.executeScript("return " + expression));
  }

  public void saveScreenshot(Path file) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  /** The warnings and errors since the last call. */
  public List<String> complaints() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(LogEntry::getMessage)
        .toList();
  }

  private void onElement(By selector, Consumer<WebElement> action) {
    await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .untilAsserted(() -> action.accept(driver.findElement(selector)));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
