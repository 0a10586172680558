package io.kvorum.cri;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Client of containerd's image service ({@code containerd.services.images.v1.Images}), because CRI does not report the manifest of an
 * imported image. Thread-safe.
 */
public final class ImageRecords {
    /** Field numbers from {@code images.proto} and {@code descriptor.proto}. */
    private static final int NAME = 1;

    private static final int IMAGE = 1;
    private static final int TARGET = 3;
    private static final int MEDIA_TYPE = 1;
    private static final int DIGEST = 2;

    /** Field numbers from {@code content.proto}. */
    private static final int BLOB = 1;

    private static final int INFO = 1;
    private static final int LABELS = 5;
    private static final int KEY = 1;

    private final ContainerdService images;
    private final ContainerdService content;

    /** The manifest or image index that a name refers to. */
    public record Target(String mediaType, String digest) {}

    public ImageRecords(Channel channel) {
        this.content = new ContainerdService(channel, "containerd.services.content.v1.Content");
        this.images = new ContainerdService(channel, "containerd.services.images.v1.Images");
    }

    /**
     * @param name the full name, such as {@code docker.io/library/nginx:1.27}
     * @throws CriException if containerd does not respond
     */
    public Optional<Target> find(String name) {
        try {
            UnknownFieldSet answer =
                    images.call("Get", UnknownFieldSet.newBuilder().addField(NAME, ContainerdService.field(name)));
            return Optional.of(targetOf(ContainerdService.message(answer, IMAGE)));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw new CriException("Images.Get", failure);
        }
    }

    /**
     * Returns the targets of all image names.
     *
     * @throws CriException if containerd does not respond
     */
    public SortedMap<String, Target> all() {
        try {
            SortedMap<String, Target> all = new TreeMap<>();
            ContainerdService.messages(images.call("List", UnknownFieldSet.newBuilder()), IMAGE)
                    .forEach(image -> all.put(ContainerdService.text(image, NAME), targetOf(image)));
            return all;
        } catch (StatusRuntimeException failure) {
            throw new CriException("Images.List", failure);
        }
    }

    /**
     * Returns true if all layers of the image are unpacked: containerd then labels its configuration with the top snapshot.
     *
     * @throws CriException if containerd does not respond
     */
    public boolean isUnpacked(String imageId) {
        try {
            UnknownFieldSet answer =
                    content.call("Info", UnknownFieldSet.newBuilder().addField(BLOB, ContainerdService.field(imageId)));
            return ContainerdService.messages(ContainerdService.message(answer, INFO), LABELS).stream()
                    .anyMatch(label -> ContainerdService.text(label, KEY).startsWith("containerd.io/gc.ref.snapshot."));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return false;
            }
            throw new CriException("Content.Info", failure);
        }
    }

    private static Target targetOf(UnknownFieldSet image) {
        UnknownFieldSet target = ContainerdService.message(image, TARGET);
        return new Target(ContainerdService.text(target, MEDIA_TYPE), ContainerdService.text(target, DIGEST));
    }
}
