package io.kvorum.e2e.site;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import io.kvorum.model.UrlHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/** Upstream's kube-scheduler as a client of leader election, through the virtual IP. It exits when it loses its lease. Not thread-safe. */
final class LeaseHolder implements AutoCloseable {
    private static final String HOST = Drills.NEW_HOST;
    private static final String SERVICE = "lease-holder";

    private final Lab lab;

    /** Returns when it holds a new lease. */
    LeaseHolder(Lab lab, Site site) {
        this.lab = lab;
        Shell.Outcome upstream = new Shell()
                .run(
                        Site.LIMIT,
                        List.of(Lab.repository()
                                .resolve("tests/differential/upstream")
                                .toString()));
        assumeTrue(upstream.exitCode() != 77, upstream.err());
        String name = "holder-" + InstantSource.system().millis();
        Path config = lab.disk(HOST).resolve("scheduler.yaml");
        try {
            Files.writeString(config, """
                    apiVersion: kubescheduler.config.k8s.io/v1
                    kind: KubeSchedulerConfiguration
                    clientConnection: {kubeconfig: %s}
                    leaderElection: {resourceName: %s}
                    profiles: [{schedulerName: unused}]
                    """.formatted(site.cluster().kubeconfig("h1"), name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        lab.spawn(
                HOST,
                SERVICE,
                List.of(
                        upstream.expectSuccess().strip() + "/kube-scheduler",
                        "--secure-port=0",
                        "--config=" + config,
                        "--master=https://%s:6443".formatted(UrlHost.of(site.virtualIp()))));
        Await.until("the lease", Site.LIMIT, () -> log().contains("acquired lease kube-system/" + name), this::log);
    }

    private String log() {
        return lab.log(HOST, SERVICE);
    }

    /** Returns the end of its log if it has exited. */
    Optional<String> loss() {
        return lab.isRunning(HOST, SERVICE)
                ? Optional.empty()
                : Optional.of(log().substring(Math.max(0, log().length() - 2000)));
    }

    @Override
    public void close() {
        if (lab.isRunning(HOST, SERVICE)) {
            lab.kill(HOST, SERVICE, "KILL");
        }
    }
}
