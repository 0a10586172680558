package io.kvorum.network;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Three network namespaces: {@code node}, its {@code pod} on the bridge, and {@code other}, a host on the node's network. Closing stops
 * the processes started in them.
 */
public final class NodeWithPod implements AutoCloseable {
    public static final String NODE = "192.0.2.10";
    public static final String POD = "10.42.0.5";
    public static final String OTHER = "192.0.2.1";
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    private final String prefix = "kn" + ProcessHandle.current().pid() + "-" + Integer.toHexString(hashCode()) + "-";
    private final List<Process> programs = new ArrayList<>();
    private final List<String> names = new ArrayList<>();

    public NodeWithPod() {
        assumeTrue(isPossible(), "this machine cannot make network namespaces with a firewall");
        try {
            addNamespace("node");
            addNamespace("other");
            link("eth0", "other", OTHER);
            in("node", "ip", "address", "add", NODE + "/24", "dev", "eth0");
            in("node", "ip", "link", "set", "lo", "up");
            in("node", "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward");
            in("node", "ip", "link", "add", "cni0", "type", "bridge");
            in("node", "ip", "address", "add", "10.42.0.1/24", "dev", "cni0");
            in("node", "ip", "link", "set", "cni0", "up");
            in("other", "ip", "route", "add", "10.42.0.0/24", "via", NODE);
            addPod("pod", POD);
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private static boolean isPossible() {
        try {
            return Command.of(DEADLINE, "unshare", "--net", "iptables", "-S")
                    .run()
                    .succeeded();
        } catch (CommandFailed missing) {
            return false;
        }
    }

    private void addNamespace(String name) {
        run(List.of("ip", "netns", "add", prefix + name));
        names.add(name);
    }

    /** A further pod of the node, in a namespace of that name. */
    public void addPod(String name, String address) {
        addNamespace(name);
        String device = "veth-" + name;
        link(device, name, address);
        in("node", "ip", "link", "set", device, "master", "cni0");
        in("node", "bridge", "link", "set", "dev", device, "hairpin", "on");
        in(name, "ip", "link", "set", "lo", "up");
        in(name, "ip", "route", "add", "default", "via", "10.42.0.1");
    }

    private void link(String device, String peer, String peerAddress) {
        in("node", "ip", "link", "add", device, "type", "veth", "peer", "name", "eth0", "netns", prefix + peer);
        in("node", "ip", "link", "set", device, "up");
        in(peer, "ip", "address", "add", peerAddress + "/24", "dev", "eth0");
        in(peer, "ip", "link", "set", "eth0", "up");
    }

    /** The command prefix that enters that namespace. */
    public List<String> place(String where) {
        return List.of("ip", "netns", "exec", prefix + where);
    }

    /** Runs a command in that namespace and returns its output. It must succeed. */
    public String in(String where, String... words) {
        return run(words(where, words));
    }

    public boolean succeeds(String where, String... words) {
        return new Command(words(where, words), "", DEADLINE).run().succeeded();
    }

    /** Gives nftables there a script. */
    public void load(String where, String script) {
        new Command(words(where, "nft", "-f", "-"), script, DEADLINE).runOrThrow();
    }

    /** Starts a process that runs until this is closed. */
    public void start(String where, String... words) {
        try {
            programs.add(new ProcessBuilder(words(where, words))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }

    private List<String> words(String where, String... words) {
        List<String> all = new ArrayList<>(place(where));
        all.addAll(List.of(words));
        return all;
    }

    private static String run(List<String> words) {
        return new Command(words, "", DEADLINE).runOrThrow();
    }

    @Override
    public void close() {
        programs.forEach(Process::destroyForcibly);
        names.forEach(name ->
                Command.of(DEADLINE, "ip", "netns", "delete", prefix + name).run());
    }
}
