package io.kvorum.volumebackup;

import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerClient;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.model.task.Threads;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RemoteFiles;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ServerCall;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches one job, runs it on its own thread, and sends the results. Thread-safe. */
final class RunningJob {
    private static final Duration STOP_LIMIT = Duration.ofMinutes(20);
    private static final Logger LOG = LoggerFactory.getLogger(RunningJob.class);

    /** The dependencies of all jobs; see {@link VolumeBackups}. */
    record Environment(
            VolumeHost host,
            Path programs,
            Supplier<SSLContext> tls,
            BiFunction<String, String, Optional<RepositoryFiles>> localFiles,
            ReplacedData replaced) {}

    private final Environment environment;
    private final String id;
    private final List<String> serverUrls;
    /** This job's thread, and those of earlier jobs that had not ended when it started. */
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    private volatile String progress = "";
    private volatile String failure = "";

    RunningJob(Environment environment, String id, String serverUrls) {
        this.environment = environment;
        this.id = id;
        this.serverUrls = List.of(serverUrls.split(","));
    }

    void startAfter(@Nullable RunningJob previous) {
        List<Thread> earlier = previous == null
                ? List.of()
                : previous.threads.stream().filter(Thread::isAlive).toList();
        threads.addAll(earlier);
        cancel();
        threads.add(Threads.startPlatform("volume-backup", () -> run(earlier)));
    }

    void cancel() {
        threads.forEach(Thread::interrupt);
    }

    String id() {
        return id;
    }

    String progress() {
        return progress;
    }

    /** Returns the reason why the job has ended without results; empty otherwise. */
    String failure() {
        return failure;
    }

    private void run(List<Thread> earlier) {
        try {
            for (Thread thread : earlier) {
                if (!thread.join(STOP_LIMIT)) {
                    throw new BackupFailed("an earlier job does not stop; check the node's disks");
                }
            }
            fetchAndExecute();
        } catch (IOException | InterruptedException | RuntimeException e) { // the top of the thread
            failure = BackupFailed.describe(e);
        }
    }

    /** Uses the first of the server's addresses that has the job. */
    private void fetchAndExecute() throws IOException, InterruptedException {
        List<String> failures = new ArrayList<>();
        for (String url : serverUrls) {
            var server = new ServerCall(
                    new ServerClient(URI.create(url), environment.tls().get()), NodeJob.PATH + "?job=" + id);
            NodeJob job;
            try {
                job = server.get(NodeJob.class);
            } catch (IOException | BackupFailed e) {
                failures.add(url + ": " + e.getMessage());
                continue;
            }
            List<VolumeResult> results = execute(job, server);
            try {
                server.put(results);
            } catch (IOException _) { // The server may have closed an idle connection.
                server.put(results);
            }
            return;
        }
        throw new BackupFailed("it cannot reach the server at " + failures.getFirst());
    }

    private List<VolumeResult> execute(NodeJob job, ServerCall server) throws IOException, InterruptedException {
        Path scratch = environment
                .host()
                .paths()
                .agent()
                .resolve("backup")
                .resolve(job.kind() == NodeJob.Kind.BACKUP ? "save" : "restore");
        Directories.delete(scratch);
        try {
            Map<NodeJob.Item, Restic> repositories = new LinkedHashMap<>();
            for (NodeJob.Item item : job.items()) {
                String volume = item.volume().name();
                Path own = scratch.resolve(Integer.toString(repositories.size()));
                Directories.createPrivate(own);
                RepositoryFiles files = environment
                        .localFiles()
                        .apply(id, volume)
                        .orElseGet(() -> new RemoteFiles(server.with("volume", volume)));
                repositories.put(item, new Restic(environment.programs(), own, files, item.password()));
            }
            var context = new JobContext(environment.host(), repositories, text -> progress = text);
            return switch (job.kind()) {
                case BACKUP ->
                    GroupBackup.saveAll(
                            context, Duration.ofSeconds(job.limitSeconds()), results -> sendPartial(server, results));
                case RESTORE -> new VolumeRestore(context, environment.replaced()).restoreAll();
                case CLEAN_UP -> new VolumeRestore(context, environment.replaced()).cleanUp();
                case SET_ASIDE -> new VolumeRestore(context, environment.replaced()).setAside();
                case INSPECT -> new VolumeRestore(context, environment.replaced()).inspect();
            };
        } finally {
            Directories.delete(scratch);
        }
    }

    /** The server then keeps these results if the node fails later. */
    private static void sendPartial(ServerCall server, List<VolumeResult> results) {
        try {
            server.with(NodeJob.PARTIAL, true).put(results);
        } catch (IOException | BackupFailed e) {
            LOG.atDebug().setCause(e).log("failed to send results; they are sent again at the end of the job");
        }
    }
}
