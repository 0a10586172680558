package io.kvorum.kubelet.server;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.TaskRegistry;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HealthEndpointTest {
    @Test
    void aFailedTaskIsListedUntilItRecovers() throws Exception {
        var tasks = new TaskRegistry();
        var isBroken = new AtomicBoolean(true);
        try (var server = new PlainHttpServer(
                        HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)), new HealthEndpoint(tasks));
                var client = HttpClient.newHttpClient();
                var _ = BackgroundTask.named("runtime-relist")
                        .reportingTo(tasks, () -> 0)
                        .start(() -> {
                            if (isBroken.get()) {
                                throw new IllegalStateException("injected");
                            }
                        })) {
            server.start();
            var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:%d/healthz"
                            .formatted(server.addresses().getFirst().getPort())))
                    .build();

            await(() -> !tasks.broken().isEmpty());
            HttpResponse<String> failed = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(failed.statusCode()).isEqualTo(500);
            assertThat(failed.body())
                    .isEqualTo("runtime-relist: failed for 0s: java.lang.IllegalStateException: injected\n");

            isBroken.set(false);
            await(() -> tasks.broken().isEmpty());
            HttpResponse<String> recovered = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(recovered.statusCode()).isEqualTo(200);
            assertThat(recovered.body()).isEqualTo("ok");
        }
    }
}
