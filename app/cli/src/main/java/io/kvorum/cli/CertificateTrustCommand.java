package io.kvorum.cli;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.files.AtomicFile;
import io.kvorum.model.OperatorError;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code certificate trust}: adds the cluster's CAs to this host's trust store, so that clients such as curl trust the API server and
 * etcd without flags.
 */
@Command(
        name = "trust",
        mixinStandardHelpOptions = true,
        description = {
            "Add the cluster's CAs to this host's system trust store,",
            "so that `curl https://ADDRESS:2379/health` works without --cacert."
        })
final class CertificateTrustCommand implements Callable<Integer> {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A Linux distribution's directory of trust anchors, and the command that updates the trust store from it. */
    private record Anchors(Path directory, List<String> renewal) {}

    private static final List<Anchors> KNOWN = List.of(
            new Anchors(Path.of("/usr/local/share/ca-certificates"), List.of("update-ca-certificates")),
            new Anchors(Path.of("/etc/pki/ca-trust/source/anchors"), List.of("update-ca-trust", "extract")),
            new Anchors(Path.of("/etc/pki/trust/anchors"), List.of("update-ca-certificates")));

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-d", "--data-dir"},
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory (default: ${DEFAULT-VALUE})")
    private Path dataDirectory;

    @Option(names = "--remove", description = "Remove the CAs from the trust store")
    private boolean isRemoval;

    @Option(
            names = "--anchors",
            hidden = true,
            description = "Use this trust anchor directory, and do not run the system's update command")
    private Path otherDirectory;

    @Override
    public Integer call() throws IOException {
        Anchors anchors = otherDirectory == null ? ofThisSystem() : new Anchors(otherDirectory, List.of());
        PrintWriter out = spec.commandLine().getOut();
        try {
            if (isRemoval) {
                remove(anchors, out);
            } else {
                put(anchors, out);
            }
        } catch (AccessDeniedException e) {
            throw new OperatorError("cannot modify %s: run this command as root".formatted(anchors.directory()), e);
        }
        renew(anchors);
        out.flush();
        return 0;
    }

    private static Anchors ofThisSystem() {
        return KNOWN.stream()
                .filter(one -> Files.isDirectory(one.directory()))
                .findFirst()
                .orElseThrow(() -> new OperatorError(
                        "cannot find the system trust store; install the package ca-certificates, or pass --cacert to "
                                + "each client"));
    }

    /** Returns this node's CA certificates by their names in the trust store. A server has more than an agent. */
    private Map<String, Path> authorities() throws IOException {
        Map<String, Path> found = new LinkedHashMap<>();
        Path tls = NodeFile.TLS.in(dataDirectory);
        try {
            addIfThere(found, "kvorum-server-ca.crt", tls.resolve("server-ca.crt"));
            addIfThere(found, "kvorum-etcd-server-ca.crt", tls.resolve("etcd/server-ca.crt"));
            if (found.isEmpty()) {
                addIfThere(found, "kvorum-server-ca.crt", NodeFile.AGENT_SERVER_CA.in(dataDirectory));
            }
        } catch (AccessDeniedException e) {
            throw new OperatorError("cannot read %s: run this command as root".formatted(dataDirectory), e);
        }
        if (found.isEmpty()) {
            throw new OperatorError(
                    "no CA certificates in %s: no server or agent has run on this host, or --data-dir is missing"
                            .formatted(dataDirectory));
        }
        return found;
    }

    private static void addIfThere(Map<String, Path> found, String name, Path file) throws IOException {
        if (Files.exists(file)) {
            Files.newInputStream(file).close();
            found.put(name, file);
        }
    }

    private void put(Anchors anchors, PrintWriter out) throws IOException {
        for (Map.Entry<String, Path> authority : authorities().entrySet()) {
            Path target = anchors.directory().resolve(authority.getKey());
            Path next = anchors.directory().resolve(authority.getKey() + ".new");
            Files.copy(authority.getValue(), next, StandardCopyOption.REPLACE_EXISTING);
            AtomicFile.publish(next, target);
            out.println("trusted " + authority.getValue());
        }
    }

    private static void remove(Anchors anchors, PrintWriter out) throws IOException {
        List<Path> ours = new ArrayList<>();
        try (var files = Files.newDirectoryStream(anchors.directory(), "kvorum-*.crt")) {
            files.forEach(ours::add);
        }
        for (Path file : ours) {
            Files.delete(file);
            out.println("no longer trusted: " + file);
        }
    }

    private static void renew(Anchors anchors) {
        if (anchors.renewal().isEmpty()) {
            return;
        }
        String name = anchors.renewal().getFirst();
        try {
            int exitCode = new io.kvorum.process.Command(anchors.renewal(), "", LIMIT)
                    .run()
                    .exitCode();
            if (exitCode != 0) {
                throw new OperatorError(
                        "%s failed with exit code %d; run it manually to see the error".formatted(name, exitCode));
            }
        } catch (CommandFailed e) {
            throw new OperatorError(
                    e.isTimeout()
                            ? "%s timed out after %d s; run it again".formatted(name, LIMIT.toSeconds())
                            : "cannot run %s: install the package ca-certificates".formatted(name),
                    e);
        }
    }
}
