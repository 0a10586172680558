package io.kvorum.testcluster.process;

import io.kvorum.pki.Pem;
import io.kvorum.pki.Trust;
import io.kvorum.testcluster.Commands;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Uses a cluster as a typical test does, while the JVM records the classes for the AOT cache. */
public final class TrainingMain {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Commands commands = new Commands();

    private TrainingMain() {}

    public static void main(String[] arguments) {
        try {
            new TrainingMain().run();
            Runtime.getRuntime().exit(0);
        } catch (IOException
                | InterruptedException
                | RuntimeException e) { // the cluster's threads must not keep the process alive
            System.err.println("the training failed: " + e);
            Runtime.getRuntime().halt(1);
        }
    }

    private void run() throws IOException, InterruptedException {
        String cluster = call("start", "", "1", "").getFirst();
        List<String> session = call("new-namespace", cluster);
        String token = session.getFirst();
        call(
                "apply",
                token,
                Objects.requireNonNull(TrainingMain.class.getResource("training.yaml"))
                        .toString());
        call("await", token, "deployment", "web", TIMEOUT.toString(), "field", "status.readyReplicas", "1");
        for (HttpClient.Version version : List.of(HttpClient.Version.HTTP_1_1, HttpClient.Version.HTTP_2)) {
            try (HttpClient client = HttpClient.newBuilder()
                    .version(version)
                    .sslContext(Trust.clientContext(Pem.certificatesIn(session.get(3)), null))
                    .build()) {
                send(client, session, "GET", "", "");
                send(client, session, "POST", "/default/configmaps", "{\"metadata\": {\"name\": \"a\"}}");
                send(client, session, "GET", "/default/configmaps?watch=true&timeoutSeconds=1", "");
                send(client, session, "DELETE", "/default/configmaps/a", "{}");
            }
        }
        call("close", token);
        call("close", cluster);
    }

    private static void send(HttpClient client, List<String> session, String method, String path, String body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create(session.get(2) + "/api/v1/namespaces" + path))
                        .timeout(TIMEOUT)
                        .headers("Authorization", "Bearer " + session.getFirst(), "Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IOException(response.body());
        }
    }

    private List<String> call(String... request) {
        List<String> response = commands.apply(List.of(request));
        if (!response.getFirst().equals("ok")) {
            throw new IllegalStateException(response.get(1));
        }
        return response.subList(1, response.size());
    }
}
