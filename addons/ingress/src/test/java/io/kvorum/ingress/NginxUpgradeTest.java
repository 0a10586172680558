package io.kvorum.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class NginxUpgradeTest {
    @Test
    void nginxOutlivesItsEndpoints() {
        var now = new AtomicLong();
        try (KubernetesClient client =
                Clients.inProcess(exchange -> exchange.respond(404).close(), List.of())) {
            var upgrade = new NginxUpgrade(new ObjectApi(client), now::get);

            assertThat(upgrade.isDrained(true)).isFalse();
            now.addAndGet(NginxUpgrade.DRAIN.toNanos());
            assertThat(upgrade.isDrained(true)).isTrue();

            assertThat(upgrade.isDrained(false)).isFalse();
            assertThat(upgrade.isDrained(true))
                    .as("after Traefik was unavailable")
                    .isFalse();
        }
    }
}
