package io.kvorum.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Arbiter;
import io.kvorum.replication.Copy;
import io.kvorum.replication.VolumeRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The values are from the site of release 1.1.0, which the README in {@code stored-data} of tests/e2e describes. */
class VolumeKeyTest {
    private static final VolumeKey KEY = new VolumeKey("16FeJ05+nm1rasNT1gcgGukSzwXZrHW3ks6VuIISi54=");
    private static final Copy OWNER = new Copy("eb32c83de487c9b7", "h1", Copy.State.CURRENT, true);
    private static final Copy PEER = new Copy("408497e3e1282442", "h2", Copy.State.STALE, true);
    private static final Arbiter.Signature OF_OWNER =
            new Arbiter.Signature(32 << 20, "2f35b7101ea6519ace01647f127e44fd94ee5d7a1d43ac5f636bd0d469bc557c");

    @Test
    void storedSignatureIsValidOnlyForItsCopy() {
        assertThat(KEY.verify(request(OWNER))).contains(OF_OWNER);
        assertThat(KEY.verify(request(PEER))).isEmpty();
    }

    private static Arbiter.Request request(Copy copy) {
        var stored = new VolumeRecord(13, List.of(OWNER, PEER), List.of(), false, List.of());
        return new Arbiter.Request(
                "pvc-2aec8add-691e-4f25-85fa-e99c1ebb8fee", copy.id(), 13, null, stored, OF_OWNER, null, false);
    }
}
