package io.kvorum.kubelet.server;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/** The kubelet's {@code /healthz}: {@code ok}, or status 500 with one line for each task that has failed or hangs. Thread-safe. */
public final class HealthEndpoint implements Endpoint {
    private final TaskRegistry tasks;

    public HealthEndpoint(TaskRegistry tasks) {
        this.tasks = tasks;
    }

    TaskRegistry tasks() {
        return tasks;
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        List<TaskHealth> broken = tasks.broken();
        String body = broken.isEmpty()
                ? "ok"
                : broken.stream().map(task -> task.describe() + "\n").collect(Collectors.joining());
        exchange.respond(
                broken.isEmpty() ? 200 : 500, "text/plain; charset=utf-8", body.getBytes(StandardCharsets.UTF_8));
    }
}
