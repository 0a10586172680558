package io.kvorum.backups;

import static io.kvorum.backups.Samples.frozen;
import static io.kvorum.backups.Samples.volume;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.storage.BandwidthLimit;
import io.kvorum.backups.storage.DirectoryFiles;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.restic.Subtree;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.supervisor.RequestRejected;
import io.kvorum.supervisor.SupervisorCaller;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The access of nodes while a backup job of node h1 runs. */
class NodeJobsTest {
    private static final String SNAPSHOT = "snapshots/" + "a".repeat(64);
    private final LinkedBlockingQueue<String> polls = new LinkedBlockingQueue<>();
    private final NodeJobs jobs = new NodeJobs(
            path -> {
                polls.add(path);
                return "{}";
            },
            List.of("https://server"),
            node -> node,
            Duration.ofMinutes(1));
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path root;

    private PlainHttpServer server;
    private FutureTask<List<VolumeResult>> job;
    private String id;

    @BeforeEach
    void start() throws Exception {
        var files = new Subtree(new DirectoryFiles(root, List.of(), new BandwidthLimit(0)), "a");
        job = new FutureTask<>(() -> jobs.run(
                "h1",
                NodeJob.Kind.BACKUP,
                List.of(new NodeJobs.Assignment(new NodeJob.Item(volume("a").volume(), "password", null), files)),
                _ -> {}));
        Thread.ofVirtual().start(job);
        id = polls.take().replaceFirst(".*job=([^&]+).*", "$1");
        server = new PlainHttpServer(
                new HttpConfig(
                        List.of(new InetSocketAddress("127.0.0.1", 0)), 8192, 8192, Duration.ofSeconds(30), 16, 100),
                exchange -> {
                    try {
                        jobs.route()
                                .handler()
                                .handle(
                                        new SupervisorCaller(
                                                SupervisorCaller.Role.NODE,
                                                exchange.path().substring(1)),
                                        exchange);
                    } catch (RequestRejected e) {
                        exchange.respond(e.status()).close();
                    }
                });
        server.start();
    }

    @AfterEach
    void stop() {
        job.cancel(true);
        client.close();
        server.close();
    }

    @Test
    void aNodeAddsFilesButCannotChangeOrDeleteThem() throws Exception {
        assertThat(put("h1", "volume=a&operation=write&name=" + SNAPSHOT, "first"))
                .isEqualTo(200);
        put("h1", "volume=a&operation=delete&name=" + SNAPSHOT, "");
        put("h1", "volume=a&operation=write&name=" + SNAPSHOT, "second");

        assertThat(root.resolve("a/" + SNAPSHOT)).hasContent("first");
        assertThat(put("h1", "volume=a&operation=write&name=keys/" + "a".repeat(64), "key"))
                .isEqualTo(409);
    }

    @Test
    void theLocksOfAJobEndWithIt() throws Exception {
        put("h1", "volume=a&operation=write&name=locks/" + "a".repeat(64), "lock");
        put("h1", "", "[]");
        job.get();

        assertThat(root.resolve("a/locks")).isEmptyDirectory();
    }

    @Test
    void anotherNodeCannotUseTheJob() throws Exception {
        assertThat(put("h2", "volume=a&operation=list&name=snapshots", "")).isEqualTo(403);
    }

    @Test
    void aNodeReachesNoOtherRepository() throws Exception {
        assertThat(put("h1", "volume=b&operation=list&name=snapshots", "")).isEqualTo(403);
        assertThat(put("h1", "volume=a&operation=list&name=../b", "")).isEqualTo(409);
        assertThat(put("h1", "volume=a&operation=delete&name=locks/../" + SNAPSHOT, ""))
                .isEqualTo(409);
    }

    @Test
    void resultsForOtherVolumesAreIgnoredAndEndTheAccess() throws Exception {
        put("h1", "", JsonMapper.shared().writeValueAsString(List.of(frozen("b").result())));

        assertThat(job.get()).containsExactly(VolumeResult.of("a", "the node reported no result"));
        assertThat(put("h1", "volume=a&operation=list&name=snapshots", "")).isEqualTo(403);
    }

    private int put(String node, String query, String body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:%d/%s?job=%s&%s"
                .formatted(server.addresses().getFirst().getPort(), node, id, query));
        return client.send(
                        HttpRequest.newBuilder(uri)
                                .version(HttpClient.Version.HTTP_1_1)
                                .PUT(HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
