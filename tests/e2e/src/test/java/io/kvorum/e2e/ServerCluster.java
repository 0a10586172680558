package io.kvorum.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A cluster of servers on lab hosts, and kubectl for each. Only kubectl is thread-safe. */
final class ServerCluster {
    private static final String NO_TRAEFIK = "--disable=traefik";
    /** Three servers may start at once on a busy host with two cores. */
    static final Duration START_LIMIT = Duration.ofMinutes(5);

    private static final String SERVICE = "kvorum";

    private final Lab lab;
    /** Flags of all servers. */
    private final List<String> sharedFlags;

    private final Map<String, Path> kubeconfigs = new TreeMap<>();
    /** The flags each server was started with, to start it with again. */
    private final Map<String, List<String>> flags = new TreeMap<>();

    private final Shell shell = new Shell();

    ServerCluster(Lab lab) {
        this(lab, List.of());
    }

    /** @param sharedFlags that all servers have */
    ServerCluster(Lab lab, List<String> sharedFlags) {
        this.lab = lab;
        this.sharedFlags = new ArrayList<>(sharedFlags);
        this.sharedFlags.add(NO_TRAEFIK);
    }

    /** Before the servers start. By default they run without Traefik, whose image takes each node seconds to unpack. */
    ServerCluster withTraefik() {
        sharedFlags.remove(NO_TRAEFIK);
        return this;
    }

    void begin(String host) {
        start(host, List.of("--cluster-init"));
    }

    /** Forms one cluster of them all, the first of them first. */
    void form(List<String> hosts) {
        begin(hosts.getFirst());
        awaitReady(hosts.getFirst());
        List<String> others = hosts.subList(1, hosts.size());
        others.forEach(host -> join(host, hosts.getFirst()));
        others.forEach(this::awaitReady);
    }

    /** Starts a server that joins by the address of another. */
    void join(String host, String by) {
        prepareToJoin(host, by);
        startAgain(host);
    }

    /** Prepares a host to join through another server's address. */
    void prepareToJoin(String host, String by) {
        prepare(host, List.of("--server", "https://" + lab.address(by) + ":6443", "--token", token(by)));
    }

    void kill(String host, String signal) {
        lab.kill(host, SERVICE, signal);
    }

    /** Powers the host off and on, and starts its server with the same flags. */
    void powerCycle(String host) {
        lab.powerOff(host);
        powerOn(host);
    }

    void powerOn(String host) {
        lab.powerOn(host);
        startAgain(host);
    }

    /** The number of voting members, as this server reports it. */
    long voters(String host) {
        try {
            return etcdctl(host, "member", "list")
                    .lines()
                    .filter(line -> line.contains(", started, ") && line.endsWith(", false"))
                    .count();
        } catch (AssertionError e) {
            return -1;
        }
    }

    Path kubeconfig(String host) {
        return java.util.Objects.requireNonNull(kubeconfigs.get(host), host);
    }

