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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The variables and files from which clients take their default cluster. A JVM cannot change its own variables. Stateless. */
final class Environment {
    private static final String HEADER = "# Written by kvorum-testkit for each test run.\n";

    private static final Pattern SERVER = Pattern.compile("server\\W+(https?://[\\w.:\\[\\]-]+)");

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
        Path file = reservedKubeconfig().orElse(null);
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

    static Optional<Path> reservedKubeconfig() {
        return kubeconfigVariable().findFirst().filter(Environment::isReserved);
    }

    private static Stream<Path> kubeconfigVariable() {
        return variable("KUBECONFIG").stream()
                .flatMap(list -> Stream.of(list.split(File.pathSeparator)))
                .map(file -> Path.of(file).toAbsolutePath());
    }

    /** Returns the URLs of the clusters that clients find without this library. */
    static Stream<String> usersServers() {
        Stream<Path> inHome = Stream.of("HOME", "USERPROFILE")
                .flatMap(name -> variable(name).stream())
                .map(home -> Path.of(home, ".kube", "config"));
        Stream<String> inCluster = variable("KUBERNETES_SERVICE_HOST").stream()
                .map(host -> "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                        + variable("KUBERNETES_SERVICE_PORT").orElse("443"));
        return Stream.concat(
                inCluster,
                Stream.concat(kubeconfigVariable(), inHome)
                        .filter(file -> Files.isRegularFile(file) && !isReserved(file))
                        .flatMap(Environment::serversIn));
    }

    private static Stream<String> serversIn(Path kubeconfig) {
        try {
            return SERVER.matcher(Files.readString(kubeconfig, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(match -> match.group(1));
        } catch (IOException e) { // No client can read it either.
            return Stream.empty();
        }
    }
}
