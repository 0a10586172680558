package io.kvorum.kubelet.linux;

import io.kvorum.files.AtomicFile;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Manages transient slices over D-Bus, with systemd's busctl. systemd overwrites the cgroup values of a slice at each daemon-reload, so
 * the values must be set through systemd. Thread-safe.
 */
public final class SystemdSlices {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final String UNLIMITED = Long.toUnsignedString(-1);
    private static final long MICROS_PER_SECOND = 1_000_000;
    /** systemd stores a quota in whole percent. */
    private static final long QUOTA_STEP_MICROS = 10_000;

    private final Function<Command, Command.Outcome> runner;

    public SystemdSlices() {
        this(Command::run);
    }

    public SystemdSlices(Function<Command, Command.Outcome> runner) {
        this.runner = runner;
    }

    /** True if systemd is this host's init and D-Bus is there. */
    public static boolean isAvailable() {
        return Files.isDirectory(Path.of("/run/systemd/system"))
                && Files.exists(Path.of("/run/dbus/system_bus_socket"));
    }

    /**
     * Keeps systemd from stopping the slices, and with them all containers at once, at shutdown. This needs drop-ins: systemd adds a
     * slice's default dependencies when it loads the slice, before it applies the properties of StartTransientUnit.
     *
     * @param units systemd's directory of runtime units
     */
    public void exemptFromShutdown(Path units) throws IOException {
        boolean written = false;
        for (String directory : List.of("kubepods.slice.d", "kubepods-.slice.d")) {
            Path file = Files.createDirectories(units.resolve(directory)).resolve("kvorum.conf");
            if (!Files.exists(file)) {
                AtomicFile.write(file, "[Unit]\nDefaultDependencies=no\n", "rw-r--r--");
                written = true;
            }
        }
        if (written) {
            // Applies the drop-ins to slices that already exist.
            Command reload = Command.of(DEADLINE, "env", "-u", "NOTIFY_SOCKET", "systemctl", "daemon-reload");
            reload.outputOf(runner.apply(reload));
        }
    }

    /**
     * Starts the slice with this path, or updates it. Its parent must have been started.
     *
     * @throws CommandFailed if systemd rejects it
     */
    public void apply(String path, CgroupValues values) {
        List<String> properties = properties(values);
        int count = properties.size() / 3;
        List<String> start =
                new ArrayList<>(List.of("ssa(sv)a(sa(sv))", unit(path), "replace", Integer.toString(count)));
        start.addAll(properties);
        start.add("0");
        if (!runner.apply(call("StartTransientUnit", start)).succeeded()) {
            List<String> update = new ArrayList<>(List.of("sba(sv)", unit(path), "true", Integer.toString(count)));
            update.addAll(properties);
            Command command = call("SetUnitProperties", update);
            command.outputOf(runner.apply(command));
        }
    }

    /** Stops the slice and what is in it. A slice that does not exist is not an error. */
    public void stop(String path) {
        var _ = runner.apply(call("StopUnit", List.of("ss", unit(path), "replace")));
    }

    /** Name, type and value of each property. */
    private static List<String> properties(CgroupValues values) {
        long perSecond = values.cpuQuotaMicros() * MICROS_PER_SECOND / values.cpuPeriodMicros();
        long quota = Math.ceilDiv(perSecond, QUOTA_STEP_MICROS) * QUOTA_STEP_MICROS;
        List<String> properties = new ArrayList<>();
        properties.addAll(List.of("CPUWeight", "t", Long.toString(values.cpuWeight())));
        properties.addAll(List.of("CPUQuotaPerSecUSec", "t", limit(quota)));
        properties.addAll(List.of("MemoryMax", "t", limit(values.memoryLimitBytes())));
        properties.addAll(List.of("MemorySwapMax", "t", "0"));
        properties.addAll(List.of("TasksMax", "t", limit(values.pidsLimit())));
        properties.addAll(List.of("IOAccounting", "b", "true"));
        return properties;
    }

    private static String limit(long value) {
        return value > 0 ? Long.toString(value) : UNLIMITED;
    }

    private static String unit(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /**
     * Builds a busctl call that runs without NOTIFY_SOCKET. With that variable, busctl would report its exit status to systemd as if
     * busctl were the service.
     */
    private static Command call(String method, List<String> arguments) {
        List<String> words = new ArrayList<>(List.of("env", "-u", "NOTIFY_SOCKET", "busctl", "--quiet", "call"));
        words.addAll(List.of(
                "org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager", method));
        words.addAll(arguments);
        return new Command(words, "", DEADLINE);
    }
}
