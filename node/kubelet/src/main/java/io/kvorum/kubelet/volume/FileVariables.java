package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.FileKeySelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.PinnedFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;

/** Reads environment variables from files in a pod's emptyDir volumes. Used only by the pod worker's thread. */
public final class FileVariables {
    private static final String REASON = "CreateContainerConfigError";
    private static final int LARGEST_FILE_BYTES = 64 << 10;

    private final Pod pod;
    private final Map<String, PreparedVolume> places;

    /** @param places the pod's volumes, by name */
    public FileVariables(Pod pod, Map<String, PreparedVolume> places) {
        this.pod = pod;
        this.places = places;
    }

    /**
     * Empty if the variable is optional and missing.
     *
     * @throws SetupFailed if it is required and missing, or the file is invalid
     */
    public Optional<String> of(FileKeySelector selector) {
        String file = "file \"%s\" of volume \"%s\"".formatted(selector.getPath(), selector.getVolumeName());
        try {
            Optional<String> value =
                    Optional.ofNullable(EnvFile.parse(read(selector)).get(selector.getKey()));
            if (value.isPresent() || Boolean.TRUE.equals(selector.getOptional())) {
                return value;
            }
            throw new SetupFailed(REASON, "couldn't find key %s in %s".formatted(selector.getKey(), file));
        } catch (NoSuchFileException missing) {
            if (Boolean.TRUE.equals(selector.getOptional())) {
                return Optional.empty();
            }
            throw new SetupFailed(REASON, file + " not found");
        } catch (IOException | IllegalArgumentException failure) {
            throw new SetupFailed(REASON, "%s: %s".formatted(file, failure.getMessage()));
        }
    }

    private String read(FileKeySelector selector) throws IOException {
        PreparedVolume volume = places.get(selector.getVolumeName());
        boolean isOwn = pod.getSpec().getVolumes().stream()
                .anyMatch(each -> each.getName().equals(selector.getVolumeName()) && each.getEmptyDir() != null);
        if (volume == null || !isOwn) {
            // The kubelet can read files that the container must not see.
            throw new IOException("variables can only be read from an emptyDir volume of the pod");
        }
        Deque<PinnedFile> way = new ArrayDeque<>();
        try {
            way.addLast(PinnedFile.of(volume.path()));
            for (Path name : Path.of(selector.getPath())) {
                way.addLast(way.getLast().child(name));
                if (name.toString().equals("..") || way.getLast().isLink()) {
                    throw new IOException("the path must not leave the volume or go through a link");
                }
            }
            return text(way.getLast());
        } finally {
            way.forEach(PinnedFile::close);
        }
    }

    private static String text(PinnedFile file) throws IOException {
        if (!file.isRegular()) {
            throw new IOException("it is not a regular file");
        }
        try (InputStream in = Files.newInputStream(file.path())) {
            byte[] bytes = in.readNBytes(LARGEST_FILE_BYTES + 1);
            if (bytes.length > LARGEST_FILE_BYTES) {
                throw new IOException("it is larger than " + LARGEST_FILE_BYTES + " bytes");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }
}
