package io.kvorum.torture.cluster;

import io.kvorum.member.Main;
import io.kvorum.torture.cluster.MemberSlot.Sitter;
import io.kvorum.torture.history.RunStatistics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** All member slots. Starts and stops the members' processes, and creates and deletes their data. Thread-safe. */
public final class MemberSlots implements AutoCloseable {
    private static final String TOKEN = "torture";

    private final Testbed site;
    private final Path directory;
    private final JavaCommand java;
    private final List<MemberSlot> seats;
    private final Map<Integer, MemberConnection> connections;
    private final RunStatistics tally;
    private final List<String> unplannedStops = new ArrayList<>();
    private int named;
    private List<String> extraFlags = List.of();

    /** The initial members use the first hosts; the others stay free for members added later. */
    public MemberSlots(Testbed site, Path directory, JavaCommand java, int members, RunStatistics tally) {
        this.site = site;
        this.directory = directory;
        this.java = java;
        this.tally = tally;
        this.seats =
                IntStream.rangeClosed(1, site.hosts()).mapToObj(MemberSlot::new).toList();
        List<MemberSlot> first = seats.subList(0, members);
        String cluster = first.stream()
                .map(seat -> "m%d=%s".formatted(seat.host(), peerUrl(seat.host())))
                .collect(Collectors.joining(","));
        first.forEach(seat -> seat.take(new Sitter(nextName(), 0, directoryOf(seat), cluster)));
        certify(cluster, 0);
        this.connections = IntStream.rangeClosed(1, site.hosts())
                .boxed()
                .collect(Collectors.toMap(host -> host, host -> MemberConnection.to(site, host, certificates())));
    }

    private String nextName() {
        return "m" + ++named;
    }

    private Path directoryOf(MemberSlot seat) {
        return site.disk(seat.host()).resolve("data");
    }

    private Path certificates() {
        return directory.resolve("certificates");
    }

    String peerUrl(int host) {
        return "%s://%s:%d".formatted(scheme(), site.address(host), site.peerPort(host));
    }

    private String scheme() {
        return site.isSecure() ? "https" : "http";
    }

    private void certify(String cluster, long id) {
        if (!site.isSecure()) {
            return;
        }
        List<String> arguments = new ArrayList<>(List.of(
                "certs",
                "--dir",
                certificates().toString(),
                "--initial-cluster",
                cluster,
                "--initial-cluster-token",
                TOKEN));
        if (id != 0) {
            arguments.addAll(List.of("--member-id", Long.toHexString(id)));
        }
        if (new CommandLine(new Main()).execute(arguments.toArray(String[]::new)) != 0) {
            throw new IllegalStateException("failed to generate certificates for " + cluster);
        }
    }

    public List<MemberSlot> seats() {
        return seats;
    }

    public List<MemberSlot> taken() {
        return seats.stream().filter(MemberSlot::isTaken).toList();
    }

    MemberSlot seat(int host) {
        return seats.get(host - 1);
    }

    public MemberConnection connection(int host) {
        MemberConnection connection = connections.get(host);
        if (connection == null) {
            throw new IllegalArgumentException("there is no host " + host);
        }
        return connection;
    }

    public List<MemberConnection> connections() {
        return taken().stream().map(seat -> connection(seat.host())).toList();
    }

    public synchronized void startAll() {
        taken().forEach(this::restart);
    }

    /** Members that start later get the flags too. */
    public synchronized void restartAllWith(List<String> flags) {
        extraFlags = List.copyOf(flags);
        taken().forEach(this::kill);
        startAll();
    }

    /** Starts a newly added member with an empty data directory. */
    synchronized void startAdded(MemberSlot seat, long id) {
        String name = nextName();
        String cluster = name + "=" + peerUrl(seat.host());
        certify(cluster, id);
        seat.take(new Sitter(name, id, directoryOf(seat), cluster));
        restart(seat);
    }

    /** Starts the slot's member, if it is not running. */
    public synchronized void restart(MemberSlot seat) {
        Sitter sitter = seat.sitter();
        if (sitter == null || seat.isRunning() || seat.isBroken()) {
            return;
        }
        MemberProcess last = seat.process();
        if (last != null && !last.wasEnded()) {
            stoppedByItself(seat);
        }
        start(seat, sitter);
    }

    /** Only a member that was removed, or whose files were damaged on purpose, may stop. */
    public synchronized void stoppedByItself(MemberSlot seat) {
        String log = logEnd(seat, 4000);
        if (seat.wasHarmed() || log.contains("was removed")) {
            tally.note("a removed or damaged member stopped");
        } else {
            unplannedStops.add("h%d stopped: %s".formatted(seat.host(), log));
        }
    }

