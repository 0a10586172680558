package io.kvorum.cli;

import io.kvorum.certificates.CaRotationClient;
import io.kvorum.cli.site.ServerFlags;
import io.kvorum.server.host.Logging;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code certificate rotate-ca}: replaces the cluster's CAs. */
@Command(
        name = "rotate-ca",
        mixinStandardHelpOptions = true,
        description = {
            "Replace the cluster's CAs with those in PATH/tls, which must use the server's file names",
            "(server-ca.crt, server-ca.key, client-ca.crt, ..., etcd/peer-ca.key). Without --path, generate "
                    + "new CAs.",
            "Then restart the servers one at a time, followed by the agents."
        })
final class CertificateRotateCaCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ServerFlags server;

    @Option(names = "--path", description = "Directory that contains tls/ with the new CAs (default: generate new CAs)")
    private @Nullable Path path;

    @Option(
            names = "--force",
            description =
                    "Accept CAs that are not signed by the current CAs. All nodes must then restart at the same time "
                            + "and rejoin with a new token")
    private boolean isForced;

    @Option(
            names = "--discard-current",
            description =
                    "Generate new CAs and a new service account key, and stop trusting the current ones. Use it after "
                            + "a server was compromised; all nodes must then restart")
    private boolean discardsCurrent;

    @Override
    public Integer call() {
        Logging.start(false);
        var admin = new CaRotationClient(server.serverDirectory(), server.url(), InstantSource.system());
        Path given = path;
        if (discardsCurrent) {
            if (given != null) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(), "--discard-current cannot be combined with --path; use --force");
            }
            admin.replaceAll();
            spec.commandLine()
                    .getOut()
                    .println(
                            "certificates saved to datastore; restart all nodes as described in docs/operating/stolen-host.md");
            return 0;
        }
        if (given == null) {
            admin.rotate();
        } else {
            admin.rotate(given, isForced);
        }
        spec.commandLine()
                .getOut()
                .println(
                        "certificates saved to datastore; restart the servers one at a time, then the agents. The token "
                                + "in server/token changes after the restart: use the new token from then on.");
        return 0;
    }
}
