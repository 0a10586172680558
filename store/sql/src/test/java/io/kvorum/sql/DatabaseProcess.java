package io.kvorum.sql;

import io.kvorum.model.host.FreePorts;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafFiles;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A database server process with its own directory and loopback port. It rejects root, so it runs as an unprivileged user if the tests
 * run as root.
 */
final class DatabaseProcess implements AutoCloseable {
    private static final String USER = "nobody";

    private final Path directory;
    private final int port = FreePorts.port();
    private @Nullable Process process;

    DatabaseProcess(String name) {
        try {
            directory = Files.createTempDirectory(name);
            giveToServer(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a file accessible only to the server, as databases require of their keys. */
    private void giveToServer(Path file) throws IOException {
        if (isRoot()) {
            Files.setOwner(
                    file, file.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
        }
    }

    /** Copies a directory into the server's own, because its user may have no access to the original. */
    Path copy(Path source) {
        Path target = directory.resolve(source.getFileName());
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Path copy = target.resolve(source.relativize(file));
                Files.copy(file, copy, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES);
            }
            return target;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Issues a certificate for the server, and writes the CA certificate next to it. */
    LeafFiles certificate(CertificateAuthority authority) {
        try {
            LeafFiles files = new LeafFiles(directory, "server");
            Identity ignored = files.ensure(authority, LeafProfile.peer("server", List.of("127.0.0.1")), Instant.now());
            giveToServer(Files.writeString(directory.resolve("authority"), Pem.encode(authority.chain())));
            giveToServer(files.certificateFile());
            giveToServer(files.keyFile());
            return files;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    Path directory() {
        return directory;
    }

    int port() {
        return port;
    }

    /** Runs a command until it exits. */
    void run(Duration limit, String... command) {
        try {
            Process running = builder(command).start();
            if (!running.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS) || running.exitValue() != 0) {
                running.destroyForcibly();
                throw new AssertionError(List.of(command) + " failed: " + log());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /** Starts the server, which runs until it is killed or closed. */
    void start(String... command) {
        try {
            process = builder(command).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isAlive() {
        Process running = process;
        return running != null && running.isAlive();
    }

    private ProcessBuilder builder(String... command) {
        List<String> all = new ArrayList<>();
        if (isRoot()) {
            all.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=nogroup", "--clear-groups"));
        }
        all.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(all)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()));
        builder.environment().put("HOME", directory.toString());
        return builder;
    }

    String log() {
        try {
            return Files.readString(directory.resolve("log"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Sends SIGKILL. */
    void kill() {
        Process running = process;
        if (running != null) {
            // PostgreSQL does not start while a backend of the killed server still holds the shared memory.
            List<ProcessHandle> backends = running.descendants().toList();
            running.destroyForcibly();
            backends.forEach(ProcessHandle::destroyForcibly);
            try {
                boolean ignored = running.waitFor(20, TimeUnit.SECONDS);
                long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
                // An exited process has no command, even before it is reaped.
                while (backends.stream().anyMatch(each -> each.info().command().isPresent())
                        && System.nanoTime() - deadline < 0) {
                    TimeUnit.MILLISECONDS.sleep(10);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Signals the server first and then its child processes, so that a stopped server cannot start new ones. */
    void signal(String name) {
        Process running = process;
        if (running != null) {
            shell("kill -" + name + " " + running.pid());
            String started = running.descendants().map(each -> " " + each.pid()).collect(Collectors.joining());
            // one of them may have exited
            shell("kill -" + name + started + " || true");
        }
    }

    private void shell(String command) {
        run(Duration.ofSeconds(20), "sh", "-c", command);
    }

    @Override
    public void close() {
        kill();
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) {
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path each, @Nullable IOException e) throws IOException {
                    Files.deleteIfExists(each);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
