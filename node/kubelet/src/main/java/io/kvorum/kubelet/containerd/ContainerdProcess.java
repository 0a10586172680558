package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.files.PidFile;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Records the running containerd below /run, and decides whether a later start can adopt it. Stateless. */
record ContainerdProcess(ContainerdSettings settings) {
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(10);

    /** The variables that containerd reads. Others differ between any two starts. */
    private static final Pattern VARIABLES =
            Pattern.compile("(?i)containerd_.*|.*_proxy|ssl_cert_.*|go(debug|gc|maxprocs|memlimit)|otel_.*|tmpdir");

    /** containerd reads the host's CA certificates once. */
    private static final List<String> CA_FILES = List.of(
            "/etc/ssl/certs",
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem");

    private static final Pattern IMPORTS = Pattern.compile("(?m)^\\s*imports\\s*=\\s*\\[([^]]*)]");
    private static final Pattern QUOTED = Pattern.compile("[\"']([^\"']+)[\"']");

    private Path pidFile() {
        return settings.paths().containerdRun().resolve("containerd.pid");
    }

    private Path fingerprintFile() {
        return settings.paths().containerdRun().resolve("containerd.fingerprint");
    }

    /** Returns a checksum of everything that containerd reads only when it starts, apart from its binary. */
    String fingerprint(ProcessBuilder launch) throws IOException {
        Path configuration = settings.paths().containerdConfig();
        String text = Files.readString(configuration);
        List<Object> inputs = new ArrayList<>(List.of(
                text,
                launch.command().subList(2, launch.command().size()),
                Files.readString(Path.of("/proc/self/limits")),
                String.valueOf(Files.readAttributes(settings.paths().containerdRoot(), BasicFileAttributes.class)
                        .fileKey())));
        new TreeMap<>(launch.environment())
                .entrySet().stream()
                        .filter(variable -> VARIABLES.matcher(variable.getKey()).matches())
                        .forEach(inputs::add);
        List<Path> files = new ArrayList<>(CA_FILES.stream().map(Path::of).toList());
        Stream.ofNullable(launch.environment().get("SSL_CERT_FILE"))
                .map(Path::of)
                .forEach(files::add);
        files.addAll(imports(configuration, text));
        files.forEach(file -> inputs.add(
                List.of(file, file.toFile().lastModified(), file.toFile().length())));
        return Sha256.hex(inputs.toString());
    }

    /** Returns the imported files. For a pattern, that is all files in its directory. */
    private static List<Path> imports(Path configuration, String text) {
        return IMPORTS.matcher(text)
                .results()
                .flatMap(list -> QUOTED.matcher(list.group(1)).results())
                .map(name -> configuration.resolveSibling(name.group(1)))
                .flatMap(path -> Files.exists(path) ? Stream.of(path) : entries(path.resolveSibling("")))
                .toList();
    }

    private static Stream<Path> entries(Path directory) {
        try {
            return Directories.names(directory).stream().map(directory::resolve);
        } catch (IOException | UncheckedIOException _) {
            return Stream.empty();
        }
    }

    void save(long pid, String fingerprint) throws IOException {
        Files.writeString(pidFile(), Long.toString(pid));
        Files.writeString(fingerprintFile(), pid + " " + fingerprint);
    }

    /** Finds the containerd of a previous start, also with another data directory. */
    Optional<ProcessHandle> find() {
        return new PidFile(pidFile(), "/etc/containerd/config.toml").process();
    }

    /** Returns true if the process runs the content of the selected binary with these inputs, and its database has not been deleted. */
    boolean isCurrent(ProcessHandle running, String fingerprint) {
        Path process = Path.of("/proc/" + running.pid());
        try {
            return Files.readString(fingerprintFile()).equals(running.pid() + " " + fingerprint)
                    && !hasLostDatabase(running)
                    && Files.mismatch(
                                    process.resolve("exe"), settings.programs().containerd())
                            < 0;
        } catch (IOException unknown) {
            return false;
        }
    }

    static boolean hasLostDatabase(ProcessHandle running) {
        return entries(Path.of("/proc/" + running.pid() + "/fd")).anyMatch(ContainerdProcess::isDeletedDatabase);
    }

    private static boolean isDeletedDatabase(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().endsWith(".db (deleted)");
        } catch (IOException closed) {
            return false;
        }
    }

    /** Ends containerd. Shims and containers keep running. */
    void terminate(ProcessHandle handle) {
        OutputPipes.enlarge(settings.paths().containerdRun());
        handle.destroy();
        long deadline = System.nanoTime() + STOP_DEADLINE.toNanos();
        // ProcessHandle.onExit notices the exit of another parent's process only after 300 ms or more.
        while (handle.isAlive() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        handle.destroyForcibly();
    }
}
