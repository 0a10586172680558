package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.kvorum.files.DataMount;
import io.kvorum.kubelet.desired.SetupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Sets up hostPath volumes and checks their type. Stateless. */
final class HostPaths {
    private static final int DIRECTORY_BITS = 0040000;
    private static final int SOCKET_BITS = 0140000;
    private static final int CHARACTER_BITS = 0020000;
    private static final int BLOCK_BITS = 0060000;
    private static final int TYPE_BITS = 0170000;

    private HostPaths() {}

    /** Creates a missing path if its type allows that, and checks the type. */
    static Path of(HostPathVolumeSource source) throws IOException {
        Path path = createIfWanted(source);
        String type = Optional.ofNullable(source.getType()).orElse("");
        if (type.equals("DirectoryOrCreate")) {
            requireDisk(path); // The helper pods of local-path volumes write to such a directory.
        }
        switch (type) {
            case "" -> {}
            case "Directory", "DirectoryOrCreate" -> require(path, DIRECTORY_BITS, "directory");
            case "File", "FileOrCreate" -> requireFile(path);
            case "Socket" -> require(path, SOCKET_BITS, "socket file");
            case "CharDevice" -> require(path, CHARACTER_BITS, "character device");
            case "BlockDevice" -> require(path, BLOCK_BITS, "block device");
            default -> throw new SetupFailed("FailedMount", "hostPath type " + type + " is unknown");
        }
        return path;
    }

    static Path createIfWanted(HostPathVolumeSource source) throws IOException {
        Path path = Path.of(source.getPath());
        String type = Optional.ofNullable(source.getType()).orElse("");
        if (Files.exists(path)) {
            return path;
        }
        requireDisk(type.equals("FileOrCreate") ? DataMount.directoryOf(path) : path);
        if (type.isEmpty() || type.equals("DirectoryOrCreate")) {
            Files.createDirectories(path);
        } else if (type.equals("FileOrCreate")) {
            try {
                Files.createFile(path);
            } catch (NoSuchFileException noParent) {
                throw new SetupFailed("FailedMount", "open %s: no such file or directory".formatted(path));
            }
        }
        return path;
    }

    /** @throws SetupFailed if the directory's disk is not mounted */
    static void requireDisk(Path directory) {
        DataMount.OF_HOST.problem(directory).ifPresent(problem -> {
            throw new SetupFailed("FailedMount", problem);
        });
    }

    static boolean isBlockDevice(Path path) throws IOException {
        return is(path, BLOCK_BITS);
    }

    private static void requireFile(Path path) {
        if (!Files.isRegularFile(path)) {
            throw rejected(path, "file");
        }
    }

    private static void require(Path path, int bits, String what) throws IOException {
        if (!is(path, bits)) {
            throw rejected(path, what);
        }
    }

    private static boolean is(Path path, int bits) throws IOException {
        return Files.exists(path) && ((int) Files.getAttribute(path, "unix:mode") & TYPE_BITS) == bits;
    }

    private static SetupFailed rejected(Path path, String what) {
        return new SetupFailed("FailedMount", "hostPath type check failed: %s is not a %s".formatted(path, what));
    }
}
