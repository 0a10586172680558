package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/** A small file system that only a child process sees, in its own mount namespace. */
final class SmallDisk {
    private final Path directory;
    private final Path mount;
    private final int mebibytes;

    /**
     * @param directory passed to the child, and also stores its output
     * @param mount the mount point of the small disk
     */
    SmallDisk(Path directory, Path mount, int mebibytes) throws IOException, InterruptedException {
        this.directory = directory;
        this.mount = Files.createDirectories(mount);
        this.mebibytes = mebibytes;
        Assumptions.assumeTrue(run("true") == 0, "needs the right to mount a file system in a name space of its own");
    }

    /** Runs a main class until it exits. It reports a failure by its exit code and a stack trace. */
    int run(Class<?> program) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return run("%s -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s' '%s' %s"
                .formatted(java, System.getProperty("java.class.path"), program.getName(), directory));
    }

    private int run(String command) throws IOException, InterruptedException {
        Process child = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        "mount -t tmpfs -o size=%dm tmpfs %s && exec %s".formatted(mebibytes, mount, command))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            assertThat(child.waitFor(90, TimeUnit.SECONDS)).isTrue();
            return child.exitValue();
        } finally {
            child.destroyForcibly();
        }
    }

    String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }
}
