package io.kvorum.server.config;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flags that a server had while an earlier release ignored them. Applying them could take the site down, so they stay without effect
 * until the administrator removes them from {@code server/deferred-flags}. A missing file means that an earlier release ran. Immutable.
 */
public record DeferredFlags(Path file, List<String> names) {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredFlags.class);
    private static final List<Option<Boolean>> SWITCHES = List.of(
            ServerOptions.DISABLE_APISERVER,
            ServerOptions.DISABLE_CONTROLLER_MANAGER,
            ServerOptions.DISABLE_SCHEDULER,
            ServerOptions.FLANNEL_EXTERNAL_IP);

    public DeferredFlags {
        names = List.copyOf(names);
    }

    /** Also reports the switches. Of {@code --node-external-ip}, only the use as the advertised address is deferred. */
    static DeferredFlags read(Settings settings) {
        Path serverDirectory =
                settings.get(NodeOptions.DATA_DIR).toAbsolutePath().resolve("server");
        Path file = serverDirectory.resolve("deferred-flags");
        List<String> names = new ArrayList<>();
        SWITCHES.stream().filter(settings::isOn).forEach(option -> names.add(option.name()));
        if (settings.isSet(NodeOptions.NODE_EXTERNAL_IP)) {
            names.add(NodeOptions.NODE_EXTERNAL_IP.name());
        }
        if (Files.isReadable(file)) {
            names.retainAll(List.of(FileDamage.text(file).orElse("").split("\\s+")));
        } else if (!hasServed(serverDirectory)) {
            names.clear();
        }
        var deferred = new DeferredFlags(file, names);
        SWITCHES.stream()
                .filter(deferred::includes)
                .forEach(option -> settings.reportIgnored(
                        option,
                        "an earlier release ignored it on this server; to apply it once all nodes are upgraded, run `truncate -s 0 %s` and restart"
                                .formatted(file)));
        return deferred;
    }

    /** K3s, which applies the flags, writes no member ID. */
    private static boolean hasServed(Path server) {
        return Files.exists(server.resolve("tls/serving-kube-apiserver.crt"))
                && Stream.of("db/etcd/member-id", "db/server/member-id")
                        .map(server::resolve)
                        .anyMatch(Files::exists);
    }

    boolean includes(Option<?> option) {
        return names.contains(option.name());
    }

    boolean isOn(Settings settings, Option<Boolean> option) {
        return settings.isOn(option) && !includes(option);
    }

    /** Call it before the server issues its serving certificate. A full disk must not keep the server from starting. */
    public void save() {
        try {
            AtomicFile.write(file, names.stream().map(name -> name + "\n").collect(Collectors.joining()), "rw-------");
        } catch (UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .setCause(e)
                    .log("failed to write a marker file; the next start retries");
        }
    }
}
