package io.kvorum.e2e.scripts;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** A separate source tree for one test, because the scripts work in the tree that contains them. */
abstract class ScriptFixture {
    static final String PREPARED = "need_build_host() { :; }; need_java() { :; }; need_packages() { :; }";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path root;

    void copy(String name) throws IOException {
        Path copy = root.resolve(name);
        Files.createDirectories(copy.getParent());
        Files.copy(
                Lab.repository().resolve(name),
                copy,
                StandardCopyOption.COPY_ATTRIBUTES,
                StandardCopyOption.REPLACE_EXISTING);
    }

    void copyDev() throws IOException {
        for (String name : List.of("dev", "tests/check/build", "tests/check/run-test", "tests/check/report")) {
            copy(name);
        }
    }

    void copyLongSuites() throws IOException {
        for (String name : List.of("run-suites", "coverage", "modules", "records", "selection")) {
            copy("tests/check/" + name);
        }
    }

    void commit() {
        run("git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm a")
                .expectSuccess();
    }

    void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }

    /** Writes a shell script. Those in the directory "programs" replace the host's programs. */
    void program(String name, String does) throws IOException {
        ImageScript.write(root.resolve(name), "#!/bin/sh\n" + does + "\n");
    }

    Shell.Outcome run(String command) {
        return new Shell()
                .with("PATH", root.resolve("programs") + ":" + System.getenv("PATH"))
                .with("CI", "false")
                .with("KVORUM_DISTRIBUTION", "")
                .with("KVORUM_SKIP_BUILD", "")
                .with("KVORUM_TRAINING", "")
                .run(LIMIT, List.of("sh", "-c", "cd \"$0\" && " + command, root.toString()));
    }
}
