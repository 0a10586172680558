package io.kvorum.testkit.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses and prunes the directory of the {@link RuntimeCache}. Each subdirectory is for one version of the library on one JDK. Stateless. */
final class CacheDirectory {
    private static final int MAX_ENTRIES = 3;
    private static final Pattern ENTRY = Pattern.compile("runtime-[0-9a-f]+-[0-9a-f]+");

    private CacheDirectory() {}

    /** Returns the directories to try, in order; none if the cache is off. */
    static List<Path> candidates() {
        String configured = System.getProperty("kvorum.cache", System.getenv().getOrDefault("KVORUM_CACHE", ""));
        if (!configured.isBlank()) {
            return configured.equals("off")
                    ? List.of()
                    : List.of(Path.of(configured).toAbsolutePath());
        }
        String inHome = System.getProperty("user.home")
                + (System.getProperty("os.name").startsWith("Mac") ? "/Library/Caches" : "/.cache");
        return Stream.of(System.getenv("XDG_CACHE_HOME"), System.getenv("LOCALAPPDATA"), inHome)
                .filter(Objects::nonNull)
                .map(parent -> Path.of(parent, "kvorum-testkit"))
                .filter(Path::isAbsolute)
                .toList();
    }

    /** Creates an entry, and marks it as used. It contains code, so no other user may be able to replace it. */
    static Path entry(Path root, String name) throws IOException {
        createPrivate(root);
        Path entry = root.resolve(name);
        createPrivate(entry);
        entry.toFile().setLastModified(System.currentTimeMillis());
        prune(root.toFile(), name);
        return entry;
    }

    private static void createPrivate(Path directory) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(directory, PosixFileAttributeView.class);
        if (view == null) {
            Files.createDirectories(directory);
            return;
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        PosixFileAttributes attributes = view.readAttributes();
        if (!attributes.owner().equals(currentUser())
                || !Collections.disjoint(attributes.permissions(), PosixFilePermissions.fromString("----w--w-"))) {
            throw new IOException("other users can write to " + directory);
        }
    }

    /** A user ID need not have an account, and then has no name to compare. */
    private static UserPrincipal currentUser() throws IOException {
        Path own = Files.createTempFile("kvorum-", ".owner");
        try {
            return Files.getOwner(own);
        } finally {
            Files.delete(own);
        }
    }

    private static void prune(File root, String current) {
        children(root)
                .filter(entry -> ENTRY.matcher(entry.getName()).matches()
                        && !entry.getName().equals(current)
                        && !Files.isSymbolicLink(entry.toPath()))
                .sorted(Comparator.comparingLong(File::lastModified).reversed())
                .skip(MAX_ENTRIES - 1)
                .forEach(entry -> {
                    children(entry).forEach(File::delete);
                    entry.delete();
                });
    }

    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
    }
}
