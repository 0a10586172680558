package io.kvorum.cri;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kvorum.cri.containerd.SnapshotsGrpc;
import io.kvorum.cri.containerd.SnapshotsProto.SnapshotMount;
import io.kvorum.cri.containerd.SnapshotsProto.SnapshotMounts;
import io.kvorum.cri.containerd.SnapshotsProto.SnapshotRequest;
import java.util.List;
import java.util.Map;

/**
 * Creates read-only views of images with containerd's snapshot service ({@code containerd.services.snapshots.v1.Snapshots}), because
 * before containerd 2.1 CRI mounts images only for containers. A view keeps its layers on disk until it is removed. A failed call throws
 * {@link CriException}. Thread-safe.
 */
public final class ImageViews {
    /** Protects the view from containerd's garbage collection. */
    private static final Map<String, String> KEPT = Map.of("containerd.io/gc.root", "kvorum");

    private final SnapshotsGrpc.SnapshotsBlockingStub snapshots;

    /** The mount(8) arguments of a view. */
    public record Mount(String type, String source, List<String> options) {}

    ImageViews(Channel channel) {
        this.snapshots = SnapshotsGrpc.newBlockingStub(channel);
    }

    /**
     * Returns the view with this key, and creates it if necessary.
     *
     * @param layers the chain ID of the image's layers
     */
    public Mount open(String snapshotter, String key, String layers) {
        try {
            SnapshotMounts answer;
            try {
                answer = ContainerdCalls.to(snapshots)
                        .view(request(snapshotter, key)
                                .setParent(layers)
                                .putAllLabels(KEPT)
                                .build());
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.ALREADY_EXISTS) {
                    throw failure;
                }
                answer = ContainerdCalls.to(snapshots)
                        .mounts(request(snapshotter, key).build());
            }
            SnapshotMount mount = answer.getMounts(0);
            return new Mount(mount.getType(), mount.getSource(), List.copyOf(mount.getOptionsList()));
        } catch (StatusRuntimeException failure) {
            throw new CriException("Snapshots.View", failure);
        }
    }

    /** Removes the view. Succeeds if the view does not exist. */
    public void remove(String snapshotter, String key) {
        try {
            ContainerdCalls.to(snapshots).remove(request(snapshotter, key).build());
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw new CriException("Snapshots.Remove", failure);
            }
        }
    }

    private static SnapshotRequest.Builder request(String snapshotter, String key) {
        return SnapshotRequest.newBuilder().setSnapshotter(snapshotter).setKey(key);
    }
}
