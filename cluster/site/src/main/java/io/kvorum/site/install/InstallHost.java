package io.kvorum.site.install;

import io.kvorum.files.AtomicFile;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.Command;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The host on which the installer runs. Used by one thread.
 *
 * @param root the root directory
 * @param home the unpacked release that this process runs
 * @param variables the environment of the calling script, which has secrets
 */
public record InstallHost(Path root, Path home, Map<String, String> variables, PrintWriter out, PrintWriter err) {
    /** A server's start can take long, for example while it waits for a cluster without a quorum. */
    private static final Duration COMMAND_LIMIT = Duration.ofHours(24);

    /** Returns the default for a variable that is not set or empty. */
    String variable(String name, String otherwise) {
        return variables.getOrDefault(name, "").isEmpty() ? otherwise : Objects.requireNonNull(variables.get(name));
    }

    boolean has(String name) {
        return !variable(name, "").isEmpty();
    }

    /** Reads a switch whose variable has the prefix {@code INSTALL_K3S_}. */
    boolean isOn(String name) {
        return variable("INSTALL_K3S_" + name, "").equals("true");
    }

    boolean startsService() {
        return !isOn("SKIP_START") && !isOn("SKIP_ENABLE");
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    Path path(NodeFile file) {
        return path(file.path().toString());
    }

    Path binary() {
        return Path.of(variable("INSTALL_K3S_BIN_DIR", "/usr/local/bin"), "k3s");
    }

    Command command(String... words) {
        String path = "PATH=" + variable("PATH", "/bin") + ":" + Command.SYSTEM_PATH;
        return new Command(
                Stream.concat(Stream.of("env", path), Stream.of(words)).toList(), "", COMMAND_LIMIT);
    }

    /** Unlike {@link AtomicFile}, creates directories that every user can read. */
    static void write(Path file, String text, String mode) throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        AtomicFile.write(file, text, mode);
    }

    void info(String message) {
        out.println("[INFO]  " + message);
    }

    void warn(String message) {
        err.println("[WARN]  " + message);
    }

    @Override
    public String toString() {
        return "InstallHost[" + root + "]";
    }
}
