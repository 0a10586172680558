package io.kvorum.snapshots.restore;

import io.kvorum.files.AtomicFile;
import io.kvorum.snapshots.SnapshotOperationFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The encrypted part of a bundle: the cluster's token, and a server's configuration and manifests. Immutable; {@code toString} hides
 * them.
 *
 * @param files the contents by name: {@code config/...}, {@code manifests/...}, and {@code referenced/PATH} for a file that the
 *     configuration names
 */
public record BundleContent(String token, SortedMap<String, String> files) {
    static final int MAX_FILES = 1000;
    private static final long MAX_BYTES = 16L << 20;
    private static final String REFERENCED = "referenced";
    private static final String SITE_SETTINGS = "config/site-settings";
    private static final Pattern NAME =
            Pattern.compile("(config|manifests)(/[A-Za-z0-9_][A-Za-z0-9._ @+-]*)+|referenced/.+");
    /** The host-specific settings. */
    private static final Set<String> OF_ONE_MACHINE =
            Set.of("server", "node-ip", "node-external-ip", "advertise-address", "bind-address", "cluster-init");

    public BundleContent {
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
    }

    /** @param config such as {@code /etc/rancher/k3s} */
    public record Directories(Path config, Path manifests) {
        /** Other files may be on a share that a running site uses. */
        boolean owns(Path file) {
            return file.startsWith(config) || file.startsWith(manifests.resolveSibling(""));
        }

        Path place(String name) {
            if (name.equals(SITE_SETTINGS)) {
                return manifests.resolveSibling("site-settings");
            }
            int slash = name.indexOf('/');
            return (name.startsWith("config/") ? config : manifests).resolve(name.substring(slash + 1));
        }
    }

