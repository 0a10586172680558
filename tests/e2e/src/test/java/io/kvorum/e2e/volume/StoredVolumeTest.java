package io.kvorum.e2e.volume;

import static io.kvorum.e2e.volume.StoredVolumeFilesTest.SAMPLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Starts a volume that an earlier release wrote. The README in {@code stored-data} describes the sample. */
@Tag("volumes")
class StoredVolumeTest {
    private static final String CLAIM = "default/receipts";

    @RegisterExtension
    final Lab lab = new Lab("oldvol", "10.89.160", 3);

    @Test
    void volumeIsMountedWithItsFilesAndReplicatesNewWrites() {
        var site = new GuestSite(lab);
        site.startServer();
        for (String host : List.of("h2", "h3")) {
            site.addAgent(
                    host,
                    "unzip -q %s '%s/*' -d /var/tmp; mv /var/tmp/%2$s/* %s".formatted(SAMPLE, host, GuestSite.COPIES));
        }
        site.awaitNodes();

        for (String name : List.of("class", "volume", "claim")) {
            var object =
                    (ObjectNode) JsonMapper.shared().readTree(site.run("unzip -p %s %s.json".formatted(SAMPLE, name)));
            // The objects get new UIDs in this cluster, so the claim must bind again.
            object.withObject("/metadata").remove(List.of("uid", "resourceVersion"));
            if (object.at("/spec/claimRef") instanceof ObjectNode reference) {
                reference.remove(List.of("uid", "resourceVersion"));
            }
            site.run("kubectl create -f - <<'END'\n" + object + "\nEND");
        }

        site.awaitState(CLAIM, "Healthy");
        site.until(
                "the mount",
                () -> site.attempt("h2", "test -d /run/kvorum-volumes/by-name/pvc-*/data")
                                .exitCode()
                        == 0);
        assertThat(site.inVolume(CLAIM, "seq 20000 | cmp - ledger; cat receipt"))
                .isEqualTo("4711");
        site.inVolume(CLAIM, "echo written-after-the-upgrade >new; sync new");
        site.await(
                "h3",
                "dd if=$(echo %s/pvc-*/data) bs=4M iflag=direct status=none | grep -q written-after-the-upgrade"
                        .formatted(GuestSite.COPIES));
    }
}
