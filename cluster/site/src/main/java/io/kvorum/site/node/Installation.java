package io.kvorum.site.node;

import io.kvorum.files.FileDamage;
import io.kvorum.process.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node that the install script has set up as a service, and its rollback script, {@code dist/install/rollback.sh}. Thread-safe.
 *
 * @param home the unpacked release that this process runs
 * @param releasesFile has the location of the releases, and lies beside the service's environment file
 * @param state the script's directory
 */
public record Installation(Path binary, Path home, Path releasesFile, Path state, Path config) {
    private static final Duration DEADLINE = Duration.ofMinutes(3);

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
        String service = releases.replaceFirst(".*/", "").replaceFirst("(\\.service)?\\.releases$", "");
        Path state = Path.of(environment.getOrDefault("K3S_DATA_DIR", defaultDataDirectory), "rollback", service);
        return Optional.of(new Installation(
                Path.of(binary), Path.of(home), Path.of(releases), state.toAbsolutePath(), config.toAbsolutePath()));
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
    Optional<String> returned() {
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
        return Path.of("/run/k3s/rollback").resolve(state.getFileName()).resolve(name);
    }

    boolean isSetUp() {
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

    void run(String... arguments) {
        new Command(
                        Stream.concat(
                                        Stream.of(
                                                "sh",
                                                state.resolve("rollback.sh").toString()),
                                        Stream.of(arguments))
                                .toList(),
                        "",
                        DEADLINE)
                .runOrThrow();
    }
}