    String token(String host) {
        try {
            return Files.readString(lab.path(host, "/var/lib/rancher/k3s/server/token"))
                    .strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void start(String host, List<String> serverFlags) {
        prepare(host, serverFlags);
        startAgain(host);
    }

    private void prepare(String host, List<String> serverFlags) {
        flags.put(host, serverFlags);
        Distribution.provideImages(lab, host);
    }

    /** Deletes all server data of the host. */
    void wipe(String host) {
        lab.exec(host, START_LIMIT, "sh", "-c", "rm -rf /var/lib/rancher/* /etc/rancher/*")
                .expectSuccess();
    }

    /** Replaces an argument of the server from its next start on. */
    void replaceFlag(String host, String before, String after) {
        List<String> changed = new ArrayList<>(flags.get(host));
        changed.replaceAll(word -> word.equals(before) ? after : word);
        flags.put(host, changed);
    }

    /** Starts the server with the flags it had, without waiting for it. */
    void startAgain(String host) {
        List<String> command = Distribution.command("kvorum", "server", "--write-kubeconfig-mode", "644");
        command.addAll(sharedFlags);
        command.addAll(flags.get(host));
        lab.spawn(host, SERVICE, command);
    }

    /** Waits until the host's own server reports its node as Ready. */
    void awaitReady(String host) {
        Path onHost = lab.path(host, "/etc/rancher/k3s/k3s.yaml");
        Await.until("the admin's kubeconfig on " + host, START_LIMIT, () -> Files.exists(onHost), () -> log(host));
        copyKubeconfig(host, onHost);
        Await.until("a Ready node " + host, START_LIMIT, () -> isReady(host), () -> log(host));
    }

    private void copyKubeconfig(String host, Path onHost) {
        try {
            Path copy = kubeconfigs.computeIfAbsent(host, each -> lab.disk(each).resolve("kubeconfig"));
            Files.writeString(
                    copy,
                    Files.readString(onHost)
                            .replace("https://127.0.0.1:6443", "https://" + lab.address(host) + ":6443"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes kubectl use this address for the server. */
    void pointAt(String host, String address) {
        try {
            Path copy = kubeconfig(host);
            Files.writeString(
                    copy, Files.readString(copy).replaceFirst("https://[^:]+:6443", "https://" + address + ":6443"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isReady(String host) {
        return tryKubectl(
                        host,
                        "get",
                        "node",
                        nodeName(host),
                        "-o",
                        "jsonpath={.status.conditions[?(@.type==\"Ready\")].status}")
                .out()
                .equals("True");
    }

    private String nodeName(String host) {
        List<String> words = flags.getOrDefault(host, List.of());
        int flag = words.indexOf("--node-name");
        return flag < 0 ? host : words.get(flag + 1);
    }

    /** The output of a kubectl against this server that must succeed. */
    String kubectl(String host, String... arguments) {
        return tryKubectl(host, arguments).expectSuccess();
    }

    void apply(String host, String manifest) {
        shell.run(Duration.ofMinutes(1), manifest, kubectlCommand(host, "apply", "-f", "-"))
                .expectSuccess();
    }

    Shell.Outcome tryKubectl(String host, String... arguments) {
        List<String> command = kubectlCommand(host, "--request-timeout=5s");
        command.addAll(List.of(arguments));
        return shell.run(Duration.ofMinutes(1), command);
    }

    /** A kubectl against this server, for a process that runs longer than a call. */
    List<String> kubectlCommand(String host, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Distribution.program("kubectl").toString(),
                "--kubeconfig",
                kubeconfig(host).toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    String etcdctl(String host, String... arguments) {
        return Await.leader(
                        Duration.ofMinutes(1), () -> command(host, "etcdctl", arguments), () -> lab.log(host, SERVICE))
                .expectSuccess();
    }

    /** Runs a binary of the distribution on the host. */
    Shell.Outcome command(String host, String program, String... arguments) {
        return lab.exec(host, Duration.ofSeconds(60), Distribution.command(program, arguments));
    }

    /** Starts a binary of the distribution on the host and kills it when it prints the given words. */
    void killDuring(String host, String words, String program, String... arguments) {
        lab.spawn(host, "killed", Distribution.command(program, arguments));
        Await.until(
                "the words \"%s\"".formatted(words),
                START_LIMIT,
                () -> lab.log(host, "killed").contains(words));
        lab.kill(host, "killed", "KILL");
        Await.until("its end", START_LIMIT, () -> !lab.isRunning(host, "killed"));
    }

    /** Stops the server with SIGTERM, as systemctl does. */
    void stop(String host) {
        lab.kill(host, SERVICE, "TERM");
        Await.until("the end of the server on " + host, START_LIMIT, () -> !isRunning(host), () -> log(host));
    }

    /** The output of one of this server's own commands that must succeed. */
    String kvorum(String host, String... arguments) {
        return command(host, "kvorum", arguments).expectSuccess();
    }

    /** The etcd leader among these servers; waits for an election to finish. */
    String leader(List<String> hosts) {
        List<String> found = new ArrayList<>();
        Await.until("a leader among " + hosts, Duration.ofSeconds(30), () -> {
            hosts.stream().filter(this::isLeader).findFirst().ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    private boolean isLeader(String host) {
        String status = etcdctl(host, "endpoint", "status", "-w", "fields");
        return field(status, "MemberID").equals(field(status, "Leader"));
    }

    private static String field(String fields, String name) {
        return fields.lines()
                .filter(line -> line.startsWith("\"" + name + "\""))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + name + " in " + fields));
    }

    boolean isRunning(String host) {
        return lab.isRunning(host, SERVICE);
    }

    String log(String host) {
        String log = lab.log(host, SERVICE);
        return log.substring(Math.max(0, log.length() - 6000));
    }
}
