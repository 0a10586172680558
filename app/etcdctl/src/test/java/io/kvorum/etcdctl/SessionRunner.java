package io.kvorum.etcdctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a session with one of the two etcdctl programs against dedicated servers, and records the output. */
final class SessionRunner {
    private static final Pattern LEASE = Pattern.compile("lease ([0-9a-f]{16}) granted");
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    /** A streaming command is stopped when its output has not grown for this time. */
    private static final Duration QUIET_PERIOD = Duration.ofMillis(1500);
    /** The streaming steps that print nothing. */
    private static final List<String> SILENT = List.of("elect -l nobody");

    private final RealEtcd etcd;
    private final boolean real;
    private final List<String> always;
    private String lease = "0";
    private final List<String> ids = new ArrayList<>();

    SessionRunner(RealEtcd etcd, boolean real, List<String> always) {
        this.etcd = etcd;
        this.real = real;
        this.always = always;
    }

    /** A step is words separated by spaces; '' is the empty word; the text after "<<<" is standard input. */
    String play(String step) throws Exception {
        String[] parts = step.split(" <<< ", 2);
        List<String> arguments = new ArrayList<>(always);
        for (String word : parts[0].split(" ")) {
            arguments.add(place(word));
        }
        String input = parts.length == 2 ? place(parts[1]) : "";
        String output = real ? playReal(step, arguments, input) : playOurs(step, arguments, input);
        Matcher granted = LEASE.matcher(output);
        if (granted.find()) {
            lease = granted.group(1);
        }
        Matcher listed =
                Pattern.compile("(?m)^([0-9a-f]{8,16}), (?:un)?started").matcher(output);
        if (listed.find()) {
            ids.clear();
            do {
                ids.add(listed.group(1));
            } while (listed.find());
        }
        return normal(output);
    }

    private String place(String word) {
        String placed = word.equals("''") ? "" : word;
        placed = placed.replace("$LEASE", lease)
                .replace("$FOLDER", etcd.directory().toString());
        placed = placed.replace("$FIRST", etcd.endpoint(0)).replace("$ALL", etcd.endpoints());
        for (int i = 0; i < ids.size(); i++) {
            placed = placed.replace("$ID" + i, ids.get(i));
        }
        return placed;
    }

    private String normal(String output) {
        String text = etcd.withoutPorts(output)
                .replace(etcd.directory().toString(), "FOLDER")
                .replaceAll("(?m)^\\{\"level\".*\\n", "")
                .replaceAll(" ?\\b(?=[0-9a-f]*[a-f])[0-9a-f]{14,16}\\b", "HEX")
                .replaceAll("\\b[0-9]{16,20}\\b", "NUMBER")
                // the two clients run seconds apart
                .replaceAll("remaining\\([0-9]+s\\)", "remaining(T)")
                .replaceAll("\"(ttl|TTL)\"( ?: ?)[0-9]+", "\"$1\"$2T")
                .replaceAll("\\b[0-9]+(\\.[0-9]+)?(s|ms|µs)(?=[\\s\",|])", "TOOK")
                .replaceAll("(raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse)\":[0-9]+", "$1\":N")
                .replaceAll("\"(RaftTerm|RaftIndex|RaftAppliedIndex|DBSize)\" : [0-9]+", "\"$1\" : N")
                .replaceAll("(?s)(Error: [^\\n]*)\\nNAME:.*(-> )", "$1\n$2")
                .replaceAll("(?m), [0-9]+ [kMG]?B, (true|false), (true|false), [0-9]+, [0-9]+, [0-9]+, $", ", SIZES")
                .replaceAll("-{2,}", "--");
        // the width of a column depends on its content
        return Pattern.compile("(?m)^\\|.*$")
                .matcher(text)
                .replaceAll(row -> row.group().replace(" ", ""));
    }

    private String playReal(String step, List<String> arguments, String input) throws Exception {
        List<String> command = new ArrayList<>(List.of(RealEtcd.CLIENT.toString()));
        command.addAll(arguments);
        Path output = Files.createTempFile(etcd.directory(), "output", ".txt");
        Path given = Files.writeString(Files.createTempFile(etcd.directory(), "given", ".txt"), input);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(given.toFile())
                .redirectOutput(output.toFile());
        builder.environment().put("ETCDCTL_API", "3");
        Process process = builder.start();
        boolean ended = awaitEnd(step, process::waitFor, output.toFile()::length);
        process.destroy();
        process.waitFor();
        return new String(Files.readAllBytes(output), UTF_8) + "-> " + (ended ? process.exitValue() : "still running");
    }

    private static String playOurs(String step, List<String> arguments, String input) throws Exception {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, UTF_8);
        AtomicInteger exitCode = new AtomicInteger(-1);
        Thread worker = Thread.ofPlatform()
                .start(() -> exitCode.set(Etcdctl.run(
                        arguments.toArray(String[]::new),
                        Map.of(),
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        out,
                        out)));
        boolean ended = awaitEnd(step, worker::join, output::size);
        worker.interrupt();
        worker.join(10_000);
        return output.toString(UTF_8) + "-> " + (ended ? exitCode.get() : "still running");
    }

    private interface Exit {
        boolean await(Duration timeout) throws InterruptedException;
    }

    /**
     * Waits until the command exits, or until a streaming command has printed its output. The quiet period begins with the first output,
     * because a command can take longer than that to start on a busy host.
     *
     * @return false if the command is still running
     */
    private static boolean awaitEnd(String step, Exit exit, LongSupplier outputBytes) throws InterruptedException {
        boolean isStreaming =
                Arrays.asList("watch", "elect").contains(step.split(" ")[0]) || step.startsWith("lock endless");
        if (!isStreaming) {
            return exit.await(TIMEOUT);
        }
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (outputBytes.getAsLong() == 0 && !SILENT.contains(step)) {
            if (exit.await(POLL_INTERVAL)) {
                return true;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("no output from: " + step);
            }
        }
        long seen;
        do {
            seen = outputBytes.getAsLong();
            if (exit.await(QUIET_PERIOD)) {
                return true;
            }
        } while (outputBytes.getAsLong() > seen && System.nanoTime() - deadline < 0);
        return false;
    }
}
