package io.kvorum.restic;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One run of restic, with limited memory and priority. An interrupt kills the process. Not thread-safe. */
public final class ResticCommand {
    /** Makes restic the first victim of the OOM killer instead of inheriting the server's protection. The data limit is 1 GiB. */
    private static final String LIMITS = "echo 1000 >/proc/self/oom_score_adj; ulimit -d 1048576; exec nice -n \"$@\"";

    /**
     * Runs restic in a root that holds only the programs, the scratch directory and one more directory. So neither a link that a pod
     * swaps in during a backup nor a crafted snapshot reaches other files of the host.
     */
    private static final String CONFINEMENT = """
            programs=$1 directory=$2 options=$3
            shift 3
            mkdir -p root
            mount -n -t tmpfs -o size=64k,nodev restic root
            mkdir root/programs root/scratch root/volume
            mount -n -o bind,ro "$programs" root/programs
            mount -n -o bind,nodev . root/scratch
            mount -n -o "bind,nodev,$options" "$directory" root/volume
            export TMPDIR=/scratch RESTIC_CACHE_DIR=/scratch/cache
            exec chroot root /programs/lib/ld.so --library-path /programs/lib /programs/libexec/restic "$@"
            """;

    private static final Duration DEADLINE = Duration.ofDays(2);
    private static final int MAX_ERROR_LINES = 100;

    private final Restic restic;
    private final List<String> arguments;
    private List<String> launcher;
    private Consumer<JsonNode> messages = _ -> {};
    private Runnable check = () -> {};
    private Consumer<String> lines = line -> parse(line).ifPresent(message -> messages.accept(message));
    private String input = "";
    private int niceness = 10;
    private boolean retriesCrash;
    private @Nullable Restic source;

    ResticCommand(Restic restic, List<String> arguments) {
        this.restic = restic;
        this.arguments = arguments;
        this.launcher = List.of(restic.programs().resolve("bin/restic").toString());
    }

    /** Lets restic see only this directory, as {@code /volume}. */
    public ResticCommand confinedTo(Path directory, boolean isWritable) {
        launcher = List.of(
                "unshare",
                "--mount",
                "--propagation",
                "slave",
                "sh",
                "-ec",
                CONFINEMENT,
                "restic",
                restic.programs().toString(),
                directory.toString(),
                isWritable ? "rw" : "ro");
        return this;
    }

    /** Passes each line of JSON in restic's output to the listener, which must not block. */
    public ResticCommand onMessage(Consumer<JsonNode> listener) {
        messages = listener;
        return this;
    }

    /** Passes each line of the output to the listener instead. */
    public ResticCommand onLine(Consumer<String> listener) {
        lines = listener;
        return this;
    }

    /** Runs a check several times a second. An exception from it kills restic. */
    public ResticCommand checking(Runnable condition) {
        check = condition;
        return this;
    }

    /** Sets the second repository of {@code copy} or {@code init}. */
    public ResticCommand from(Restic repository) {
        source = repository;
        return this;
    }

    public ResticCommand withInput(String text) {
        input = text;
        return this;
    }

    /** Runs restic once more if it crashes. */
    public ResticCommand retryingCrash() {
        retriesCrash = true;
        return this;
    }

    public ResticCommand atNormalPriority() {
        niceness = 0;
        return this;
    }

    /**
     * Runs restic, and once more after removing stale locks if the repository is locked.
     *
     * @throws BackupFailed if the repository's files are unavailable, or the disk is full
     * @throws ResticFailed for any other failure of restic
     */
    public void run() throws IOException, InterruptedException {
        try {
            runOnce();
        } catch (ResticFailed e) {
            if (e.exitCode() == ResticFailed.LOCKED) {
                restic.command("unlock").runOnce();
            } else if (!retriesCrash || e.exitCode() != ResticFailed.CRASHED) {
                throw e;
            }
            runOnce();
        }
    }

    private void runOnce() throws IOException, InterruptedException {
        try (var gateway = new RestGateway(restic.files());
                RestGateway second = source == null ? null : new RestGateway(source.files())) {
            Command.Outcome outcome = command(gateway, second).stream(lines, () -> {
                gateway.requireAvailable();
                Optional.ofNullable(second).ifPresent(RestGateway::requireAvailable);
                DiskReserve.MINIMUM.require(restic.scratch(), 0);
                check.run();
            });
            if (!outcome.succeeded()) {
                gateway.requireAvailable();
                throw new ResticFailed(arguments.getFirst(), outcome.exitCode(), firstErrors(outcome.errors()));
            }
        } catch (CommandFailed e) {
            if (e.isTimeout()) {
                throw new BackupFailed("restic did not finish within two days", e);
            }
            throw new IOException("restic " + e.reason(), e);
        }
    }

    private static String firstErrors(String errors) {
        return BackupFailed.oneLine(errors.lines()
                .limit(MAX_ERROR_LINES)
                .map(line -> parse(line)
                        .map(json -> json.findPath("message").asString(line))
                        .orElse(line))
                .collect(Collectors.joining(" ")));
    }

    private static Optional<JsonNode> parse(String line) {
        try {
            return line.startsWith("{") ? Optional.of(JsonMapper.shared().readTree(line)) : Optional.empty();
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    private Command command(RestGateway gateway, @Nullable RestGateway second) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", LIMITS, "restic", Integer.toString(niceness)));
        command.addAll(launcher);
        command.addAll(arguments);
        command.addAll(List.of("--json", "--pack-size=8", "--option=rest.connections=2", "--stuck-request-timeout=1h"));
        Map<String, String> environment = new HashMap<>();
        environment.put("RESTIC_REPOSITORY", gateway.repository());
        if (source != null && second != null) {
            environment.put("RESTIC_FROM_REPOSITORY", second.repository());
            environment.put("RESTIC_FROM_PASSWORD", source.password());
        }
        environment.put("PATH", Command.SYSTEM_PATH);
        environment.put("RESTIC_PASSWORD", restic.password());
        environment.put("RESTIC_CACHE_DIR", restic.scratch().resolve("cache").toString());
        environment.put("TMPDIR", restic.scratch().toString());
        // If this process is killed, the next progress line ends restic with SIGPIPE.
        environment.put("RESTIC_PROGRESS_FPS", "1");
        environment.put("GOMAXPROCS", "2");
        environment.put("GOMEMLIMIT", "160MiB");
        return new Command(command, input, DEADLINE)
                .inDirectory(restic.scratch())
                .withOnlyEnvironment(environment);
    }
}
