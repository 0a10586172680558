package io.kvorum.status.doctor.probe;

import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.doctor.facts.Fact;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the health endpoint of this host's kubelet. Callers bound the call with a {@link BoundedCall}. Stateless. */
final class KubeletHealthProbe {
    private static final URI HEALTH = URI.create("http://127.0.0.1:10248/healthz");
    private static final int MAX_BYTES = 64 << 10;

    private KubeletHealthProbe() {}

    /** Returns one line for each background task that has failed or hangs. */
    static List<String> brokenTasks() throws IOException {
        var connection = (HttpURLConnection) HEALTH.toURL().openConnection(Proxy.NO_PROXY);
        try {
            if (connection.getResponseCode() == HttpURLConnection.HTTP_OK) {
                return List.of();
            }
            try (InputStream body = connection.getErrorStream()) {
                return tasks(body == null ? "" : new String(body.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new IOException("cannot read %s: %s".formatted(HEALTH, Fact.describe(e)), e);
        } finally {
            connection.disconnect();
        }
    }

    private static List<String> tasks(String response) throws IOException {
        List<String> tasks = response.lines()
                .filter(line -> line.matches(".*: (failed|hung) for .*"))
                .toList();
        if (tasks.isEmpty()) {
            throw new IOException("the response is an error that names no task");
        }
        return tasks;
    }
}
