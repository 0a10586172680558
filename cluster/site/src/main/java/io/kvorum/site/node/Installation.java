package io.kvorum.site.node;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.Sha256;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.Command;
import io.kvorum.site.release.Release;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node that the install script has set up as a service, and its rollback script, {@code dist/install/rollback.sh}, which lists the
 * states of a rollback. The install script, Plans and rollouts all replace the binary through it. Thread-safe.
 *
 * @param home the unpacked release that this process runs
 * @param releasesFile has the location of the releases, and lies beside the service's environment file
 * @param state the script's directory
 */
public record Installation(Path binary, Path home, Path releasesFile, Path state, Path config) {
    private static final Duration DEADLINE = Duration.ofMinutes(3);
    private static final int MAX_HEADER_BYTES = 16 << 10;

    /** Returns empty if this process was started in another way. */
    public static Optional<Installation> of(Map<String, String> environment, Path config, String defaultDataDirectory) {
        String binary = environment.get("KVORUM_SELF");
        String home = environment.get("KVORUM_HOME");
        String releases = environment.get("KVORUM_RELEASES_FILE");
        if (binary == null
                || home == null
                || releases == null
                || !(environment.containsKey("INVOCATION_ID") || environment.containsKey("RC_SVCNAME"))) {
            return Optional.empty();
        }
        Path dataDirectory = Path.of(environment.getOrDefault("K3S_DATA_DIR", defaultDataDirectory));
        return Optional.of(of(Path.of(binary), Path.of(home), Path.of(releases), dataDirectory, config));
    }

    public static Installation of(Path binary, Path home, Path releasesFile, Path dataDirectory, Path config) {
        String service = releasesFile.toString().replaceFirst(".*/", "").replaceFirst("(\\.service)?\\.releases$", "");
        Path state = NodeFile.ROLLBACK.in(dataDirectory).resolve(service).toAbsolutePath();
        return new Installation(binary, home, releasesFile, state, config.toAbsolutePath());
    }

    /** Returns empty if it is unknown. */
    public String releases() {
        return FileDamage.text(releasesFile).orElse("").strip();
    }

    /** Returns true while the node may return to another binary or configuration. */
    public boolean isOnTrial() {
        return isUnconfirmed() && Files.exists(state.resolve("good"));
    }

    boolean isUnconfirmed() {
        return Files.exists(state.resolve("trial"));
    }

    /** Returns the reason of the last rollback, until the next change. */
    public Optional<String> returned() {
        Path file = state.resolve("returned");
        return Files.exists(file)
                ? Optional.of(FileDamage.text(file)
                        .orElse("the reason was not recorded")
                        .strip())
                : Optional.empty();
    }

    /** Exists while a rollout decides whether the binary stays. */
    Path rolloutFile() {
        return state.resolve("rollout");
    }

    Path runFile(String name) {
        return NodeFile.ROLLBACK_RUN.path().resolve(state.getFileName()).resolve(name);
    }

    public boolean isSetUp() {
        return Files.exists(state.resolve("rollback.sh"));
    }

    /** Installs this release's script. */
    void setUp() {
        Command.of(
                        DEADLINE,
                        "sh",
                        home.resolve("lib/rollback.sh").toString(),
                        "setup",
                        state.toString(),
                        binary.toString(),
                        releasesFile.toString(),
                        config.toString())
                .runOrThrow();
    }

    /** Puts a download beside the binary, and checks the service's configuration with it. */
    public ReleaseCheck stageAndCheck(Path download, Path staged) throws IOException {
        Files.deleteIfExists(staged);
        try {
            Files.createLink(staged, download);
        } catch (IOException otherFileSystem) {
            Files.copy(download, staged);
        }
        Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rwxr-xr-x"));
        String unit = releasesFile.toString().replaceFirst("\\.releases$", "");
        return ReleaseCheck.run(
                staged, Path.of(unit.endsWith(".service") ? unit : "/etc/init.d/" + state.getFileName()), "");
    }

    /**
     * Installs a checked binary, unless it is the installed one.
     *
     * @param canRollBack true if the service runs, so that its next start must prove the change
     */
    public void replace(Path staged, boolean canRollBack) throws IOException {
        if (canRollBack) {
            run("begin");
        }
        if (!staged.equals(binary)) {
            AtomicFile.publish(staged, binary);
        }
    }

    /** Records the installed binary as rejected if an administrator is about to return to an older one. */
    public void rejectIfNewerThan(Path other) throws IOException {
        if (isSetUp()
                && !other.equals(binary)
                && Files.exists(binary)
                && Release.isOlder(ReleaseCheck.versionOf(other, Map.of()), ReleaseCheck.versionOf(binary, Map.of()))) {
            AtomicFile.write(
                    rejectedFile(), FileDamage.text(rejectedFile()).orElse("") + idOf(binary) + "\n", "rw-------");
        }
    }

    /** Withdraws the request of {@link #replace}, if no restart follows. */
    public void cancelRequest() {
        AtomicFile.delete(state.resolve("requested"));
    }

    /** Returns true if this node has been rolled back from the binary. */
    public boolean hasRejected(Path program) throws IOException {
        return FileDamage.text(rejectedFile()).orElse("").contains(idOf(program));
    }

    public Path rejectedFile() {
        return state.resolve("rejected-binaries");
    }

    /** Identifies a binary as the script does: by its header, which names the hash of the whole release. */
    private static String idOf(Path program) throws IOException {
        try (InputStream in = Files.newInputStream(program)) {
            byte[] start = in.readNBytes(MAX_HEADER_BYTES);
            String last = "\nexit 1\n";
            int end = new String(start, StandardCharsets.ISO_8859_1).indexOf(last);
            return Sha256.hex(end < 0 ? start : Arrays.copyOf(start, end + last.length()))
                    .substring(0, 16);
        }
    }

    /** Returns true if the binary or the configuration differs from that of the service's last start. */
    public boolean isEdited() {
        return script("is-edited").run().succeeded();
    }

    /** @param rejectsBinary false if the reason may pass, so that a scheduled upgrade can install the binary again */
    public void rollBack(String reason, boolean rejectsBinary) {
        run("return", reason, rejectsBinary ? "reject" : "keep");
    }

    void run(String... arguments) {
        script(arguments).runOrThrow();
    }

    private Command script(String... arguments) {
        Stream<String> script = Stream.of("sh", state.resolve("rollback.sh").toString());
        return new Command(Stream.concat(script, Stream.of(arguments)).toList(), "", DEADLINE);
    }
}
