package io.kvorum.cri;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;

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

    private final ContainerdService images;

    /** The manifest or image index that a name refers to. */
    public record Target(String mediaType, String digest) {}

    public ImageRecords(Channel channel) {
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
            UnknownFieldSet target = ContainerdService.message(ContainerdService.message(answer, IMAGE), TARGET);
            return Optional.of(
                    new Target(ContainerdService.text(target, MEDIA_TYPE), ContainerdService.text(target, DIGEST)));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw new CriException("Images.Get", failure);
        }
    }
}
