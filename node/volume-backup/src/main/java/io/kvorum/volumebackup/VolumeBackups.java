package io.kvorum.volumebackup;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.kubelet.VolumeHost;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.restic.RepositoryFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** The kubelet's endpoint {@code /backup}, which starts a {@link NodeJob} and returns its progress. Thread-safe. */
public final class VolumeBackups implements Endpoint, AutoCloseable {
    private final RunningJob.Environment environment;
    private final Optional<BackgroundTask> recovery;
    /** The latest backup job under true, and the latest other job under false. */
    private final Map<Boolean, RunningJob> jobs = new HashMap<>();

    /**
     * Thaws the pods, and runs the post-backup hooks, that a killed process has left.
     *
     * @param tls authenticates as this node, and trusts only the cluster's servers
     * @param localFiles finds the repository of a job and volume if the job's server is this process, which saves TLS
     */
    public VolumeBackups(
            VolumeHost host,
            Path programs,
            Supplier<SSLContext> tls,
            BiFunction<String, String, Optional<RepositoryFiles>> localFiles) {
        this.environment = new RunningJob.Environment(
                host, programs, tls, localFiles, new ReplacedData(host.paths().data(), InstantSource.system()));
        PodFreeze.thawLeftOver(host.paths().run());
        this.recovery = new BackupHooks(host).resume();
    }

    @Override
    public void handle(Exchange exchange) throws IOException {
        String id = exchange.query().first("job").orElse("");
        String server = exchange.query().first("server").orElse("");
        if (!exchange.method().equals("POST")
                || !id.matches("[0-9a-f-]{36}")
                || !server.matches("(https://[-\\w.:\\[\\]]++,?){1,4}")) {
            throw new IllegalArgumentException("use POST, with the parameters job and server");
        }
        if (environment.host().pods().get().isEmpty()
                || recovery.filter(task -> !task.isClosed()).isPresent()) {
            exchange.respond(503, "text/plain", "the kubelet is starting".getBytes(StandardCharsets.UTF_8));
            return;
        }
        RunningJob job = find(id, server, exchange.query().strictFlag("backup"));
        ServerJson.respond(exchange, 200, Map.of("progress", job.progress(), "error", job.failure()));
    }

    /** A new job replaces the previous one, whose server has given up on it. */
    private synchronized RunningJob find(String id, String server, boolean isBackup) {
        RunningJob previous = jobs.get(isBackup);
        if (previous != null && previous.id().equals(id)) {
            return previous;
        }
        var job = new RunningJob(environment, id, server);
        job.startAfter(previous);
        jobs.put(isBackup, job);
        return job;
    }

    @Override
    public synchronized void close() {
        recovery.ifPresent(BackgroundTask::close);
        jobs.values().forEach(RunningJob::cancel);
    }
}
