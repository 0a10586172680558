package io.kvorum.cri;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvorum.cri.containerd.ContentGrpc;
import io.kvorum.cri.containerd.ContentProto.InfoRequest;
import io.kvorum.cri.containerd.ImagesGrpc;
import io.kvorum.cri.containerd.ImagesProto.GetImageRequest;
import io.kvorum.cri.containerd.ImagesProto.ImageRecord;
import io.kvorum.cri.containerd.ImagesProto.ListImagesRequest;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Client of containerd's image service ({@code containerd.services.images.v1.Images}), because CRI does not report the manifest of an
 * imported image. Thread-safe.
 */
public final class ImageRecords {
    private final ImagesGrpc.ImagesBlockingStub images;
    private final ContentGrpc.ContentBlockingStub content;

    /** The manifest or image index that a name refers to. */
    public record Target(String mediaType, String digest) {}

    public ImageRecords(Channel channel) {
        this.content = ContentGrpc.newBlockingStub(channel);
        this.images = ImagesGrpc.newBlockingStub(channel);
    }

    /**
     * @param name the full name, such as {@code docker.io/library/nginx:1.27}
     * @throws CriException if containerd does not respond
     */
    public Optional<Target> find(String name) {
        return get(name).map(ImageRecords::targetOf);
    }

    /** Returns the time of the last pull or import under this full name. */
    public Optional<Instant> updateTime(String name) {
        return get(name)
                .map(ImageRecord::getUpdatedAt)
                .map(time -> Instant.ofEpochSecond(time.getSeconds(), time.getNanos()));
    }

    private Optional<ImageRecord> get(String name) {
        try {
            var request = GetImageRequest.newBuilder().setName(name).build();
            return Optional.of(ContainerdCalls.to(images).get(request).getImage());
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
            ContainerdCalls.to(images)
                    .list(ListImagesRequest.getDefaultInstance())
                    .getImagesList()
                    .forEach(image -> all.put(image.getName(), targetOf(image)));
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
            var request = InfoRequest.newBuilder().setDigest(imageId).build();
            return ContainerdCalls.to(content).info(request).getInfo().getLabelsMap().keySet().stream()
                    .anyMatch(label -> label.startsWith("containerd.io/gc.ref.snapshot."));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return false;
            }
            throw new CriException("Content.Info", failure);
        }
    }

    private static Target targetOf(ImageRecord image) {
        return new Target(image.getTarget().getMediaType(), image.getTarget().getDigest());
    }
}
