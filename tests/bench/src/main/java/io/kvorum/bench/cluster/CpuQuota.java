package io.kvorum.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Limits the combined CPU time of a cluster's members with a cgroup (v1 or v2), to simulate a slow host. Thread-safe. */
public sealed interface CpuQuota extends AutoCloseable {
    /** Short, so that throttling is spread evenly instead of causing 100 ms pauses. */
    long PERIOD_MICROS = 10_000;

    Path GROUPS = Path.of("/sys/fs/cgroup");

    /** Wraps the command so that the quota applies to it and its children. */
    List<String> bind(List<String> command);

    @Override
    void close();

    record None() implements CpuQuota {
        @Override
        public List<String> bind(List<String> command) {
            return command;
        }

        @Override
        public void close() {}
    }

    /** @param directory the cgroup's directory; its processes must exit before it is closed */
    record Group(Path directory) implements CpuQuota {
        @Override
        public List<String> bind(List<String> command) {
            List<String> bound = new ArrayList<>(List.of(
                    "/bin/sh",
                    "-c",
                    "echo $$ >\"$0\" && exec \"$@\"",
                    directory.resolve("cgroup.procs").toString()));
            bound.addAll(command);
            return bound;
        }

        @Override
        public void close() {
            try {
                Files.deleteIfExists(directory);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot remove the control group " + directory, e);
            }
        }
    }

    /** @param cores the CPU limit of the group; 0 for none */
    static CpuQuota of(String name, double cores) {
        if (cores == 0) {
            return new None();
        }
        String group = "kvorum-bench-" + ProcessHandle.current().pid() + "-" + name;
        long micros = Math.round(cores * PERIOD_MICROS);
        try {
            if (Files.exists(GROUPS.resolve("cgroup.controllers"))) {
                Files.writeString(GROUPS.resolve("cgroup.subtree_control"), "+cpu");
                Path directory = Files.createDirectory(GROUPS.resolve(group));
                Files.writeString(
                        directory.resolve("cpu.max"), String.format(Locale.ROOT, "%d %d", micros, PERIOD_MICROS));
                return new Group(directory);
            }
            Path directory = Files.createDirectory(GROUPS.resolve("cpu").resolve(group));
            Files.writeString(directory.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
            Files.writeString(directory.resolve("cpu.cfs_quota_us"), Long.toString(micros));
            return new Group(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot limit the CPU time of " + name + ": needs root and cgroups", e);
        }
    }
}
