package io.kvorum.testkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;

/**
 * The files from which the child process starts: a copy of the resource {@code runtime.jar}, and an AOT cache of its classes. Each start
 * compares both with their checksums, and replaces what is missing or damaged. Thread-safe.
 */
public final class RuntimeCache {
    /** The JVM rejects an AOT cache if the jar's modification time has changed. */
    private static final FileTime JAR_TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(20);

    private final JavaCommand java;
    private final Path jar;
    private final boolean isTemporary;
    private final AtomicBoolean hasStarted = new AtomicBoolean();

    private RuntimeCache(Path executable, Path jar, boolean isTemporary) {
        this.java = new JavaCommand(executable, jar);
        this.jar = jar;
        this.isTemporary = isTemporary;
    }

    /** Builds the cache now, so that even the first test run starts quickly. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        RuntimeCache cache =
                open(CacheDirectory.candidates(), JdkFinder.ofThisHost().find());
        if (cache.isTemporary) {
            System.err.println("the startup cache is off, or has no writable directory");
        } else if (cache.verifyAot()
                || (cache.build().waitFor(BUILD_TIMEOUT.toSeconds(), TimeUnit.SECONDS) && cache.verifyAot())) {
            System.err.println("the startup cache is in " + cache.jar.getParent());
        } else {
            System.err.println("the startup cache is not ready; another process is building it, or the reason is in "
                    + cache.jar.resolveSibling("failed.log"));
        }
    }

    /** Uses the first usable directory, or else a temporary file and no AOT cache. */
    static RuntimeCache open(List<Path> roots, Path executable) {
        for (Path root : roots) {
            try {
                return new RuntimeCache(executable, cachedJar(root, executable), false);
            } catch (IOException e) {
                System.err.printf(
                        "kvorum-testkit: not using %s as the startup cache (%s); set KVORUM_CACHE to another directory or to off%n",
                        root, e);
            }
        }
        try {
            return new RuntimeCache(executable, extract(Path.of(System.getProperty("java.io.tmpdir"))), true);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "failed to copy Kvorum's classes to " + System.getProperty("java.io.tmpdir"), e);
        }
    }

    private static Path cachedJar(Path root, Path executable) throws IOException {
        String checksum;
        try (InputStream in = resource("runtime.crc")) {
            checksum = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        }
        Path entry = CacheDirectory.entry(root, "runtime-" + checksum + "-" + JavaCommand.fingerprint(executable));
        Path jar = entry.resolve("runtime.jar");
        if (!hasChecksum(jar, checksum)) {
            Files.move(Files.setLastModifiedTime(extract(entry), JAR_TIME), jar, StandardCopyOption.ATOMIC_MOVE);
        }
        // A CI system may have restored the directory without times.
        return Files.getLastModifiedTime(jar).equals(JAR_TIME) ? jar : Files.setLastModifiedTime(jar, JAR_TIME);
    }

    private static Path extract(Path directory) throws IOException {
        Path copy = Files.createTempFile(directory, "kvorum-runtime-", ".jar");
        copy.toFile().deleteOnExit();
        try (InputStream in = resource("runtime.jar");
                OutputStream out = Files.newOutputStream(copy)) {
            in.transferTo(out);
        }
        return copy;
    }

    private static InputStream resource(String name) {
        InputStream in = RuntimeCache.class.getResourceAsStream("/io/kvorum/testkit/" + name);
        if (in == null) {
            throw new IllegalStateException("the kvorum-testkit jar does not contain " + name + "; install it again");
        }
        return in;
    }

    private static boolean hasChecksum(Path file, String expected) {
        var crc = new CRC32C();
        ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 18);
        try (FileChannel in = FileChannel.open(file)) {
            while (in.read(buffer.clear()) >= 0) {
                crc.update(buffer.flip());
            }
            return Long.toHexString(crc.getValue()).equals(expected);
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes the checksum of a damaged AOT cache, so that it is built again. */
    boolean verifyAot() {
        if (isTemporary || Files.notExists(aotChecksum())) {
            return false;
        }
        boolean isIntact;
        try (InputStream in = Files.newInputStream(aotChecksum())) {
            isIntact = hasChecksum(
                    jar.resolveSibling("runtime.aot"), new String(in.readNBytes(16), StandardCharsets.US_ASCII));
        } catch (IOException e) {
            isIntact = false;
        }
        if (!isIntact) {
            aotChecksum().toFile().delete();
        }
        return isIntact;
    }

    private Path aotChecksum() {
        return jar.resolveSibling("runtime.aot.crc");
    }

    Process startCluster() throws IOException {
        return java.cluster(verifyAot() ? List.of("-XX:AOTCache=" + jar.resolveSibling("runtime.aot")) : List.of())
                .start();
    }

    /** Builds a missing AOT cache in the background, now that this no longer delays the first test. Only the first call has an effect. */
    void clusterStarted() {
        if (!hasStarted.getAndSet(true) && !isTemporary && Files.notExists(aotChecksum())) {
            try {
                build();
            } catch (IOException e) {
                System.err.println("kvorum-testkit: failed to build the startup cache: " + e);
            }
        }
    }

    Process build() throws IOException {
        return java.cacheBuilder().start();
    }
}
