package io.kvorum.kubelet.containerd;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.image.RuntimeImageVolumes;
import io.kvorum.network.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes images that a power failure may have left incomplete, so that they are pulled or imported again. containerd reuses a layer as
 * long as anything references it, so everything created from these images is removed too. Used only by the thread that starts
 * containerd, after a reboot, when no container runs.
 */
public final class ImageRepair {
    private static final Logger LOG = LoggerFactory.getLogger(ImageRepair.class);
    private static final Duration DEADLINE = Duration.ofMinutes(2);
    /** Marks expiring leases, each of which belongs to a pull or an import. */
    private static final String EXPIRY = "containerd.io/gc.expire";

    private final ContainerdSettings settings;
    private final CriClient cri;

    public ImageRepair(ContainerdSettings settings, CriClient cri) {
        this.settings = settings;
        this.cri = cri;
    }

    /** @param images the image IDs */
    public void remove(Set<String> images) {
        LOG.atWarn()
                .addKeyValue("images", images)
                .log("the host stopped before these images were synced to disk; they will be pulled or imported again");
        boolean hasPause = cri.imageStatus(settings.pauseImage())
                .map(Image::getId)
                .filter(images::contains)
                .isPresent();
        if (hasPause) {
            cri.listPodSandboxes(Map.of()).forEach(sandbox -> cri.removePodSandbox(sandbox.getId()));
        }
        cri.listContainers(Map.of()).stream()
                .filter(container -> images.contains(container.getImageRef()))
                .forEach(container -> cri.removeContainer(container.getId()));
        ctr("snapshots", "list")
                .lines()
                .map(line -> line.split("\\s+")[0])
                .filter(key -> key.startsWith(RuntimeImageVolumes.KEY))
                .forEach(view -> ctr("snapshots", "remove", view));
        images.forEach(cri::removeImage);
    }

    /** Releases the pulls that were in progress when the host stopped, which would otherwise reuse unsynced layers. */
    public void removeInterruptedPulls() {
        List<String> leases = ctr("leases", "list")
                .lines()
                .filter(line -> line.contains(EXPIRY))
                .map(line -> line.split("\\s+")[0])
                .toList();
        if (!leases.isEmpty()) {
            List<String> words = new ArrayList<>(List.of("leases", "delete", "--sync"));
            words.addAll(leases);
            ctr(words.toArray(String[]::new));
        }
    }

    private String ctr(String... words) {
        List<String> command = new ArrayList<>(List.of(
                settings.programs().ctr().toString(),
                "-a",
                settings.paths().containerdSocket().toString(),
                "-n",
                "k8s.io"));
        command.addAll(List.of(words));
        return new Command(command, "", DEADLINE).runOrThrow();
    }
}
