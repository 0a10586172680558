package io.kvorum.e2e.programs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.OneServer;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Gives each test a new server and the programs of tests/programs. The tests share the lab's name, so they run one at a time. */
@Tag("programs")
@ResourceLock("progs")
abstract class ProgramFixture {
    static final Path FILES = Lab.repository().resolve("tests/programs");
    static final Duration LIMIT = Duration.ofMinutes(4);

    private static final Duration DOWNLOAD_LIMIT = Duration.ofMinutes(10);
    private static final int SKIPPED = 77;

    @RegisterExtension
    final Lab lab = new Lab("progs", "10.77.2", 1);

    OneServer server;

    /** Skips the test if the program cannot be installed on this host. */
    static Path provide(String program) {
        Shell.Outcome outcome =
                new Shell().run(DOWNLOAD_LIMIT, List.of(FILES.resolve("provide").toString(), program));
        assumeTrue(outcome.exitCode() != SKIPPED, () -> outcome.err().strip());
        return Path.of(outcome.expectSuccess().strip());
    }

    void startWithImage(String program, String... flags) throws IOException {
        Path images = Files.createDirectories(lab.path("h1", "/var/lib/rancher/k3s/agent/images"));
        Files.copy(provide(program), images.resolve(program + ".tar"));
        server = OneServer.start(lab, flags);
    }

    static String manifest(String name) throws IOException {
        return Files.readString(FILES.resolve(name));
    }

    void startBusybox(String pod) {
        server.kubectl("run", pod, "--image=busybox", "--image-pull-policy=Never", "--", "sleep", "infinity");
        awaitReady(pod);
    }

    void awaitReady(String pod) {
        awaitField("pod/" + pod, "{.status.conditions[?(@.type==\"Ready\")].status}", "True");
    }

    /** @param template in kubectl's JSONPath syntax */
    void awaitField(String object, String template, String expected) {
        await(
                "%s in %s of %s".formatted(expected, template, object),
                () -> server.tryKubectl("get", object, "-o", "jsonpath=" + template),
                expected::equals);
    }

    /** Repeats a command until it succeeds with the expected output. */
    void await(String what, Supplier<Shell.Outcome> command, Predicate<String> isExpected) {
        Await.until(
                what,
                LIMIT,
                () -> {
                    Shell.Outcome outcome = command.get();
                    return outcome.exitCode() == 0
                            && isExpected.test(outcome.out().strip());
                },
                () -> command.get() + "\n" + podsAndLogs());
    }

    Shell.Outcome exec(String pod, String... command) {
        return server.tryKubectl(
                Stream.concat(Stream.of("exec", pod, "--"), Stream.of(command)).toArray(String[]::new));
    }

    private String podsAndLogs() {
        String logs = server.kubectl("get", "pods", "-A", "--no-headers")
                .lines()
                .map(line -> line.split(" +"))
                .map(words -> server.tryKubectl(
                        "logs", "-n", words[0], words[1], "--all-containers", "--prefix", "--tail=40"))
                .map(outcome -> outcome.out() + outcome.err())
                .collect(Collectors.joining());
        return server.kubectl("get", "pods,events", "-A") + logs;
    }
}
