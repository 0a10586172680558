package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** Shifts the wall clock of a server's JVM. Lab hosts share the local host's clock, which must not change. */
public final class ServerClocks {
    /** The path of the library on hosts that boot systemd. */
    static final String INSTALLED = "/usr/local/lib/clock-offset.so";

    private final Lab lab;
    private Duration dateOffset = Duration.ZERO;

    public ServerClocks(Lab lab) {
        this.lab = lab;
    }

    /** Applies to the servers that start afterwards. */
    static ServerClocks install(Lab lab, ServerCluster cluster) {
        cluster.addVariable("LD_PRELOAD", library(lab));
        return new ServerClocks(lab);
    }

    /** Compiles the library that a process must have in {@code LD_PRELOAD}. */
    public static String library(Lab lab) {
        String source = Lab.repository()
                .resolve("tests/e2e/src/test/resources/clock-offset.c")
                .toString();
        String library = Lab.repository()
                .resolve("tests/e2e/target/clock-offset-" + lab.subnet() + ".so")
                .toString();
        new Shell()
                .run(Site.LIMIT, List.of("gcc", "-O2", "-shared", "-fPIC", "-o", library, source, "-ldl"))
                .expectSuccess();
        return library;
    }

    /** Copies the library to a host that boots systemd, and makes the host keep its date when it reboots. */
    void equip(String host) throws IOException {
        Files.copy(Path.of(library(lab)), lab.path(host, INSTALLED));
        Files.writeString(
                lab.path(host, "/etc/tmpfiles.d/clock-offset.conf"),
                "C /run/clock-offset - - - - /var/lib/clock-offset\n");
    }

    /** Sets the date of the equipped hosts from their next boot on, relative to the local host's. */
    void storeDate(List<String> hosts, Duration offset) {
        dateOffset = offset;
        hosts.forEach(host -> write(host, "/var/lib/clock-offset", offset));
    }

    /** Sets the host's clock, relative to the stored date. */
    public void setOffset(String host, Duration offset) {
        write(host, "/run/clock-offset", dateOffset.plus(offset));
    }

    private void write(String host, String file, Duration offset) {
        ByteBuffer seconds =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(offset.toSeconds());
        try {
            // The server has mapped the file, so it must not be truncated.
            Files.write(
                    lab.path(host, file),
                    seconds.array(),
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.SYNC);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
