package io.kvorum.apiserver.handle;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.http.LocalCall;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.store.testing.SingleMemberLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadsWithoutQuorumTest {
    private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
    private static final String PODS = "/api/v1/namespaces/shop/pods";
    private static final String TRAEFIK = "system:serviceaccount:kube-system:traefik";

    private volatile boolean hasQuorum = true;
    private volatile boolean isUnaware;
    private volatile Instant now = Api.NOW;
    private Api api;

    @BeforeEach
    void open(@TempDir Path directory) {
        api = new Api(directory, new Log(), () -> now);
    }

    @AfterEach
    void close() {
        api.close();
    }

    @Test
    void onlyTraefikGetsClusterIpsAndOnlyUntilTheQuorumReturns() throws IOException {
        String clusterIp = api.post(
                        "/api/v1/namespaces/shop/services",
                        "{'metadata':{'name':'web'},'spec':{'ports':[{'port':80,'targetPort':8080}]}}")
                .at("/spec/clusterIP")
                .stringValue();
        api.post(
                SLICES,
                "{'metadata':{'name':'web-1','labels':{'kubernetes.io/service-name':'web'}},'addressType':'IPv4','endpoints':[]}");
        api.post(
                "/api/v1/namespaces/kube-system/serviceaccounts",
                "{'metadata':{'name':'traefik','labels':{'app.kubernetes.io/managed-by':'kvorum'}}}");
        loseQuorum();
        assertThat(api.get(SLICES).text()).contains("web-1").doesNotContain(clusterIp);

        api.user = TRAEFIK;
        Api.Answer list = api.get(SLICES);
        assertThat(list.at("/items/0/endpoints/0/addresses/0").stringValue()).isEqualTo(clusterIp);
        assertThat(list.at("/items/0/ports/0/port").intValue()).isEqualTo(80);
        String watchList =
                "?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
        try (LocalCall.Response response = api.open("GET", SLICES + watchList, "")) {
            var events = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
            assertThat(events.readLine()).contains("ADDED", clusterIp);
            assertThat(events.readLine()).contains("BOOKMARK", "initial-events-end");
        }

        hasQuorum = true;
        String version = list.at("/metadata/resourceVersion").stringValue();
        assertThat(api.get(SLICES + "?watch=true&resourceVersion=" + version)
                        .at("/object/code")
                        .intValue())
                .isEqualTo(410);
        assertThat(api.get(SLICES).text()).contains("web-1").doesNotContain(clusterIp);
    }

    @Test
    void aUsersOwnTraefikGetsTheStoredSlices() {
        api.post(
                "/api/v1/namespaces/kube-system/serviceaccounts",
                "{'metadata':{'name':'traefik','annotations':{'kvorum.io/allow-stale-reads':'true'}}}");
        String stored = api.post(SLICES, "{'metadata':{'name':'web-1'},'addressType':'IPv4','endpoints':[]}")
                .at("/metadata/resourceVersion")
                .stringValue();
        loseQuorum();

        api.user = TRAEFIK;

        assertThat(api.get(SLICES).at("/items/0/metadata/resourceVersion").stringValue())
                .isEqualTo(stored);
    }

    @Test
    void aServerThatStillTakesItselfForTheLeaderRejectsAServiceAccount() {
        hasQuorum = false;
        isUnaware = true;
        api.user = "system:serviceaccount:shop:till";

        for (String path : List.of(PODS, PODS + "/till", PODS + "?watch=true")) {
            assertThat(api.get(path).code()).isEqualTo(503);
        }
    }

    @Test
    void onlyTablesShowThatAPodWaits() {
        api.post(PODS, "{'metadata':{'name':'till'},'spec':{'containers':[{'name':'main','image':'till'}]}}");
        api.localPods =
                new LocalPodStatuses(_ -> Optional.empty(), () -> new TreeMap<>(Map.of("shop/till", "a reason")));
        loseQuorum();

        for (String path : List.of(PODS, PODS + "/till")) {
            assertThat(api.get(path, "Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
                            .at("/rows/0/cells/2")
                            .stringValue())
                    .isEqualTo("WaitingForQuorum");
            assertThat(api.get(path).text()).contains("till").doesNotContain("WaitingForQuorum");
        }
    }

    private void loseQuorum() {
        hasQuorum = false;
        assertThat(api.get(PODS).headers().all("Warning")).isNotEmpty();
        now = now.plusSeconds(10);
    }

    private final class Log extends SingleMemberLog {
        @Override
        public Leadership leadership() {
            return hasQuorum || isUnaware ? super.leadership() : new Leadership(1, null, false);
        }

        @Override
        public long readBarrier(Duration deadline) {
            if (!hasQuorum) {
                throw new LogUnavailable("no leader");
            }
            return super.readBarrier(deadline);
        }
    }
}
