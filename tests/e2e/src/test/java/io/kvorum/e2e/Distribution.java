package io.kvorum.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** The distribution that {@code ./dev build} built. Lab hosts see it at the same path. Stateless. */
final class Distribution {
    static final Path FOLDER = Lab.repository().resolve("dist/target/kvorum");

    private Distribution() {}

    static boolean hasTraefik() {
        return Files.exists(FOLDER.resolve("images/on-demand/traefik.tar"));
    }

    /** A binary of the distribution, such as kvorum or etcdctl. */
    static Path program(String name) {
        return FOLDER.resolve("bin").resolve(name);
    }

    /** The command line that runs a binary of the distribution on a lab host. */
    static List<String> command(String program, String... arguments) {
        if (!Files.isExecutable(program(program))) {
            throw new IllegalStateException("there is no " + program(program) + "; run ./dev build");
        }
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                program(program).toString()));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Copies the bundled images, which a host without a registry needs, into its auto-import directory. */
    static void provideImages(Lab lab, String host) {
        Path images = lab.path(host, "/var/lib/rancher/k3s/agent/images");
        try {
            Files.createDirectories(images);
            try (var archives = Files.newDirectoryStream(FOLDER.resolve("images"), "*.tar")) {
                for (Path archive : archives) {
                    Files.copy(archive, images.resolve(archive.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
