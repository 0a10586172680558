package io.kvorum.site.node;

import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A host in a directory, with the real scripts of a release, and with fake binaries and system programs that log their calls. */
public final class FakeNode {
    public static final String HEALTHY = "echo 'ok user root'";

    public final Path root;
    public final Path binary;
    public final Path unit;
    public final Path config;
    public final Installation installation;

    public FakeNode(Path root) throws IOException {
        this.root = root;
        this.binary = root.resolve("bin/k3s");
        this.unit = root.resolve("etc/systemd/system/k3s.service");
        this.config = root.resolve("config.yaml");
        this.installation = Installation.of(
                binary, root.resolve("home"), Path.of(unit + ".releases"), root.resolve("var/lib/rancher/k3s"), config);
        Files.createDirectories(root.resolve("run/systemd/system"));
        Files.createDirectories(unit.getParent());
        for (String script : List.of("rollback.sh", "killall.sh", "uninstall.sh")) {
            String text = Files.readString(Path.of("../../dist/install", script))
                    .replace("/run/k3s", root + "/run/k3s")
                    .replace("\nset -u\n", "\nset -u\nPATH=" + path() + "\n");
            write(root.resolve("home/lib/" + script), text);
        }
        for (String program : List.of("systemctl", "systemd-run", "journalctl", "setsid")) {
            provide(program, "");
        }
        write(root.resolve("path/sync"), "#!/bin/sh\n");
        write(root.resolve("path/sleep"), "#!/bin/sh\n");
        write(root.resolve("calls"), "");
        release(binary, 1, HEALTHY);
    }

    public String path() {
        return root.resolve("path") + ":/usr/bin:/bin";
    }

    public void provide(String program, String commands) throws IOException {
        write(
                root.resolve("path/" + program),
                "#!/bin/sh\necho \"%s $*\" >>%s/calls\n%s\n".formatted(program, root, commands));
    }

    public String calls() throws IOException {
        return Files.readString(root.resolve("calls"));
    }

    /** Writes a binary with a header and a payload, whose check-config runs the commands. */
    public static Path release(Path file, int build, String check) throws IOException {
        return write(file, """
                #!/bin/sh
                hash=%1$d
                [ "$1" != --version ] || exec echo k3s version v1.36.0+kvorum9900000%1$d
                %2$s
                exit
                exit 1
                payload
                """.formatted(build, check));
    }

    public static Path write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Does what a node does when it has become healthy for the first time. */
    public void becomeHealthy() {
        installation.setUp();
        installation.run("confirm");
    }

    public Command.Outcome script(String... arguments) {
        Stream<String> script =
                Stream.of("sh", installation.state().resolve("rollback.sh").toString());
        return new Command(Stream.concat(script, Stream.of(arguments)).toList(), "", Duration.ofMinutes(1)).run();
    }

    /** Returns the state as the script's header defines it. */
    public String state() {
        return Stream.of("returning", "requested", "strict", "trial", "returned", "good")
                .filter(name -> Files.exists(installation.state().resolve(name)))
                .findFirst()
                .orElse("none");
    }
}
