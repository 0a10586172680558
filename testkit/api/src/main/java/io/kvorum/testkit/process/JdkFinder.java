package io.kvorum.testkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds an installed JDK that can run the clusters. Immutable.
 *
 * @param parents the directories that contain JDKs
 */
record JdkFinder(Map<String, String> environment, Optional<String> configured, List<Path> parents) {
    private static final String VARIABLE = "KVORUM_JAVA_HOME";
    private static final String PROPERTY = "kvorum.java.home";
    private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");
    /** The Java home within an installation, on Linux and Windows, on macOS, and with Homebrew. */
    private static final List<String> HOMES = List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home");

    static JdkFinder ofThisHost() {
        String home = System.getProperty("user.home");
        Stream<Path> ofUser = Stream.of(
                        ".sdkman/candidates/java",
                        ".jdks",
                        ".gradle/jdks",
                        ".asdf/installs/java",
                        ".local/share/mise/installs/java",
                        "Library/Java/JavaVirtualMachines")
                .map(directory -> Path.of(home, directory));
        Stream<Path> ofUnix = Stream.of(
                        "/usr/lib/jvm",
                        "/usr/java",
                        "/opt/java",
                        "/Library/Java/JavaVirtualMachines",
                        "/opt/homebrew/opt",
                        "/usr/local/opt")
                .map(Path::of);
        Stream<Path> ofWindows = Stream.ofNullable(System.getenv("ProgramFiles"))
                .flatMap(programs -> Stream.of(
                                "Java", "Eclipse Adoptium", "Microsoft", "Amazon Corretto", "Zulu", "BellSoft")
                        .map(vendor -> Path.of(programs, vendor)));
        return new JdkFinder(
                System.getenv(),
                Optional.ofNullable(System.getProperty(
                        Runtime.version().feature() >= ClusterRuntime.JAVA_VERSION ? "java.home" : PROPERTY)),
                Stream.of(ofUser, ofUnix, ofWindows).flatMap(each -> each).toList());
    }

    /**
     * Returns the {@code java} executable.
     *
     * @throws IllegalStateException if there is none; the message says how to get one
     */
    Path find() {
        Optional<String> chosen = configured
                .or(() -> Optional.ofNullable(environment.get(VARIABLE)))
                .filter(home -> !home.isBlank());
        if (chosen.isPresent()) {
            return javaIn(Path.of(chosen.get()))
                    .orElseThrow(() -> new IllegalStateException("%s or -D%s is %s, which is not a JDK %d or later"
                            .formatted(VARIABLE, PROPERTY, chosen.get(), ClusterRuntime.JAVA_VERSION)));
        }
        return Stream.concat(homesInEnvironment(), parents.stream().flatMap(JdkFinder::children))
                .flatMap(home -> javaIn(home).stream())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("""
                        Kvorum needs a JDK %d to run a cluster, and found none. Your tests can stay on Java %d. Install one:
                          Linux:    sudo apt-get install openjdk-25-jdk-headless, or sdk install java 25-tem
                          macOS:    brew install --cask temurin@25
                          Windows:  winget install EclipseAdoptium.Temurin.25.JDK
                        Or download one from https://adoptium.net and set %s or -D%s to its directory.""".formatted(
                                ClusterRuntime.JAVA_VERSION, Runtime.version().feature(), VARIABLE, PROPERTY)));
    }

    /** Includes variables such as {@code JAVA_HOME_25_X64}, which CI systems set, and the parents of the entries of {@code PATH}. */
    private Stream<Path> homesInEnvironment() {
        return new TreeMap<>(environment)
                .entrySet().stream()
                        .flatMap(variable -> variable.getKey().equalsIgnoreCase("PATH")
                                ? Stream.of(variable.getValue().split(File.pathSeparator))
                                        .map(bin -> bin + "/..")
                                : Stream.of(variable.getValue())
                                        .filter(value -> variable.getKey().startsWith("JAVA_HOME")))
                        .map(File::new)
                        .filter(File::isDirectory)
                        .map(File::toPath);
    }

    private static Stream<Path> children(Path parent) {
        return Stream.ofNullable(parent.toFile().listFiles())
                .flatMap(Stream::of)
                .map(File::toPath)
                .sorted();
    }

    private static Optional<Path> javaIn(Path installation) {
        return HOMES.stream()
                .map(installation::resolve)
                .filter(home -> version(home) >= ClusterRuntime.JAVA_VERSION)
                .flatMap(home -> Stream.of(home.resolve("bin/java"), home.resolve("bin/java.exe")))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Returns 0 for a directory that is not a Java home. */
    private static int version(Path home) {
        try {
            Matcher found = VERSION.matcher(Files.readString(home.resolve("release")));
            return found.find() ? Integer.parseInt(found.group(1)) : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
