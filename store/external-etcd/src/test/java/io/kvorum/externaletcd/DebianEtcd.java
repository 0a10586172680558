package io.kvorum.externaletcd;

import io.kvorum.model.host.DebianPackages;
import io.kvorum.model.host.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process of Debian's etcd, on loopback ports that stay the same across restarts. */
final class DebianEtcd implements AutoCloseable {
    static final Path PROGRAM = DebianPackages.program("etcd");
    static final String MISSING = "no etcd on this machine; ./check --full provides it";
    private static final long START_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Path directory;
    private final String name;
    private final List<String> command;
    private final int port;
    private final String scheme;
    private @Nullable Process process;

    private DebianEtcd(Path directory, String name, int port, String scheme, List<String> command) {
        this.directory = directory;
        this.name = name;
        this.port = port;
        this.scheme = scheme;
        this.command = List.copyOf(command);
    }

    /** A cluster of one. */
    static DebianEtcd alone(Path directory, String... more) {
        return oneOf(directory, "one", FreePorts.port(), FreePorts.port(), List.of(more));
    }

    private static DebianEtcd oneOf(Path directory, String name, int port, int peerPort, List<String> more) {
        boolean isEncrypted = more.stream().anyMatch(argument -> argument.startsWith("--cert-file"));
        String scheme = isEncrypted ? "https" : "http";
        String client = scheme + "://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "--name=" + name,
                "--data-dir=" + directory.resolve(name),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--max-txn-ops=3000",
                "--log-level=error"));
        if (more.stream().noneMatch(argument -> argument.startsWith("--initial-cluster="))) {
            command.add("--initial-cluster=" + name + "=" + peer);
        }
        command.addAll(more);
        return new DebianEtcd(directory, name, port, scheme, command);
    }

    /** Several members, not yet started. */
    static List<DebianEtcd> cluster(Path directory, int count) {
        List<Integer> peers = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            peers.add(FreePorts.port());
            names.add("m%d=http://127.0.0.1:%d".formatted(i, peers.get(i)));
        }
        List<DebianEtcd> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(oneOf(
                    directory,
                    "m" + i,
                    FreePorts.port(),
                    peers.get(i),
                    List.of("--initial-cluster=" + String.join(",", names))));
        }
        return members;
    }

    String endpoint() {
        return scheme + "://127.0.0.1:" + port;
    }

    /** Returns when it listens. */
    DebianEtcd start() {
        try {
            Files.createDirectories(directory);
            Process started = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            directory.resolve("log-" + port).toFile()))
                    .start();
            process = started;
            long deadline = System.nanoTime() + START_TIMEOUT_NANOS;
            while (!listens()) {
                if (!started.isAlive() || System.nanoTime() > deadline) {
                    throw new AssertionError(
                            "etcd does not start: " + Files.readString(directory.resolve("log-" + port)));
                }
                LockSupport.parkNanos(20_000_000);
            }
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean listens() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes all its data, like a restore to an older state. */
    void forget() {
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL. */
    void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            try {
                boolean ignored = running.waitFor(10, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() {
        kill();
    }
}
