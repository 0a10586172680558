package io.kvorum.crictl.command.container;

import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.crictl.command.base.ConfigDocuments;
import io.kvorum.crictl.command.base.PullFlags;
import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.session.Session;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The shared flags and logic for creating containers. */
final class CreateFlags {
    @Mixin
    private PullFlags pull = new PullFlags();

    @Option(names = "--no-pull", description = "Do not pull the image (overrides the configuration)")
    private boolean noPull;

    @Option(names = "--with-pull", description = "Pull the image (overrides the configuration)")
    private boolean withPull;

    @Option(
            names = {"-T", "--cancel-timeout"},
            description = "Accepted for compatibility: every call has its own timeout")
    void ignoreCancelTimeout(Duration given) {
        // accepted for compatibility
    }

    /** Creates a container in the pod and returns its ID. */
    String create(Session session, String podId, Path containerFile, PodSandboxConfig pod, boolean usuallyPulls) {
        Subcommand.demand(!noPull || !withPull, "conflict: no-pull and with-pull are both set");
        ContainerConfig config = ConfigDocuments.container(containerFile);
        if (withPull || (usuallyPulls && !noPull)) {
            session.notices()
                    .information("Pulling container image: " + config.getImage().getImage());
            pull.pull(session, config.getImage().getImage(), Optional.of(pod), Map.of());
        }
        return session.runtime().createContainer(podId, config, pod);
    }
}
