package io.kvorum.crictl.command.image;

import io.kvorum.cri.runtime.PodSandboxConfig;
import io.kvorum.crictl.command.base.ConfigDocuments;
import io.kvorum.crictl.command.base.PullFlags;
import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.session.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code pull}: pulls an image. */
@Command(name = "pull", customSynopsis = "NAME[:TAG|@DIGEST]", description = "Pull an image from a registry")
public final class PullCommand extends Subcommand {
    @Mixin
    private PullFlags flags = new PullFlags();

    @Option(names = "--pod-config", description = "Pull for the pod that this JSON or YAML file describes")
    private String podConfig = "";

    @Option(
            names = {"-a", "--annotation"},
            description = "Annotation to be set on the pulled image")
    private List<String> annotations = new ArrayList<>();

    public PullCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(!arguments().isEmpty(), "image name cannot be empty");
        demand(arguments().size() == 1, "pull takes one image");
        Optional<PodSandboxConfig> pod =
                podConfig.isEmpty() ? Optional.empty() : Optional.of(ConfigDocuments.pod(Path.of(podConfig)));
        String reference = flags.pull(session, arguments().getFirst(), pod, labels(annotations));
        session.out().println("Image is up to date for " + reference);
    }
}
