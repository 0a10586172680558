package io.kvorum.client.informer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.MemoryApi;
import io.kvorum.client.ObjectApi;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InformersTest {
    private final MemoryApi server = new MemoryApi(InstantSource.system());
    private final KubernetesClient client = Clients.inProcess(server, List.of());
    private final Informers informers = new Informers(client);

    @AfterEach
    void close() {
        informers.close();
        client.close();
        server.shutDown();
    }

    @Test
    void startWaitsUntilListenersHaveReceivedAllObjects() throws InterruptedException {
        ObjectApi api = new ObjectApi(client);
        api.create(configMap("a"));
        api.create(configMap("b"));
        CountDownLatch busy = new CountDownLatch(1);
        List<String> heard = new CopyOnWriteArrayList<>();
        informers.of(ConfigMap.class).onChange((before, after) -> {
            awaitQuietly(busy);
            heard.add(after == null ? "" : after.getMetadata().getName());
        });

        assertThat(informers.start(Duration.ofSeconds(2))).isFalse();
        busy.countDown();

        assertThat(informers.start(Duration.ofSeconds(30))).isTrue();
        assertThat(heard).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void startDoesNotWaitWhenThereAreNoObjects() throws InterruptedException {
        informers.of(Secret.class).onChange((_, _) -> {});
        assertThat(informers.start(Duration.ofSeconds(30))).isTrue();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private static ConfigMap configMap(String name) {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .build();
    }
}
