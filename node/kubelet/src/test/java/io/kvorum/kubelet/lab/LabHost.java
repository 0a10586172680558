package io.kvorum.kubelet.lab;

import io.kvorum.model.host.DebianPackages;
import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One host in a separate lab, with images and keys, created by the {@code lab} tool. */
final class LabHost implements AutoCloseable {
    static final String SUBNET = "10.86.0";
    static final String ADDRESS = SUBNET + ".11";
    static final String TESTER = SUBNET + ".253";
    /** An image of two layers, busybox and {@code /models/first}. */
    static final String MODELS = "registry.local/models:1";

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final Path root;
    private final Path directory;

    LabHost(Path directory) {
        this.root = repository();
        this.directory = directory;
    }

    private static Path repository() {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.exists(at.resolve("tests/lab/lab"))) {
            at = at.getParent();
        }
        return at;
    }

    /** The reason why no lab can run here; empty if one can. */
    String obstacle() {
        Command.Outcome outcome = lab("check").run();
        String programs = Stream.of("containerd", "runc", "gcc", "busybox", "nft")
                .filter(name -> !Files.isExecutable(DebianPackages.program(name)))
                .reduce("", (all, name) -> all + " " + name);
        return outcome.succeeded() ? programs.strip() : outcome.errors().strip();
    }

    void up() throws IOException {
        // Cleans up after a killed run.
        lab("down").run();
        lab("up", "1").runOrThrow();
        Path images = Path.of(lab("path", "h1", "/var/lib/rancher").runOrThrow().strip(), "k3s/agent/images");
        Files.createDirectories(images);
        Path source = directory.resolve("pause.c");
        Files.writeString(source, "#include <unistd.h>\nint main(void) { for (;;) pause(); }\n");
        Path pause = directory.resolve("pause");
        run("gcc", "-Os", "-static", "-s", "-o", pause.toString(), source.toString());
        image(
                "--name",
                "registry.local/pause:1",
                "--file",
                pause + ":/pause",
                "--entrypoint",
                "/pause",
                "--out",
                images.resolve("pause.tar").toString());
        image(
                "--name",
                "docker.io/library/busybox:1",
                "--busybox",
                "--cmd",
                "sh",
                "--out",
                images.resolve("busybox.tar").toString());
        image(
                "--name",
                MODELS,
                "--base-layer",
                images.resolve("busybox.tar").toString(),
                "--text",
                "/models/first:7",
                "--out",
                images.resolve("models.tar").toString());
        run(
                System.getProperty("java.home") + "/bin/keytool",
                "-genkeypair",
                "-keystore",
                keys().toString(),
                "-storepass",
                LabKeys.PASSWORD,
                "-alias",
                "own",
                "-keyalg",
                "EC",
                "-dname",
                "CN=kube-apiserver, O=system:masters",
                "-ext",
                "san=ip:" + ADDRESS,
                "-ext",
                "eku=serverAuth,clientAuth",
                "-validity",
                "30");
    }

    Path keys() {
        return directory.resolve("keys.p12");
    }

    private void image(String... words) {
        List<String> command =
                new ArrayList<>(List.of(root.resolve("tests/lab/mkimage").toString()));
        command.addAll(List.of(words));
        run(command.toArray(String[]::new));
    }

    private static void run(String... words) {
        Command.of(DEADLINE, words).runOrThrow();
    }

    void startAgent(String apiUrl) {
        start("agent", LabKubelet.class, ADDRESS, keys().toString(), apiUrl);
    }

    /** Runs a test class as a service with that name. */
    void start(String name, Class<?> program, String... arguments) {
        List<String> words = new ArrayList<>(List.of(
                "spawn",
                "h1",
                name,
                System.getProperty("java.home") + "/bin/java",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        words.addAll(List.of(arguments));
        lab(words.toArray(String[]::new)).runOrThrow();
    }

    void killAgent() {
        lab("kill", "h1", "agent", "KILL").runOrThrow();
    }

    String on(String... words) {
        List<String> command = new ArrayList<>(List.of("exec", "h1"));
        command.addAll(List.of(words));
        Command.Outcome outcome = lab(command.toArray(String[]::new)).run();
        return outcome.output() + outcome.errors();
    }

    String agentLog() throws IOException {
        return Files.readString(Path.of(lab("log", "h1", "agent").runOrThrow().strip()));
    }

    private Command lab(String... words) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "LAB_NAME=kub",
                "LAB_SUBNET=" + SUBNET,
                "LAB_DIR=" + directory.resolve("lab"),
                root.resolve("tests/lab/lab").toString()));
        command.addAll(List.of(words));
        return new Command(command, "", DEADLINE);
    }

    @Override
    public void close() {
        lab("down").run();
    }
}
