package io.kvorum.testkit.run;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** The variables and files from which clients take their default cluster. A JVM cannot change its own variables. Stateless. */
final class Environment {
    private static final String HEADER = "# Written by kvorum-testkit for each test run.\n";

    private Environment() {}

    /** Returns a system property, or else its variable, as fabric8 does. */
    static Optional<String> setting(String property) {
        return Optional.ofNullable(System.getProperty(property))
                .filter(value -> !value.isEmpty())
                .or(() -> variable(property.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_")));
    }

    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /** Writes the file that the build has named in {@code KUBECONFIG} for this purpose. It never replaces a kubeconfig of the user. */
    static void publishKubeconfig(String yaml) {
        Path file = kubeconfigVariable().filter(Environment::isReserved).orElse(null);
        if (file == null) {
            return;
        }
        try {
            Path directory = file.resolveSibling("");
            Path partial = Files.createTempFile(
                    Files.isDirectory(directory) ? directory : Files.createDirectories(directory),
                    "kvorum-",
                    ".partial");
            Files.move(Files.writeString(partial, HEADER + yaml), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write " + file + ", which KUBECONFIG names", e);
        }
    }

    private static boolean isReserved(Path file) {
        if (!file.toFile().getName().startsWith("kvorum-testkit")) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return HEADER.startsWith(new String(in.readNBytes(HEADER.length()), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return Files.notExists(file);
        }
    }

    private static Optional<Path> kubeconfigVariable() {
        return variable("KUBECONFIG")
                .map(list -> Path.of(list.split(File.pathSeparator, 2)[0]).toAbsolutePath());
    }

    /** Returns the source from which the official client would configure itself for a cluster of the user. */
    static Optional<String> officialClientSource() {
        if (kubeconfigVariable().filter(Environment::isReserved).isPresent()) {
            return Optional.empty();
        }
        Stream<Path> inHome = Stream.of("HOME", "USERPROFILE")
                .flatMap(name -> variable(name).stream())
                .map(home -> Path.of(home, ".kube", "config"));
        return Stream.concat(kubeconfigVariable().stream(), inHome)
                .filter(Files::isRegularFile)
                .map(Path::toString)
                .findFirst()
                .or(Environment::inClusterSource);
    }

    static Optional<String> inClusterSource() {
        return variable("KUBERNETES_SERVICE_HOST").map(host -> "KUBERNETES_SERVICE_HOST");
    }

    /** Returns the setting that gives the client of a Quarkus application a server in tests. It does not read YAML files. */
    static Optional<String> quarkusServerSetting(ClassLoader loader) {
        var files = new Properties();
        loader.resources("application.properties").forEach(file -> {
            try (InputStream in = file.openStream()) {
                var loaded = new Properties();
                loaded.load(in);
                loaded.forEach(files::putIfAbsent);
            } catch (IOException e) {
                throw new UncheckedIOException("failed to read " + file, e);
            }
        });
        return Stream.of("quarkus.kubernetes-client.api-server-url", "quarkus.kubernetes-client.master-url")
                .filter(name -> setting(name).isPresent()
                        || !files.getProperty("%test." + name, files.getProperty(name, ""))
                                .isBlank())
                .findFirst();
    }
}
