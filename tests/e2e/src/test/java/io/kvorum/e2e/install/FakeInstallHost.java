package io.kvorum.e2e.install;

import io.kvorum.e2e.fixture.ImageScript;
import io.kvorum.e2e.fixture.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A directory that the install script installs into, with fake system programs. Stateless. */
final class FakeInstallHost {
    /** The start of a fake binary whose installer only moves the download into place. */
    static final String INSTALLER = """
            #!/bin/sh
            [ "$3" != --binary ] || exec mv "$4" "$INSTALL_K3S_BIN_DIR/k3s"
            exec echo Kvorum installer
            """;

    private FakeInstallHost() {}

    static void create(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("bin"));
        Files.createDirectories(directory.resolve("units"));
        for (String program : List.of("sync", "systemctl", "sleep")) {
            ImageScript.write(directory.resolve("path/" + program), "#!/bin/sh\n");
        }
        ImageScript.write(directory.resolve("path/uname"), "#!/bin/sh\necho x86_64\n");
        ImageScript.write(directory.resolve("path/id"), "#!/bin/sh\necho 0\n");
    }

    static Shell shell(Path directory) {
        return new Shell()
                .with("PATH", directory.resolve("path") + ":" + System.getenv("PATH"))
                .with("INSTALL_K3S_BIN_DIR", directory.resolve("bin").toString())
                .with("INSTALL_K3S_SYSTEMD_DIR", directory.resolve("units").toString())
                .with("K3S_DATA_DIR", directory.toString())
                .with("INSTALL_K3S_SYMLINK", "skip")
                .with("INSTALL_K3S_SKIP_START", "true");
    }
}
