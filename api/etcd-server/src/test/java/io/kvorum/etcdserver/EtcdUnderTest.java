package io.kvorum.etcdserver;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.testing.SingleMemberLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An etcd on a loopback port, Debian's or ours, with etcdctl in front of it. */
public abstract sealed class EtcdUnderTest implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

    private final @Nullable TestKeys keys;

    private EtcdUnderTest(@Nullable TestKeys keys) {
        this.keys = keys;
    }

    abstract String endpoint();

    String etcdctl(List<String> arguments, String input, Duration limit) {
        List<String> command = new ArrayList<>(List.of(Commands.ETCDCTL.toString(), "--endpoints=" + endpoint()));
        if (keys != null) {
            command.add("--cacert=" + keys.ca());
            command.add("--cert=" + keys.client().certificateFile());
            command.add("--key=" + keys.client().keyFile());
        }
        if (arguments.stream().noneMatch(word -> word.startsWith("--command-timeout"))) {
            // the default of 5 s is too short on a busy host
            command.add("--command-timeout=15s");
            command.add("--dial-timeout=15s"); // covers the password check; 2 s by default
        }
        command.addAll(arguments);
        return Commands.run(command, Map.of("ETCDCTL_API", "3"), input, limit);
    }

    private void awaitStart() {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        String output = "";
        while (System.nanoTime() < deadline) {
            output = etcdctl(List.of("get", "probe", "--command-timeout=1s"), "", Duration.ofSeconds(5));
            if (output.equals("exit 0\n")) {
                return;
            }
        }
        throw new AssertionError("no answer within " + START_TIMEOUT + ": " + output);
    }

    String scheme() {
        return keys == null ? "http" : "https";
    }

    @Override
    public abstract void close();

    /** Debian's etcd in a process of its own. */
    static final class Debian extends EtcdUnderTest {
        private final int port = FreePorts.port();
        private final Process process;

        /** Starts one member of a cluster; it responds once there is a quorum. */
        static Debian oneOf(Path directory, String name, int peerPort, String cluster, Duration electionTimeout) {
            String peer = "http://127.0.0.1:" + peerPort;
            return new Debian(
                    directory,
                    null,
                    "--name=" + name,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=" + cluster,
                    "--election-timeout=" + electionTimeout.toMillis());
        }

        Debian(Path directory, @Nullable TestKeys keys, String... more) {
            super(keys);
            List<String> command = new ArrayList<>(List.of(
                    Commands.ETCD.toString(),
                    "--name=one",
                    "--data-dir=" + directory,
                    "--listen-client-urls=" + endpoint(),
                    "--advertise-client-urls=" + endpoint()));
            int peerPort = FreePorts.port();
            command.add("--listen-peer-urls=http://127.0.0.1:" + peerPort);
            command.add("--initial-advertise-peer-urls=http://127.0.0.1:" + peerPort);
            command.add("--initial-cluster=one=http://127.0.0.1:" + peerPort);
            command.add("--log-level=error");
            if (keys != null) {
                command.add("--cert-file=" + keys.server().certificateFile());
                command.add("--key-file=" + keys.server().keyFile());
                command.add("--trusted-ca-file=" + keys.ca());
                command.add("--client-cert-auth");
            }
            command.addAll(List.of(more));
            try {
                Files.createDirectories(directory);
                process = new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            super.awaitStart();
        }

        @Override
        String endpoint() {
            return scheme() + "://127.0.0.1:" + port;
        }

        @Override
        public void close() {
            process.destroyForcibly();
            try {
                boolean ignored = process.waitFor(10, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Ours, in this process. */
    public static final class Ours extends EtcdUnderTest {
        private final EmbeddedStore store;
        private final EtcdServer server;

        Ours(Path directory, @Nullable TestKeys keys) {
            this(EngineConfig.in(directory), keys, Duration.ofMinutes(10));
        }

        public Ours(EngineConfig config, @Nullable TestKeys keys, Duration progressEvery) {
            this(config, new SingleMemberLog(), keys, progressEvery);
            super.awaitStart();
        }

        /** Starts one member of a cluster; it may not respond yet. */
        Ours(EngineConfig config, ReplicatedLog log, @Nullable TestKeys keys, Duration progressEvery) {
            this(
                    config,
                    log,
                    keys,
                    progressEvery,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    new EtcdServerConfig.Names(
                            "one", List.of("http://127.0.0.1:2380"), List.of("http://127.0.0.1:2379")));
        }

        /** Starts one member of a cluster, which publishes its client URLs. */
        static Ours oneOf(EngineConfig config, ReplicatedLog log, String name, int peerPort) {
            int port = FreePorts.port();
            return new Ours(
                    config,
                    log,
                    null,
                    Duration.ofMinutes(10),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                    new EtcdServerConfig.Names(
                            name, List.of("http://127.0.0.1:" + peerPort), List.of("http://127.0.0.1:" + port)));
        }

        private Ours(
                EngineConfig config,
                ReplicatedLog log,
                @Nullable TestKeys keys,
                Duration progressEvery,
                InetSocketAddress listen,
                EtcdServerConfig.Names names) {
            super(keys);
            store = EmbeddedStore.open(config, log, InstantSource.system());
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            EtcdServerConfig defaults = EtcdServerConfig.of(
                    List.of(listen), Optional.ofNullable(keys).map(TestKeys::tls), List.of(any), 7, names);
            var settings = new EtcdServerConfig(
                    defaults.listen(),
                    defaults.tls(),
                    defaults.healthListen(),
                    defaults.clusterId(),
                    names,
                    "3.4.23",
                    defaults.maxRequestBytes(),
                    progressEvery,
                    Duration.ofMillis(200));
            server = new EtcdServer(settings, store, new Random(1));
            server.start();
        }

        public EmbeddedStore store() {
            return store;
        }

        public EtcdServer server() {
            return server;
        }

        @Override
        public String endpoint() {
            return scheme() + "://127.0.0.1:" + server.addresses().getFirst().getPort();
        }

        @Override
        public void close() {
            server.close();
            store.close();
        }
    }
}