    /** Reads the content from a server's disk. */
    public static BundleContent of(String token, Directories directories) throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        for (String each : List.of("config.yaml", "registries.yaml")) {
            if (Files.isRegularFile(directories.config().resolve(each))) {
                files.put(
                        "config/" + each, Files.readString(directories.config().resolve(each)));
            }
        }
        if (Files.isRegularFile(directories.place(SITE_SETTINGS))) {
            files.put(SITE_SETTINGS, Files.readString(directories.place(SITE_SETTINGS)));
        }
        add("config/config.yaml.d", directories.config().resolve("config.yaml.d"), files);
        // A file that is saved under its own name must not be restored a second time, without its edits.
        Set<Path> saved = files.keySet().stream().map(directories::place).collect(Collectors.toSet());
        ReferencedFiles.of(
                        configuration(files),
                        file -> saved.contains(file) ? Optional.empty() : ReferencedFiles.fromDisk(file))
                .forEach((file, text) -> files.put(REFERENCED + file, text));
        add("manifests", directories.manifests(), files);
        long bytes = files.values().stream().mapToLong(String::length).sum();
        if (bytes > MAX_BYTES || files.size() > MAX_FILES) {
            throw new SnapshotOperationFailed(
                    "%d configuration and manifest files with %d MiB exceed the limit of a bundle"
                            .formatted(files.size(), bytes >> 20));
        }
        return new BundleContent(token, files);
    }

    private static List<String> configuration(SortedMap<String, String> files) {
        return files.entrySet().stream()
                .filter(file -> file.getKey().startsWith("config/"))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static void add(String prefix, Path directory, SortedMap<String, String> files) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> found = Files.walk(directory)) {
            for (Path file :
                    found.filter(Files::isRegularFile).limit(MAX_FILES + 1).toList()) {
                String name = prefix + "/" + directory.relativize(file);
                if (NAME.matcher(name).matches()) {
                    files.put(name, Files.readString(file));
                }
            }
        }
    }

    /** Returns the content of {@code server/site-settings}, if the server had that file. */
    public Optional<String> siteSettings() {
        return Optional.ofNullable(files.get(SITE_SETTINGS));
    }

    public byte[] toBytes() {
        ObjectNode document = JsonMapper.shared().createObjectNode().put("token", token);
        ObjectNode texts = document.putObject("files");
        files.forEach((name, text) ->
                texts.put(name, Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))));
        return document.toString().getBytes(StandardCharsets.UTF_8);
    }

    public static BundleContent parse(byte[] bytes) {
        try {
            JsonNode document = JsonMapper.shared().readTree(bytes);
            SortedMap<String, String> files = new TreeMap<>();
            document.path("files").properties().forEach(each -> {
                if (NAME.matcher(each.getKey()).matches()) {
                    byte[] text = Base64.getDecoder().decode(each.getValue().asString(""));
                    files.put(each.getKey(), new String(text, StandardCharsets.UTF_8));
                }
            });
            return new BundleContent(document.path("token").asString(""), files);
        } catch (JacksonException | IllegalArgumentException e) {
            throw new SnapshotOperationFailed("the encrypted part of the bundle has an unknown format", e);
        }
    }

    /**
     * Writes the configuration and manifests to disk. An existing file that differs is kept, and the bundle's version is written next to
     * it. Host-specific settings are commented out.
     */
    void put(Directories directories, Consumer<String> notes) throws IOException {
        put(directories, Set.of(), false, notes);
    }

    /**
     * Also comments out these settings.
     *
     * @param overwrites true to replace existing files
     */
    public void put(Directories directories, Set<String> omitted, boolean overwrites, Consumer<String> notes)
            throws IOException {
        // These come first, so that an interrupted restore leaves no configuration without them.
        ReferencedFiles.of(configuration(files), file -> Optional.ofNullable(files.get(REFERENCED + file)))
                .forEach((file, text) -> putReferenced(file, text, overwrites && directories.owns(file), notes));
        for (var entry : files.entrySet()) {
            String name = entry.getKey();
            if (!name.startsWith(REFERENCED)) {
                String text = isConfiguration(name) ? forAnyMachine(entry.getValue(), omitted) : entry.getValue();
                write(directories.place(name), text, overwrites, notes);
            }
        }
    }

    /** Comments out settings in the configuration files that {@link #put} has written, so that the site's values apply. */
    public void withdraw(Directories directories, Set<String> omitted, Set<String> keys) throws IOException {
        for (var entry : files.entrySet()) {
            if (isConfiguration(entry.getKey())) {
                Path file = directories.place(entry.getKey());
                String written = forAnyMachine(entry.getValue(), omitted);
                String without = commentOut(written, keys::contains, "now a site setting");
                if (!without.equals(written)
                        && Files.exists(file)
                        && Files.readString(file).equals(written)) {
                    AtomicFile.write(file, without, "rw-------");
                }
            }
        }
    }

    /** The new host may lack the file's mount, or have it read-only. That must not prevent the restore of the data. */
    private static void putReferenced(Path file, String text, boolean overwrites, Consumer<String> notes) {
        try {
            write(file, text, overwrites, notes);
        } catch (IOException | UncheckedIOException e) {
            notes.accept("failed to write %s, which the configuration names; provide it before you start the server: %s"
                    .formatted(file, e.getMessage()));
        }
    }

    private static void write(Path target, String text, boolean overwrites, Consumer<String> notes) throws IOException {
        if (Files.exists(target) && Files.readString(target).equals(text)) {
            return;
        }
        Path free = Files.exists(target) && !overwrites
                ? target.resolveSibling(target.getFileName() + ".from-bundle")
                : target;
        AtomicFile.write(free, text, "rw-------");
        notes.accept(
                free.equals(target)
                        ? "wrote " + target
                        : "%s already exists; wrote the bundle's version to %s".formatted(target, free));
    }

    private static boolean isConfiguration(String name) {
        return name.startsWith("config/config.yaml");
    }

    /** Comments out the host-specific settings, because the addresses and the server to join belong to the lost host. */
    static String forAnyMachine(String yaml, Set<String> omitted) {
        return commentOut(
                yaml, key -> OF_ONE_MACHINE.contains(key) || omitted.contains(key), "specific to the original host");
    }

    private static String commentOut(String yaml, Predicate<String> isOmitted, String reason) {
        var out = new StringBuilder();
        boolean isLeftOut = false;
        for (String line : yaml.lines().toList()) {
            boolean goesOn = line.startsWith(" ") || line.startsWith("-") || line.isBlank();
            if (!goesOn) {
                String key = line.split(":", 2)[0].strip().replaceAll("[\"'+]", "");
                isLeftOut = isOmitted.test(key);
            }
            out.append(isLeftOut && !line.isBlank() ? "# " + reason + ": " : "")
                    .append(line)
                    .append('\n');
        }
        return out.toString();
    }

    @Override
    public String toString() {
        return files.keySet().toString();
    }
}
