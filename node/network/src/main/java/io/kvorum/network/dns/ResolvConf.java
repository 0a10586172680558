package io.kvorum.network.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The name servers in a resolv.conf, excluding cluster DNS itself. Reloaded when the file changes. Thread-safe. */
final class ResolvConf {
    private static final Logger LOG = LoggerFactory.getLogger(ResolvConf.class);
    private static final int DNS_PORT = 53;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    private final Supplier<Path> selection;
    private final Predicate<InetAddress> ourselves;
    private final InstantSource clock;

    private Instant looked = Instant.MIN;

    private @Nullable List<String> serverLines;
    private List<InetSocketAddress> servers = List.of();

    ResolvConf(Supplier<Path> selection, Predicate<InetAddress> ourselves, InstantSource clock) {
        this.selection = selection;
        this.ourselves = ourselves;
        this.clock = clock;
    }

    synchronized List<InetSocketAddress> servers() {
        Instant now = clock.instant();
        if (looked.equals(Instant.MIN) || Duration.between(looked, now).abs().compareTo(CHECK_INTERVAL) >= 0) {
            looked = now;
            look();
        }
        return servers;
    }

    private void look() {
        Path file = selection.get();
        try {
            List<String> lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.strip().startsWith("nameserver"))
                    .toList();
            if (!lines.equals(serverLines)) {
                serverLines = lines;
                servers = parse(lines);
                LOG.atInfo()
                        .addKeyValue("file", file)
                        .addKeyValue("servers", servers)
                        .log("loaded the upstream name servers");
            }
        } catch (IOException unreadable) {
            // Keep the last list, because editors and DHCP clients replace this file.
            LOG.atDebug().addKeyValue("file", file).log("failed to read the upstream name servers");
        }
    }

    private List<InetSocketAddress> parse(List<String> lines) {
        List<InetSocketAddress> found = new ArrayList<>();
        for (String line : lines) {
            String[] words = line.strip().split("\\s+", -1);
            if (words.length > 1 && words[0].equals("nameserver")) {
                try {
                    InetAddress address = InetAddress.ofLiteral(words[1]);
                    if (!ourselves.test(address)) {
                        found.add(new InetSocketAddress(address, DNS_PORT));
                    }
                } catch (IllegalArgumentException notAnAddress) {
                    LOG.atWarn().addKeyValue("line", line).log("ignoring a name server that is not an IP address");
                }
            }
        }
        return List.copyOf(found);
    }
}
