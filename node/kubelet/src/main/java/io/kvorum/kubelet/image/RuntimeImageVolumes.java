package io.kvorum.kubelet.image;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.ImageRecords;
import io.kvorum.cri.ImageViews;
import io.kvorum.cri.runtime.Image;
import io.kvorum.cri.runtime.ImageStatusResponse;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.linux.Mounts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@link ImageVolumes} backed by the container runtime. */
public final class RuntimeImageVolumes implements ImageVolumes {
    /** The key prefix of the read-only containerd snapshots of image volumes, which identifies them after a restart. */
    public static final String KEY = "kvorum-volume-";

    private static final String REASON = "FailedMount";
    private static final long LOOK_MILLIS = 500;
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final CriClient cri;
    private final ImagePulls pulls;
    private final Unpacker unpacker;
    private final Mounts mounts;
    private final Duration timeout;

    /** Unpacks an image's layers into a snapshotter. */
    @FunctionalInterface
    public interface Unpacker {
        void unpack(ImageRecords.Target image, long bytes, String snapshotter);
    }

    /** @param timeout the time that a pod waits for a pull before it reports an error; the pull continues */
    public RuntimeImageVolumes(CriClient cri, ImagePulls pulls, Unpacker unpacker, Mounts mounts, Duration timeout) {
        this.cri = cri;
        this.pulls = pulls;
        this.unpacker = unpacker;
        this.mounts = mounts;
        this.timeout = timeout;
    }

    @Override
    public void mount(Pod pod, Volume volume, Path place) {
        String image = Optional.ofNullable(volume.getImage().getReference())
                .filter(reference -> !reference.isEmpty())
                .orElseThrow(() -> new SetupFailed(REASON, "the volume specifies no image; set image.reference"));
        String name = bring(
                pod,
                new ContainerBuilder()
                        .withName("volume " + volume.getName()) // cannot collide with a container name
                        .withImage(image)
                        .withImagePullPolicy(volume.getImage().getPullPolicy())
                        .build());
        String snapshotter = snapshotter();
        ImageStatusResponse status = cri.imageStatus(name, true)
                .filter(found -> !layers(found).isEmpty())
                .orElseThrow(() -> new SetupFailed(
                        REASON, "the runtime did not report the layers of image \"%s\"".formatted(name)));
        ensureUnpacked(status.getImage(), snapshotter);
        ImageViews.Mount view =
                cri.views().open(snapshotter, key(pod.getMetadata().getUid(), volume.getName()), layers(status));
        if (view.type().equals("overlay")) {
            List<String> options = view.options().stream()
                    .filter(option -> !option.equals("ro"))
                    .toList();
            mounts.mountLayers(place, options);
        } else {
            mounts.bind(Path.of(view.source()), place, false);
        }
    }

    private String bring(Pod pod, Container asked) {
        long until = System.nanoTime() + timeout.toNanos();
        var ended = new PullEnd();
        ImagePullResult answer = pulls.require(pod, asked, ended);
        while (answer instanceof ImagePullResult.Underway && System.nanoTime() < until) {
            ended.await();
            answer = pulls.require(pod, asked, ended);
        }
        return switch (answer) {
            case ImagePullResult.Ready ready -> ready.reference();
            case ImagePullResult.Underway _ ->
                throw new SetupFailed(REASON, "image \"%s\" is still being pulled".formatted(asked.getImage()));
            case ImagePullResult.Missing missing -> throw new SetupFailed(REASON, missing.message());
        };
    }

    private static final class PullEnd implements ImagePulls.PullListener {
        private final CountDownLatch ended = new CountDownLatch(1);

        @Override
        public void began(String message) {}

        @Override
        public void ended() {
            ended.countDown();
        }

        /** Also covers a pull started elsewhere, whose completion is not signalled here. */
        void await() {
            try {
                ended.await(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new SetupFailed(REASON, "the kubelet is stopping");
            }
        }
    }

    /** An import can end before it has unpacked the image. containerd then unpacks it for a container, but not for a view. */
    private void ensureUnpacked(Image image, String snapshotter) {
        if (!cri.records().isUnpacked(image.getId())) {
            cri.records()
                    .find(image.getId())
                    .ifPresent(target -> unpacker.unpack(target, image.getSize(), snapshotter));
        }
    }

    private static String layers(ImageStatusResponse status) {
        return info(status.getInfoMap().get("info")).path("chainID").asString("");
    }

    /** The snapshotter that containerd unpacks images into. */
    private String snapshotter() {
        return info(cri.statusOf(true).getInfoMap().get("config"))
                .path("containerd")
                .path("snapshotter")
                .asString("overlayfs");
    }

    private static JsonNode info(@org.jspecify.annotations.Nullable String text) {
        return JSON.readTree(text == null ? "{}" : text);
    }

    private static String key(String podUid, String volume) {
        return KEY + podUid + "-" + volume;
    }

    @Override
    public void release(String podUid, String volume) throws IOException {
        try {
            cri.views().remove(snapshotter(), key(podUid, volume));
        } catch (CriException failure) {
            throw new IOException(
                    "the runtime still holds the image of volume \"%s\": %s".formatted(volume, failure.reason()),
                    failure);
        }
    }
}
