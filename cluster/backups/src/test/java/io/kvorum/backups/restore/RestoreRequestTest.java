package io.kvorum.backups.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestoreRequestTest {
    private static LocalVolume volume(String name, String claim) {
        var volume = new NodeJob.Volume(name, "shop", claim, "/storage/" + name, false, 1, false);
        return new LocalVolume(volume, "h1", "{}", Map.of(), Map.of(), false, Instant.EPOCH);
    }

    private static RestoreRequest restore(LocalVolume from, LocalVolume into) {
        var source = new RestoreRequest.Source("peers", "nightly", "", Instant.EPOCH, VolumeResult.FROZEN, 1);
        return RestoreRequest.of(source, into, "h1", RestoreRequest.Options.ofCommand(NodeJob.Existing.REPLACE, false))
                .withDataOf(from);
    }

    @Test
    void replacedDataHasItsOriginAgainWhenItIsRestored() {
        RestoreRequest mistake = restore(volume("pvc-old", "db"), volume("pvc-live", "db"));
        String replaced = mistake.forNode(VolumeResult.of("", "")).replacedOrigin();
        Origin origin =
                Origin.of(Origin.Kind.REPLACED_VOLUME, "shop/db").with(Origin.VOLUME, KeptVolumes.describe(replaced));
        KeptVolume kept = KeptVolume.of("h1", true, new KeptItem("/storage/.replaced/db", origin, Instant.EPOCH, 0, 1));

        assertThat(mistake.destination().origin()).isEqualTo("pvc-old");
        assertThat(restore(kept.source(), mistake.destination()).destination().origin())
                .isEqualTo("pvc-live");
    }

    @Test
    void aCopyUnderAnotherClaimStartsItsOwnHistory() {
        assertThat(restore(volume("pvc-old", "db"), volume("pvc-copy", "copy"))
                        .destination()
                        .origin())
                .isEqualTo("pvc-copy");
    }
}
