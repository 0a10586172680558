package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.mvcc.Operation;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.JoinClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServingNamesTest {
    private static final JoinClient SERVER = new JoinClient("10.0.0.2", "10.0.0.2", true);

    @AutoClose
    private SingleServer server;

    @AutoClose
    private SharedServingSans shared;

    private ServerCertificates certificates;
    private ServingCertificate certificate;

    @BeforeEach
    void start(@TempDir Path directory) {
        server = new SingleServer(directory);
        certificates = ServerCertificates.open(directory.resolve("tls"), InstantSource.system());
        load();
    }

    private void load() {
        certificate = new ServingCertificate(certificates, names("h1", "h1"), false);
        shared = new SharedServingSans(server.store, certificate);
        shared.poll();
    }

    private void restart() {
        shared.close();
        load();
    }

    @Test
    void oneNodeCannotUseUpTheLearnedNames() throws Exception {
        for (int i = 0; i < 40; i++) {
            shared.learn("flood" + i, agent("h3", "10.0.0." + i));
        }
        restart();
        shared.learn("flood", agent("h3", "10.0.0.1"));
        shared.learn("lb.example", agent("h4", "10.0.0.1"));

        assertThat(sans()).containsExactly("h1", "flood0", "flood1", "flood2", "flood3", "lb.example");
    }

    @Test
    void oneHostWithManyNodeNamesCannotUseUpTheLearnedNames() throws Exception {
        for (int i = 0; i < 40; i++) {
            shared.learn("flood" + i, agent("n" + i, "10.0.0.3"));
        }
        shared.learn("lb.example", agent("h4", "10.0.0.4"));

        assertThat(sans()).contains("lb.example");
    }

    @Test
    void agentsLeaveNamesForServers() throws Exception {
        for (int i = 0; i < 40; i++) {
            shared.learn("flood" + i, agent("n" + i, "10.0.1." + i));
        }
        shared.learn("lb.example", SERVER);

        assertThat(sans()).contains("lb.example");
    }

    @Test
    void namesOfEarlierReleasesAreKept() throws Exception {
        for (int i = 0; i < 10; i++) {
            var put = new Operation.Put(Key.of("/kvorum/serving-names/old" + i), Bytes.EMPTY);
            server.store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
        }
        restart();

        assertThat(sans()).hasSize(11);
    }

    @Test
    void malformedNamesAreNotLearned() throws Exception {
        List.of("a..b", "1:2", "*.example", "", "1.2.3.4/8", "FD00::1").forEach(name -> shared.learn(name, SERVER));

        assertThat(sans()).containsExactly("h1", "fd00:0:0:0:0:0:0:1");
    }

    @Test
    void onlyServersReserveALearnedName() {
        shared.learn("h4", agent("h3", "10.0.0.3"));
        shared.learn("lb.example", agent("h3", "10.0.0.3"));
        shared.learn("lb.example", SERVER);
        restart();

        assertThat(certificate.trustedNames()).containsExactly("h1", "lb.example");
    }

    @Test
    void namesOfOtherServersAreReservedUntilTheyAreRemoved() {
        byte[] nodes = """
                {"items": [{"metadata": {"name": "stopped"}},
                           {"metadata": {"name": "old"}, "status": {"addresses": [{"address": "10.0.0.5"}]}}]}""".getBytes(StandardCharsets.UTF_8);
        var api =
                new ClusterApi(exchange -> exchange.respond(200, "application/json", nodes), certificates.supervisor());
        for (String name : List.of("agentless", "stopped", "removed")) {
            new ServerNameRecords(server.store, api, "id-" + name, List::of).publish(names(name, name + ".example"));
        }

        assertThat(new ServerNameRecords(server.store, api, "id-h1", () -> List.of("id-agentless")).all())
                .containsExactlyInAnyOrder("agentless.example", "stopped", "stopped.example", "old", "10.0.0.5");
    }

    private static ServerCertificates.Names names(String node, String san) {
        return new ServerCertificates.Names(node, List.of(san), List.of(), "");
    }

    private static JoinClient agent(String node, String address) {
        return new JoinClient("system:node:" + node, address, false);
    }

    private List<String> sans() throws Exception {
        return certificate.keys().identity().certificate().getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .toList();
    }
}
