package io.kvorum.status.doctor.probe;

import io.kvorum.http.client.ServerResponse;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.doctor.facts.Fact;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/** Reads the health endpoint of this host's kubelet. Callers bound the call with a {@link BoundedCall}. Stateless. */
final class KubeletHealthProbe {
    private static final URI HEALTH = URI.create("http://127.0.0.1:10248/healthz");

    private KubeletHealthProbe() {}

    /** Returns one line for each background task that has failed or hangs. */
    static List<String> brokenTasks(ClusterClient client) throws IOException {
        try {
            ServerResponse response = client.get(HEALTH, HEALTH.getPath());
            return response.status() == 200 ? List.of() : tasks(response.text());
        } catch (IOException e) {
            throw new IOException("cannot read %s: %s".formatted(HEALTH, Fact.describe(e)), e);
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
