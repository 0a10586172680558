package io.kvorum.e2e.network;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Debian's Chromium, driven over WebDriver. It resolves one host name and no other. Used by one thread. */
final class Browser implements AutoCloseable {
    static final Path DRIVER = Path.of("/usr/bin/chromedriver");

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HttpClient client = HttpClient.newHttpClient();
    private final Process driver;
    private final String session;

    Browser(String host, String address) throws IOException, InterruptedException {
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
                "--no-proxy-server",
                "--disable-background-networking",
                "--host-resolver-rules=MAP %s %s, MAP * ~NOTFOUND".formatted(host, address));
        String sessions = "http://127.0.0.1:" + port + "/session";
        Map<String, Object> options = Map.of("goog:chromeOptions", Map.of("args", flags));
        session = sessions + "/"
                + post(sessions, Map.of("capabilities", Map.of("alwaysMatch", options)))
                        .path("sessionId")
                        .asString();
    }

    void open(String url) throws IOException, InterruptedException {
        post(session + "/url", Map.of("url", url));
    }

    /** The text that the page shows. */
    String text() {
        try {
            return post(
                            session + "/execute/sync",
                            Map.of("script", "return document.body.innerText", "args", List.of()))
                    .asString("");
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private JsonNode post(String url, Object body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(TIMEOUT)
                .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)));
        return JSON.readTree(
                        client.send(request.build(), BodyHandlers.ofString()).body())
                .path("value");
    }

    @Override
    public void close() {
        driver.descendants().forEach(ProcessHandle::destroyForcibly);
        driver.destroyForcibly();
        client.close();
    }
}
