package io.kvorum.server.node;

import io.kvorum.model.compression.Decompression;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Checks whether a kernel module is loaded, built in or loadable. Not thread-safe. */
final class KernelModules {
    private final Path host;
    private final String release;
    private final String index;

    /** @param host the root of the host's file system */
    KernelModules(Path host) {
        this.host = host;
        this.release = read(host.resolve("proc/sys/kernel/osrelease")).strip();
        Path modules = host.resolve("lib/modules").resolve(release);
        this.index = read(modules.resolve("modules.builtin")) + read(modules.resolve("modules.dep"));
    }

    String release() {
        return release;
    }

    /**
     * Returns whether the module is available; empty if the host has neither a list of modules nor the kernel's configuration, as in a
     * container.
     *
     * @param option the module's name in the kernel's configuration
     */
    Optional<Boolean> has(String module, String option) {
        if (Files.exists(host.resolve("sys/module").resolve(module))) {
            return Optional.of(true);
        }
        if (!index.isEmpty()) {
            return Optional.of(index.contains("/" + module + ".ko"));
        }
        // Without the list of modules, no module can be loaded.
        try (InputStream file = Files.newInputStream(host.resolve("proc/config.gz"));
                InputStream configuration = Decompression.gzip(file, 16 << 20)) {
            return Optional.of(new String(configuration.readAllBytes(), StandardCharsets.UTF_8)
                    .contains("\nCONFIG_" + option + "=y"));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Returns the file's content, or the empty string if the file cannot be read. */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            // Files in /proc/sys return their content to the first read only.
            return new String(new BufferedInputStream(in).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException missing) {
            return "";
        }
    }
}
