package io.kvorum.apiserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the real kubectl. */
record Kubectl(Path directory, Path kubeconfig) {
    private static Optional<Path> program() {
        return Stream.concat(
                        Stream.of(Path.of("../../dist/target/kvorum/programs/bin/kubectl")),
                        Stream.of(System.getenv("PATH").split(":")).map(each -> Path.of(each, "kubectl")))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** @return what it writes, errors too */
    String run(String... arguments) throws Exception {
        Optional<Path> program = program();
        assumeTrue(program.isPresent(), "this machine has no kubectl");
        List<String> command =
                new ArrayList<>(List.of(program.get().toAbsolutePath().toString()));
        command.addAll(List.of(
                "--kubeconfig",
                kubeconfig.toString(),
                "--cache-dir",
                directory.resolve("cache").toString()));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(directory, "kubectl", "");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean isDone = process.waitFor(60, TimeUnit.SECONDS);
        process.destroyForcibly();
        String text = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(isDone).as(text).isTrue();
        return text;
    }
}
