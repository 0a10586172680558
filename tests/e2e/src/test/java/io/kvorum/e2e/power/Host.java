package io.kvorum.e2e.power;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.ConsistencyChecker;
import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A lab host, the commands that run on it, and a client of its API server. Only {@link #request} is thread-safe. */
final class Host {
    static final Duration LIMIT = Duration.ofMinutes(3);
    static final String DATA = "/var/lib/rancher/k3s";
    static final String SUCCESS = "process exited with 0";

    private final Lab lab;
    private final String name;
    private final Path logs;
    private volatile Path root;
    private @Nullable HttpClient client;
    private String kubeconfig = "";

    /**
     * A running operation.
     *
     * @param offset the length of the log when the operation began
     * @param acknowledgement found in the log when the operation is complete
     */
    record Job(Path log, int offset, Pattern acknowledgement) {
        /** Fails if the process has exited without completing the operation. */
        boolean isAcknowledged() {
            String output = output();
            if (acknowledgement.matcher(output).find()) {
                return true;
            }
            if (output.contains("process exited with")) {
                throw new AssertionError(output.substring(Math.max(0, output.length() - 1000)));
            }
            return false;
        }

        void await() {
            Await.until(acknowledgement + " in " + log, LIMIT, this::isAcknowledged);
        }

        String output() {
            return read(log).substring(offset);
        }
    }

    Host(Lab lab, String name) {
        this.lab = lab;
        this.name = name;
        this.logs = lab.disk(name).resolve("log");
        this.root = lab.path(name, "/");
    }

    String name() {
        return name;
    }

    String url() {
        return "https://" + lab.address(name) + ":6443";
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    void powerOn() {
        lab.powerOn(name);
        root = lab.path(name, "/");
    }

    String run(String script) {
        return lab.exec(name, LIMIT, "sh", "-ec", script).expectSuccess();
    }

    /** Starts to wait for a message in a service's log. */
    Job expect(String service, String acknowledgement) {
        Path log = logs.resolve(service + ".log");
        return new Job(log, read(log).length(), Pattern.compile(acknowledgement));
    }

    Job spawn(String service, String acknowledgement, List<String> command) {
        Job job = expect(service, acknowledgement);
        List<String> words = new ArrayList<>(
                List.of("sh", "-c", "trap : TERM; echo \"+ $*\"; \"$@\"; echo process exited with $?", "sh"));
        words.addAll(command);
        lab.spawn(name, service, words);
        return job;
    }

    Job kvorum(String... arguments) {
        return spawn("command", SUCCESS, Distribution.command("kvorum", arguments));
    }

    void stopServer() {
        Job exit = expect("server", "process exited");
        lab.kill(name, "server", "TERM");
        exit.await();
    }

    /** Returns the body of a successful response. */
    Optional<String> request(String method, String path, String json) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .timeout(Duration.ofSeconds(10))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .build();
        try {
            HttpResponse<String> response = client().send(request, HttpResponse.BodyHandlers.ofString());
            return Optional.of(response.body()).filter(_ -> response.statusCode() / 100 == 2);
        } catch (IOException | UncheckedIOException unavailable) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private synchronized HttpClient client() throws IOException {
        String current = Files.readString(path("/etc/rancher/k3s/k3s.yaml"));
        if (client == null || !current.equals(kubeconfig)) {
            kubeconfig = current;
            Path copy = Files.writeString(logs.resolveSibling("kubeconfig"), current);
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(ConsistencyChecker.tls(copy))
                    .build();
        }
        return client;
    }

    /** Returns an empty string for a missing file. */
    static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
