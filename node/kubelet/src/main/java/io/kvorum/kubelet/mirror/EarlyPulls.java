package io.kvorum.kubelet.mirror;

import io.grpc.Context;
import io.kvorum.client.image.ImagePlan;
import io.kvorum.cri.CriException;
import io.kvorum.kubelet.image.RegistryPulls;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls images before a pod needs them, while the disk has room. Not thread-safe. */
final class EarlyPulls {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyPulls.class);

    /** The room for an image whose size only its registry knows. */
    private static final long FIRST_GUESS_BYTES = 256L << 20;

    private static final int MAX_IMAGES = 1000;

    private final RegistryPulls registry;
    private final CopyFinder finder;
    private final CopySpace space;
    private final Duration deadline;
    /** The room that each image has needed so far, so that one that does not fit is not downloaded again and again. */
    private final Map<String, Long> neededBytes = new HashMap<>();

    EarlyPulls(RegistryPulls registry, CopyFinder finder, CopySpace space, Duration deadline) {
        this.registry = registry;
        this.finder = finder;
        this.space = space;
        this.deadline = deadline;
    }

    /** @param secrets Docker configurations in Base64 */
    void pull(ImagePlan.Key key, List<String> secrets) throws InterruptedException {
        if (neededBytes.size() > MAX_IMAGES) {
            neededBytes.clear();
        }
        boolean isFirst = neededBytes.putIfAbsent(key.image(), FIRST_GUESS_BYTES) == null;
        try {
            space.require(neededBytes.getOrDefault(key.image(), FIRST_GUESS_BYTES), false);
            finder.inTurn(key, () -> true, false, () -> pullWhileThereIsRoom(key, secrets));
        } catch (IOException | CriException failure) {
            (isFirst ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("image", key.image())
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to pull an image before its pod needs it");
        }
    }

    private void pullWhileThereIsRoom(ImagePlan.Key key, List<String> secrets) {
        long freeBytes = space.freeBytes();
        Context.CancellableContext context = Context.ROOT.withCancellation();
        try (BackgroundTask _ = BackgroundTask.named("early-pull-space")
                .every(Duration.ofMillis(500))
                .start(() -> {
                    if (space.isTight()) {
                        context.cancel(new IOException("the disk is too full"));
                    }
                })) {
            context.run(() -> registry.pullWith(secrets, key.namespace(), key.image(), deadline));
        } finally {
            neededBytes.merge(
                    key.image(), context.isCancelled() ? freeBytes : freeBytes - space.freeBytes(), Math::max);
            context.close();
        }
    }
}
