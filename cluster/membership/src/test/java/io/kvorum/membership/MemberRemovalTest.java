package io.kvorum.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.informer.Informers;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberRemovalTest {
    private static final String NODE = """
            {"apiVersion": "v1", "kind": "Node", "metadata":
             {"name": "h1", "resourceVersion": "7", "labels": {"node-role.kubernetes.io/etcd": "true"},
               "annotations": {"etcd.k3s.cattle.io/node-name": "h1-1"}}}""";
    private static final String CONFLICT = """
            {"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "Conflict", "code": 409}""";

    private final List<String> writes = new CopyOnWriteArrayList<>();
    private volatile String node = NODE;
    private volatile String list = "{\"apiVersion\": \"v1\", \"kind\": \"NodeList\", \"items\": [%s]}";

    /** Simulates a concurrent write to the Node just before the first write, as from a starting kubelet. */
    private void answer(Exchange exchange) throws IOException {
        boolean isConflict = false;
        if (!exchange.method().equals("GET")) {
            writes.add(new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8));
            isConflict = writes.size() == 1;
        }
        String answer = isConflict ? CONFLICT : exchange.path().endsWith("/nodes") ? list.formatted(node) : node;
        exchange.respond(isConflict ? 409 : 200, "application/json", answer.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aNodeGetsItsFinalizerDespiteConcurrentWrites() {
        try (KubernetesClient client = Clients.inProcess(this::answer, List.of());
                var informers = new Informers(client);
                var removal = new MemberRemoval(client, informers, MemberRemoval.Departure.none())) {
            removal.look(new MemberRemoval.Change("h1"));
        }

        assertThat(writes).hasSize(2).last().asString().contains("wrangler.cattle.io/managed-etcd-controller");
    }

    @ParameterizedTest
    @CsvSource({"etcd,false,h1-1", "etcd,true,h1-1", "worker,false,''", "worker,true,''"})
    void onlyTheNodeOfAServerSelectsAMember(String role, boolean isDeleted, String expected) {
        node = NODE.replace("kubernetes.io/etcd", "kubernetes.io/" + role)
                .replace(
                        "\"annotations\": {",
                        isDeleted
                                ? "\"deletionTimestamp\": \"2026-01-01T00:00:00Z\", \"annotations\": {"
                                : "\"annotations\": {\"etcd.k3s.cattle.io/remove\": \"true\",");
        List<String> removed = new ArrayList<>();
        try (KubernetesClient client = Clients.inProcess(this::answer, List.of());
                var informers = new Informers(client);
                var removal = new MemberRemoval(client, informers, (member, _) -> removed.add(member))) {
            removal.look(new MemberRemoval.Change("h1"));
        }

        assertThat(String.join("", removed)).isEqualTo(expected);
    }

    @Test
    void deletingTheOtherNodeOfARenamedServerKeepsItsMember() {
        node = NODE.replace(
                "\"annotations\": {", "\"deletionTimestamp\": \"2026-01-01T00:00:00Z\", \"annotations\": {");
        list = list.replace("%s", "%s," + NODE.replace("\"h1\"", "\"renamed\""));
        List<String> removed = new ArrayList<>();
        try (KubernetesClient client = Clients.inProcess(this::answer, List.of());
                var informers = new Informers(client);
                var removal = new MemberRemoval(client, informers, (member, _) -> removed.add(member))) {
            removal.look(new MemberRemoval.Change("h1"));
        }
        assertThat(removed).containsExactly("");
    }
}
