package io.kvorum.cri;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;

/**
 * Creates read-only views of images with containerd's snapshot service ({@code containerd.services.snapshots.v1.Snapshots}), because
 * before containerd 2.1 CRI mounts images only for containers. A view keeps its layers on disk until it is removed. A failed call throws
 * {@link CriException}. Thread-safe.
 */
public final class ImageViews {
    /** Protects the view from containerd's garbage collection. */
    private static final UnknownFieldSet KEPT = UnknownFieldSet.newBuilder()
            .addField(1, ContainerdService.field("containerd.io/gc.root"))
            .addField(2, ContainerdService.field("kvorum"))
            .build();

    /** Field numbers from {@code snapshots.proto} and {@code mount.proto}. */
    private static final int SNAPSHOTTER = 1;

    private static final int KEY = 2;
    private static final int PARENT = 3;
    private static final int LABELS = 4;
    private static final int MOUNTS = 1;
    private static final int TYPE = 1;
    private static final int SOURCE = 2;
    private static final int OPTIONS = 4;

    private final ContainerdService snapshots;

    /** The mount(8) arguments of a view. */
    public record Mount(String type, String source, List<String> options) {}

    ImageViews(Channel channel) {
        this.snapshots = new ContainerdService(channel, "containerd.services.snapshots.v1.Snapshots");
    }

    /**
     * Returns the view with this key, and creates it if necessary.
     *
     * @param layers the chain ID of the image's layers
     */
    public Mount open(String snapshotter, String key, String layers) {
        try {
            UnknownFieldSet answer;
            try {
                answer = snapshots.call(
                        "View",
                        request(snapshotter, key)
                                .addField(PARENT, ContainerdService.field(layers))
                                .addField(LABELS, ContainerdService.field(KEPT)));
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.ALREADY_EXISTS) {
                    throw failure;
                }
                answer = snapshots.call("Mounts", request(snapshotter, key));
            }
            UnknownFieldSet mount = ContainerdService.message(answer, MOUNTS);
            return new Mount(
                    ContainerdService.text(mount, TYPE),
                    ContainerdService.text(mount, SOURCE),
                    ContainerdService.texts(mount, OPTIONS));
        } catch (StatusRuntimeException failure) {
            throw new CriException("Snapshots.View", failure);
        }
    }

    /** Removes the view. Succeeds if the view does not exist. */
    public void remove(String snapshotter, String key) {
        try {
            snapshots.call("Remove", request(snapshotter, key));
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw new CriException("Snapshots.Remove", failure);
            }
        }
    }

    private static UnknownFieldSet.Builder request(String snapshotter, String key) {
        return UnknownFieldSet.newBuilder()
                .addField(SNAPSHOTTER, ContainerdService.field(snapshotter))
                .addField(KEY, ContainerdService.field(key));
    }
}
