package io.kvorum.cli.doctor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the server and agent processes of this host. Stateless. */
final class RunningNodes {
    private static final Path PROC = Path.of("/proc");
    private static final int SETUID = 04000;
    private static final Pattern SERVICE = Pattern.compile("/(k3s[^/\\n]*)\\.service");

    private RunningNodes() {}

    static List<Invocation> find() {
        try (Stream<ProcessHandle> processes = ProcessHandle.allProcesses()) {
            return processes
                    .map(ProcessHandle::pid)
                    .sorted()
                    .flatMap(pid -> read(PROC.resolve(pid.toString())).stream())
                    .toList();
        }
    }

    /** Ignores the processes of containers and of other users, whose flags must not decide what this command reads. */
    private static Optional<Invocation> read(Path process) {
        try {
            Path self = PROC.resolve("self");
            if (!text(process.resolve("cmdline")).endsWith("\0io.kvorum.cli.Main\0")
                    || !Files.getOwner(process).equals(Files.getOwner(self.toRealPath()))
                    || !Files.readSymbolicLink(process.resolve("ns/net"))
                            .equals(Files.readSymbolicLink(self.resolve("ns/net")))
                    || !Files.readSymbolicLink(process.resolve("ns/pid"))
                            .equals(Files.readSymbolicLink(self.resolve("ns/pid")))
                    || (isInPod(process) && !isInPod(self))
                    || isSetuid(process)) {
                return Optional.empty();
            }
            Map<String, String> environment = new TreeMap<>();
            Pattern.compile("([^=\0]+)=([^\0]*)")
                    .matcher(text(process.resolve("environ")))
                    .results()
                    .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
            List<String> words =
                    List.of(environment.getOrDefault("KVORUM_ARGUMENTS", "").split("\u001f"));
            if (!Invocation.startsNode(words)) {
                return Optional.empty();
            }
            Matcher unit = SERVICE.matcher(text(process.resolve("cgroup")));
            String service = unit.find()
                    ? unit.group(1)
                    : environment.getOrDefault("RC_SVCNAME", Invocation.usualService(words));
            return Optional.of(new Invocation(words, environment, service, "the running process", process));
        } catch (IOException e) {
            return Optional.empty(); // the process has exited
        }
    }

    /** A pod with hostPID and hostNetwork shares the host's namespaces, but cannot leave its cgroup. */
    private static boolean isInPod(Path process) throws IOException {
        return text(process.resolve("cgroup")).contains("/kubepods");
    }

    /** A setuid program runs as root with an environment that another user chose. */
    private static boolean isSetuid(Path process) throws IOException {
        return ((int) Files.getAttribute(process.resolve("exe"), "unix:mode") & SETUID) != 0;
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
