package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ServerCluster;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/** Shifts the wall clock of a server's JVM. Lab hosts share the local host's clock, which must not change. */
public record ServerClocks(Lab lab) {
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

    public void setOffset(String host, Duration offset) {
        ByteBuffer seconds =
                ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(offset.toSeconds());
        try {
            // The server has mapped the file, so it must not be truncated.
            Files.write(
                    lab.path(host, "/run/clock-offset"),
                    seconds.array(),
                    StandardOpenOption.WRITE,
                    StandardOpenOption.CREATE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
