package io.kvorum.etcdctl;

import io.kvorum.model.host.DebianPackages;
import io.kvorum.model.host.FreePorts;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.LeafFiles;
import io.kvorum.pki.LeafProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Real etcd servers on loopback, for the duration of a test. */
final class RealEtcd implements AutoCloseable {
    static final Path SERVER = DebianPackages.program("etcd");
    static final Path CLIENT = Path.of("/usr/bin/etcdctl");

    private final Path directory;
    private final boolean tls;
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<Process> servers = new ArrayList<>();

    RealEtcd(Path directory, int members, boolean tls) throws Exception {
        this.directory = Files.createDirectories(directory);
        this.tls = tls;
        for (int i = 0; i < members; i++) {
            clientPorts.add(FreePorts.port());
            peerPorts.add(FreePorts.port());
        }
        if (tls) {
            makeCertificates();
        }
        for (int i = 0; i < members; i++) {
            servers.add(start(i));
        }
        for (int port : clientPorts) {
            awaitPort(port);
        }
        awaitHealth();
    }

    static boolean installed() {
        return Files.isExecutable(SERVER) && Files.isExecutable(CLIENT);
    }

    Path directory() {
        return directory;
    }

    String endpoint(int member) {
        return "127.0.0.1:" + clientPorts.get(member);
    }

    String endpoints() {
        return String.join(
                ",", clientPorts.stream().map(port -> "127.0.0.1:" + port).toList());
    }

    /** Replaces the servers' ports with stable names. */
    String withoutPorts(String text) {
        String changed = text;
        for (int i = 0; i < clientPorts.size(); i++) {
            changed = changed.replace(":" + clientPorts.get(i), ":CLIENT" + i)
                    .replace(":" + peerPorts.get(i), ":PEER" + i);
        }
        return changed;
    }

    private void makeCertificates() {
        var authority = CertificateAuthority.openOrCreate(directory, "ca", "etcd", InstantSource.system());
        List<String> names = List.of("127.0.0.1", "localhost");
        new LeafFiles(directory, "server")
                .ensure(
                        authority,
                        LeafProfile.peer("server", names),
                        InstantSource.system().instant());
        new LeafFiles(directory, "client")
                .ensure(
                        authority,
                        LeafProfile.client("client"),
                        InstantSource.system().instant());
    }

    private Process start(int member) throws IOException {
        String scheme = tls ? "https://" : "http://";
        String client = scheme + endpoint(member);
        String peer = "http://127.0.0.1:" + peerPorts.get(member);
        List<String> cluster = new ArrayList<>();
        for (int i = 0; i < peerPorts.size(); i++) {
            cluster.add("m" + i + "=http://127.0.0.1:" + peerPorts.get(i));
        }
        List<String> command = new ArrayList<>(List.of(
                SERVER.toString(),
                "--name=m" + member,
                "--data-dir=" + directory.resolve("m" + member),
                "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=" + String.join(",", cluster)));
        if (peerPorts.size() > 1) {
            // An election between the two clients' commands would change their output.
            command.add("--election-timeout=5000");
        }
        if (tls) {
            command.add("--cert-file=" + directory.resolve("server.crt"));
            command.add("--key-file=" + directory.resolve("server.key"));
            command.add("--trusted-ca-file=" + directory.resolve("ca.crt"));
            command.add("--client-cert-auth");
        }
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("m" + member + ".log").toFile())
                .start();
    }

    private static void awaitPort(int port) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (System.nanoTime() < end) {
            try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return;
            } catch (IOException e) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }
        throw new AssertionError("etcd does not listen on " + port);
    }

    private void awaitHealth() throws Exception {
        List<String> command = new ArrayList<>(List.of(CLIENT.toString(), "--endpoints=" + endpoints()));
        if (tls) {
            command.add("--cacert=" + directory.resolve("ca.crt"));
            command.add("--cert=" + directory.resolve("client.crt"));
            command.add("--key=" + directory.resolve("client.key"));
        }
        command.addAll(List.of("endpoint", "health"));
        for (int i = 0; i < 10; i++) {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (process.waitFor() == 0) {
                return;
            }
        }
        throw new AssertionError("etcd does not become healthy, see " + directory);
    }

    @Override
    public void close() {
        servers.forEach(Process::destroy);
        for (Process each : servers) {
            each.onExit().completeOnTimeout(each, 10, TimeUnit.SECONDS).join();
            each.destroyForcibly();
        }
    }
}
