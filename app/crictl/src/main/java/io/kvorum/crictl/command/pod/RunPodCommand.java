package io.kvorum.crictl.command.pod;

import io.kvorum.crictl.command.base.ConfigDocuments;
import io.kvorum.crictl.command.base.Subcommand;
import io.kvorum.crictl.session.Session;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code runp}: creates a pod sandbox. */
@Command(name = "runp", customSynopsis = "pod-config.[json|yaml]", description = "Run a new pod")
public final class RunPodCommand extends Subcommand {
    @Option(
            names = {"-r", "--runtime"},
            description = "Runtime handler to use")
    private String handler = "";

    @Option(
            names = {"-T", "--cancel-timeout"},
            description = "Accepted for compatibility: every call has its own timeout")
    void ignoreCancelTimeout(Duration given) {
        // accepted for compatibility
    }

    public RunPodCommand(Session session) {
        super(session);
    }

    @Override
    public void act() {
        demand(arguments().size() == 1, "runp needs one pod-config.[json|yaml]");
        Path file = Path.of(arguments().getFirst());
        session.out().println(session.runtime().runPodSandbox(ConfigDocuments.pod(file), handler));
    }
}
