package io.kvorum.e2e.health;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Headless Chromium that connects only to the lab's subnet, accepts the cluster's certificates and takes screenshots. Used by one thread. */
public final class PageBrowser implements AutoCloseable {
    public static final Path DRIVER = Path.of("/usr/bin/chromedriver");

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient client = HttpClient.newHttpClient();
    private final Process driver;
    private final String session;

    public PageBrowser(String subnet) throws IOException {
        driver = new ProcessBuilder(DRIVER.toString(), "--port=0")
                .redirectErrorStream(true)
                .start();
        String port = driver.inputReader()
                .lines()
                .filter(line -> line.contains("started successfully"))
                .findFirst()
                .orElseThrow()
                .replaceAll("\\D", "");
        List<String> flags = List.of(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--hide-scrollbars",
                "--no-proxy-server",
                "--disable-background-networking",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE %s.*".formatted(subnet));
        Map<String, Object> options = Map.of("acceptInsecureCerts", true, "goog:chromeOptions", Map.of("args", flags));
        String sessions = "http://127.0.0.1:" + port + "/session";
        session = sessions + "/"
                + post(sessions, Map.of("capabilities", Map.of("alwaysMatch", options)))
                        .path("sessionId")
                        .asString();
    }

    public void open(String url) {
        post(session + "/url", Map.of("url", url));
    }

    /** Evaluates a JavaScript expression and returns its value as text. */
    String evaluate(String expression) {
        return post(session + "/execute/sync", Map.of("script", "return String(" + expression + ")", "args", List.of()))
                .asString();
    }

    public String text() {
        return evaluate("document.body.innerText");
    }

    /** Returns the console's errors and warnings since the last call. */
    String console() {
        return post(session + "/se/log", Map.of("type", "browser")).toString();
    }

    /** @param colorScheme {@code light} or {@code dark} */
    void emulate(int width, int height, String colorScheme) {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 500));
        devTools(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colorScheme))));
    }

    void screenshot(Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(
                file,
                Base64.getDecoder()
                        .decode(devTools("Page.captureScreenshot", Map.of())
                                .path("data")
                                .asString()));
    }

    private JsonNode devTools(String command, Map<String, Object> parameters) {
        return post(session + "/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonNode post(String url, Object body) {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)));
        try {
            HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new AssertionError(url + ": " + response.body());
            }
            return JsonMapper.shared().readTree(response.body()).path("value");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        driver.descendants().forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly();
        client.close();
    }
}
