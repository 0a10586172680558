package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.certificates.revocation.StoredRevocations;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationRecordTest {
    private static final String SHOP = "00000000-0000-0000-0000-000000000001";
    private static final String CLINIC = "00000000-0000-0000-0000-000000000002";

    @TempDir
    private Path server;

    @Test
    void theLatestVersionAppliesInAnyOrder() {
        assertThat(generation(SHOP, "{'generation':'second'}", 20)).isEqualTo("second");
        assertThat(generation(SHOP, "{}", 10)).isEqualTo("second");
        assertThat(generation(SHOP, "{'sequence':30}", 25)).isEmpty();
        assertThat(generation(SHOP, "{'generation':'second','sequence':20}", 1000))
                .as("written back by a server that has missed the last revocation")
                .isEmpty();
        assertThat(generation(SHOP, "{'generation':'second','sequence':30}", 30))
                .isEmpty();
    }

    @Test
    void anotherClusterNeitherGetsNorErasesTheRevocations() {
        assertThat(generation(SHOP, "{}", 20)).isEmpty();

        assertThat(generation(CLINIC, "{'generation':'own'}", 10)).isEqualTo("own");

        assertThat(generation(SHOP, "{'generation':'stolen'}", 10)).isEmpty();
    }

    private String generation(String cluster, String document, long revision) {
        var stored = new StoredRevocations();
        stored.add(item("/registry/namespaces/kube-system", "{'metadata':{'uid':'" + cluster + "'}}", 1));
        stored.add(item("/kvorum/revoked-nodes/till", document, revision));
        return new RevocationRecord(server)
                .merge(stored)
                .firstEntry()
                .getValue()
                .path("generation")
                .asString("");
    }

    private static KeyValue item(String key, String value, long revision) {
        var at = new Revision(revision);
        return new KeyValue(Key.of(key), Bytes.utf8(value.replace('\'', '"')), at, at, 1, LeaseId.NONE);
    }
}
