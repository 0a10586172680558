package io.kvorum.kubelet.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel parameters that a kubelet expects. Among other things, they make a host reboot after a panic. Stateless.
 *
 * @param directory {@code /proc/sys}
 */
public record KernelDefaults(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(KernelDefaults.class);
    private static final SortedMap<String, String> VALUES = Collections.unmodifiableSortedMap(new TreeMap<>(Map.of(
            "vm.overcommit_memory", "1",
            "vm.panic_on_oom", "0",
            "kernel.panic", "10",
            "kernel.panic_on_oops", "1",
            "kernel.keys.root_maxkeys", "1000000",
            "kernel.keys.root_maxbytes", "25000000")));

    /** The kernel gives the initial PID namespace this fixed number. */
    private static final Path INITIAL_PID_NAMESPACE = Path.of("pid:[4026531836]");

    /** Describes the parameters that have another value. */
    public List<String> differences() {
        return differing()
                .map(name -> "%s=%s (is %s)".formatted(name, VALUES.get(name), read(name)))
                .toList();
    }

    /** Sets the parameters that differ. In a container, they belong to the container's host, unless a file is mounted over them. */
    public void apply() {
        differing().forEach(name -> {
            try {
                if (ownsKernel() || !Files.getFileStore(file(name)).type().equals("proc")) {
                    Files.writeString(file(name), VALUES.get(name));
                }
            } catch (IOException failure) {
                LOG.atWarn()
                        .addKeyValue("remedy", "sysctl -w %s=%s".formatted(name, VALUES.get(name)))
                        .addKeyValue("reason", failure.getMessage())
                        .log("failed to set a kernel parameter");
            }
        });
    }

    /** Only the initial network namespace has the named parameter. */
    private boolean ownsKernel() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).equals(INITIAL_PID_NAMESPACE)
                && Files.exists(file("net.core.netdev_max_backlog"));
    }

    private Stream<String> differing() {
        return VALUES.keySet().stream().filter(name -> !read(name).equals(VALUES.get(name)));
    }

    /** Reads through a buffer, because the kernel returns a value only to the first read. */
    private String read(String name) {
        try (var reader = Files.newBufferedReader(file(name))) {
            return Objects.toString(reader.readLine(), "empty").strip();
        } catch (IOException _) {
            return "unreadable";
        }
    }

    private Path file(String name) {
        return directory.resolve(name.replace('.', '/'));
    }
}