    public synchronized List<String> takeUnplannedStops() {
        List<String> taken = List.copyOf(unplannedStops);
        unplannedStops.clear();
        return taken;
    }

    private void start(MemberSlot seat, Sitter sitter) {
        List<String> command = new ArrayList<>(site.commandPrefix(seat.host()));
        command.addAll(java.command(Main.class));
        command.addAll(
                List.of("--name", sitter.name(), "--data-dir", sitter.data().toString()));
        command.addAll(List.of("--initial-cluster", sitter.cluster(), "--initial-cluster-token", TOKEN));
        command.addAll(List.of("--initial-cluster-state", sitter.id() == 0 ? "new" : "existing"));
        command.addAll(List.of("--listen-peer-urls", peerUrl(seat.host()), "--snapshot-count", "1000"));
        command.addAll(List.of(
                "--listen-client-urls",
                "%s://%s:%d".formatted(scheme(), site.address(seat.host()), site.clientPort(seat.host()))));
        if (sitter.id() != 0) {
            command.addAll(List.of("--member-id", Long.toHexString(sitter.id())));
        }
        if (site.isSecure()) {
            command.addAll(certificateFlags(sitter.name()));
        }
        command.addAll(extraFlags);
        seat.started(MemberProcess.start(command, log(seat, sitter)));
        connection(seat.host()).retryNow();
    }

    private List<String> certificateFlags(String name) {
        String authority = certificates().resolve("ca.crt").toString();
        String certificate = certificates().resolve(name + ".crt").toString();
        String key = certificates().resolve(name + ".key").toString();
        return List.of(
                "--cert-file",
                certificate,
                "--key-file",
                key,
                "--trusted-ca-file",
                authority,
                "--peer-cert-file",
                certificate,
                "--peer-key-file",
                key,
                "--peer-trusted-ca-file",
                authority);
    }

    private Path log(MemberSlot seat, Sitter sitter) {
        return directory.resolve("h%d-%s.log".formatted(seat.host(), sitter.name()));
    }

    /** The last characters of the member's log. */
    public String logEnd(MemberSlot seat, int characters) {
        Sitter sitter = seat.sitter();
        if (sitter == null) {
            return "";
        }
        try {
            String text = Files.readString(log(seat, sitter));
            return text.substring(Math.max(0, text.length() - characters));
        } catch (IOException e) {
            return "";
        }
    }

    public synchronized void kill(MemberSlot seat) {
        MemberProcess process = seat.process();
        if (process != null && process.isRunning()) {
            process.kill();
        }
    }

    public synchronized void stop(MemberSlot seat) {
        MemberProcess process = seat.process();
        if (process != null && process.isRunning()) {
            process.stop();
        }
    }

    public synchronized void pause(MemberSlot seat) {
        MemberProcess process = seat.process();
        if (process != null && process.isRunning()) {
            process.pause();
        }
    }

    public synchronized void resume(MemberSlot seat) {
        MemberProcess process = seat.process();
        if (process != null && process.isRunning()) {
            process.resume();
        }
    }

    /** Writes a thread dump into the member's log. */
    public synchronized void writeThreads(MemberSlot seat) {
        MemberProcess process = seat.process();
        if (process != null && process.isRunning()) {
            process.writeThreads();
        }
    }

    /** Marks the data as damaged, so that the member never runs on it again. */
    public synchronized void breakData(MemberSlot seat) {
        seat.breakData();
        kill(seat);
    }

    /** Stops a member permanently. It must already be removed from the cluster. */
    synchronized void clear(MemberSlot seat) {
        Sitter sitter = seat.sitter();
        kill(seat);
        seat.leave();
        if (sitter != null) {
            delete(sitter.data());
        }
    }

    public void retryConnections() {
        connections.values().forEach(MemberConnection::retryNow);
    }

    public static void copy(Path from, Path to) {
        try {
            Files.walkFileTree(from, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path each, BasicFileAttributes attributes) throws IOException {
                    Files.createDirectories(to.resolve(from.relativize(each).toString()));
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path each, BasicFileAttributes attributes) throws IOException {
                    Files.copy(each, to.resolve(from.relativize(each).toString()));
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot copy " + from, e);
        }
    }

    public static void delete(Path directory) {
        if (!Files.exists(directory)) {
            return;
        }
        try {
            Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path each, BasicFileAttributes attributes) throws IOException {
                    Files.deleteIfExists(each);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path each, @Nullable IOException failure) throws IOException {
                    Files.delete(each);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    @Override
    public void close() {
        seats.forEach(this::kill);
        connections.values().forEach(MemberConnection::close);
    }
}
