package io.kvorum.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs a script of a bundled image outside a container, with fake programs and temporary directories. */
final class ImageScript {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Path folder;
    private final Path script;

    /**
     * @param name in {@code dist/images}
     * @param places replaces the container's paths in the script with the test's directories
     */
    ImageScript(String name, Path folder, UnaryOperator<String> places) throws IOException {
        String text = Files.readString(Lab.repository().resolve("dist/images").resolve(name));
        this.folder = folder;
        this.script = Files.writeString(folder.resolve(name), places.apply(text));
    }

    /** Puts a program where the script finds it first. */
    void provide(String program, String does) throws IOException {
        write(folder.resolve("path").resolve(program), "#!/bin/sh\n" + does + "\n");
    }

    static void write(Path program, String text) throws IOException {
        Files.createDirectories(program.getParent());
        Files.writeString(program, text);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    Shell.Outcome run(Shell variables, String... arguments) {
        List<String> command = new ArrayList<>(List.of("dash", script.toString()));
        command.addAll(List.of(arguments));
        return variables
                .with("PATH", folder.resolve("path") + ":" + System.getenv("PATH"))
                .run(LIMIT, command);
    }
}
