package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** K3s's kine as the reference implementation, driven through its etcd API by etcd's client. Not thread-safe. */
final class Kine implements AutoCloseable {
    static final String MISSING =
            "no kine and etcdctl on this machine: go install github.com/k3s-io/kine@latest, name the"
                    + " program in KVORUM_TEST_KINE, and apt-get install etcd-client";
    private static final Path CLIENT = Path.of("/usr/bin/etcdctl");
    private static final Pattern REVISION = Pattern.compile("\"ModRevision\" : (\\d+)");
    private static final ProcessBuilder.Redirect NOTHING = ProcessBuilder.Redirect.from(new File("/dev/null"));
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final DatabaseProcess process = new DatabaseProcess("kine");
    private final Path program;

    private Kine(Path program) {
        this.program = program;
    }

    /** Empty where it is not installed. */
    static Optional<Kine> installed() {
        String own = System.getenv("KVORUM_TEST_KINE");
        return own != null && Files.isExecutable(Path.of(own)) && Files.isExecutable(CLIENT)
                ? Optional.of(new Kine(Path.of(own)))
                : Optional.empty();
    }

    /** A directory that kine may write to. */
    Path directory() {
        return process.directory();
    }

    /** @param endpoint in K3s's format */
    void start(String endpoint) {
        process.start(
                program.toString(),
                "--endpoint=" + endpoint,
                "--listen-address=127.0.0.1:" + process.port(),
                "--metrics-bind-address=0");
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!answers()) {
            if (System.nanoTime() > deadline || !process.isAlive()) {
                throw new AssertionError("kine does not start: " + process.log());
            }
            LockSupport.parkNanos(50_000_000);
        }
    }

    private boolean answers() {
        try (Socket listener = new Socket(InetAddress.getLoopbackAddress(), process.port())) {
            return listener.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    void stop() {
        process.kill();
    }

    /** Creates an object as the API server does. */
    String create(String key, String value) {
        return txn("mod(\"" + key + "\") = \"0\"\n\nput " + key + " " + value + "\n\n\n");
    }

    /** Updates an object as the API server does. */
    String update(String key, long revision, String value) {
        return txn("mod(\"%1$s\") = \"%2$d\"\n\nput %1$s %3$s\n\nget %1$s\n\n".formatted(key, revision, value));
    }

    /** Deletes an object as the API server does. */
    String delete(String key, long revision) {
        return txn("mod(\"%1$s\") = \"%2$d\"\n\ndel %1$s\n\nget %1$s\n\n".formatted(key, revision));
    }

    private String txn(String script) {
        try {
            Path input = Files.writeString(directory().resolve("script"), script);
            return etcdctl(ProcessBuilder.Redirect.from(input.toFile()), "txn");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The revision of the key's last change. */
    long revision(String key) {
        String fields = etcdctl(NOTHING, "get", key, "--write-out=fields");
        Matcher found = REVISION.matcher(fields);
        assertThat(found.find()).as(fields).isTrue();
        return Long.parseLong(found.group(1));
    }

    /** Each key, followed by its value. */
    List<String> all(String prefix) {
        return etcdctl(NOTHING, "get", "--prefix", prefix).lines().toList();
    }

    /** The type, key and value of the first two watch events from a revision. */
    List<String> firstChanges(String prefix, long revision) {
        try {
            Process watch = new ProcessBuilder(
                            "timeout",
                            "" + LIMIT.toSeconds(),
                            CLIENT.toString(),
                            "--endpoints=127.0.0.1:" + process.port(),
                            "watch",
                            "--prefix",
                            prefix,
                            "--rev=" + revision)
                    .redirectErrorStream(true)
                    .start();
            try (BufferedReader output = watch.inputReader(StandardCharsets.UTF_8)) {
                return output.lines().limit(6).toList();
            } finally {
                watch.destroy();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String etcdctl(ProcessBuilder.Redirect input, String... arguments) {
        List<String> command = new ArrayList<>(List.of(CLIENT.toString(), "--endpoints=127.0.0.1:" + process.port()));
        command.addAll(List.of(arguments));
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectInput(input).redirectErrorStream(true);
            builder.environment().put("ETCDCTL_API", "3");
            Process running = builder.start();
            String output = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!running.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || running.exitValue() != 0) {
                running.destroyForcibly();
                throw new AssertionError(command + " failed: " + output + process.log());
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
