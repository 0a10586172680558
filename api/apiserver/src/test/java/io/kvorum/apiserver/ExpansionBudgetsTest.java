package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apiserver.memory.Heap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests within the size limit that would expand to more than the heap, and writes near the heap limit. */
@Tag("slow")
@Tag("thorough")
class ExpansionBudgetsTest implements Heap {
    private static final String MAPS = "/api/v1/namespaces/web/configmaps";
    private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

    @TempDir
    Path directory;

    private volatile long heapLimit = 1L << 30;
    private RunningServer server;
    private RunningServer.Client admin;

    @Override
    public long limitBytes() {
        return heapLimit;
    }

    @Override
    public long usedBytes() {
        return 0;
    }

    @Override
    public void collect() {}

    @BeforeEach
    void start() throws Exception {
        server = new RunningServer(
                directory, Map.of(), new ApiServerConfig.Limits(400, 200, Duration.ofSeconds(60), this));
        admin = server.admin();
        server.makeWeb();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static String configMap(String name, int bytes) {
        return "{'metadata':{'name':'%s'},'data':{'v':'%s'}}".formatted(name, "x".repeat(bytes));
    }

    @Test
    void documentsWithTooManyValuesOrLevelsAreRejected() throws Exception {
        String aliases = "a: &a " + "x".repeat(1 << 20) + "\nb: [" + "*a,".repeat(1000) + "]";
        for (String yaml : List.of("a: [" + "1,".repeat(1_400_000) + "1]", "[".repeat(20_000), aliases)) {
            var response = admin.send("POST", REVIEWS, yaml, "Content-Type", "application/yaml");

            assertThat(response.code()).isEqualTo(400);
            assertThat(response.text()).contains("too deep or too large");
        }
        assertThat(admin.post(REVIEWS, "{'a':[" + "{},".repeat(900_000) + "{}]}")
                        .text())
                .contains("more than 250000 values");
    }

    @Test
    void patchThatCopiesTooMuchIsRejected() throws Exception {
        admin.post(MAPS, configMap("a", 100_000));
        String copies = IntStream.range(0, 4000)
                .mapToObj(i -> "{'op':'copy','from':'/data/v','path':'/data/c" + i + "'}")
                .collect(Collectors.joining(",", "[", "]"));

        assertThat(admin.patch(MAPS + "/a", "json", copies).code()).isEqualTo(413);
    }

    @Test
    void objectWithThousandsOfInvalidFieldsGetsAShortResponse() throws Exception {
        var response = admin.post(
                "/api/v1/namespaces/web/pods",
                "{'metadata':{'name':'p'},'spec':{'automountServiceAccountToken':false,'containers':["
                        + "{'name':'_'},".repeat(20_000) + "{}]}}");

        assertThat(response.code()).isEqualTo(422);
        assertThat(response.text()).contains("too many invalid fields").hasSizeLessThan(5000);
    }

    @Test
    void podIsRejectedIfLimitRangeDefaultsForAllItsContainersAreTooMany() throws Exception {
        String defaults = IntStream.range(0, 1000)
                .mapToObj(i -> "'example.com/r" + i + "':'1'")
                .collect(Collectors.joining(","));
        String containers = IntStream.range(0, 1000)
                .mapToObj(i -> "{'name':'c" + i + "','image':'i'}")
                .collect(Collectors.joining(","));
        admin.post(
                "/api/v1/namespaces/web/limitranges",
                "{'metadata':{'name':'l'},'spec':{'limits':[{'type':'Container','default':{" + defaults + "}}]}}");
        admin.get("/api/v1/namespaces/web/limitranges"); // waits for the cache that admission reads

        var response = admin.post(
                "/api/v1/namespaces/web/pods", "{'metadata':{'name':'p'},'spec':{'containers':[" + containers + "]}}");

        assertThat(response.text()).contains("LimitRanges have too many entries");
    }

    @Test
    void nearTheHeapLimitOnlyWritesThatAddDataAreRejected() throws Exception {
        admin.post(MAPS, configMap("a", 10_000));
        heapLimit = 100_000;

        var rejected = admin.post(MAPS, configMap("b", 1));

        assertThat(rejected.code()).isEqualTo(507);
        assertThat(rejected.text()).contains("near its heap limit", "The largest resources in memory are");
        assertThat(admin.put(MAPS + "/a", configMap("a", 20_000)).code()).isEqualTo(507);
        assertThat(admin.put(MAPS + "/a", configMap("a", 5000)).code()).isEqualTo(200);
        assertThat(admin.get("/api/v1/namespaces/default/events").text()).contains("ServerMemoryPressure");
        assertThat(admin.get("/metrics").text())
                .contains("kvorum_memory_pressure 1", "kvorum_memory_rejected_writes_total 2");
        assertThat(admin.delete(MAPS + "/a").code()).isEqualTo(200);

        heapLimit = 1L << 30;
        assertThat(admin.post(MAPS, configMap("b", 1)).code()).isEqualTo(201);
    }

    @Test
    void finalizersCountTowardsTheHeapLimitButDataDoesNot() throws Exception {
        String finalizers =
                IntStream.range(0, 25_000).mapToObj(i -> "'a.io/f" + i + "'").collect(Collectors.joining(","));
        heapLimit = 12 << 20;

        assertThat(admin.post(MAPS, configMap("data", 900_000)).code()).isEqualTo(201);
        assertThat(admin.post(MAPS, configMap("small", 1)).code()).isEqualTo(201);
        for (int i = 0; i < 3; i++) {
            admin.post(MAPS, "{'metadata':{'name':'a%d','finalizers':[%s]}}".formatted(i, finalizers));
        }
        admin.get(MAPS); // waits for the cache

        assertThat(admin.post(MAPS, configMap("b", 1)).code()).isEqualTo(507);
    }
}
