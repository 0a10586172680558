package io.kvorum.datastore;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.certificates.revocation.RevocationRecord;
import io.kvorum.certificates.revocation.StoredRevocations;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplacedRevocationsTest {
    @Test
    void theRevocationsOfANewerSnapshotApplyToAnEarlierOne(@TempDir Path server) {
        KeyValue cluster =
                item("/registry/namespaces/kube-system", "{\"uid\":\"00000000-0000-0000-0000-000000000001\"}", 2);
        Path newer = server.resolve("newer");
        SnapshotWriter.write(newer, (bucket, visitor) -> {
            if (bucket == EtcdBucket.KEY) {
                for (KeyValue each : List.of(cluster, item("/kvorum/revoked-nodes/till", "{}", 3))) {
                    visitor.visit(new RevisionKey(each.modified().value(), 0).ofValue(), RecordCodec.encode(each));
                }
            }
        });

        ReplacedRevocations.keepFrom(newer, server);

        var restored = new StoredRevocations();
        restored.add(cluster);
        assertThat(new RevocationRecord(server).merge(restored)).containsOnlyKeys("till");
    }

    private static KeyValue item(String key, String value, long revision) {
        var at = new Revision(revision);
        return new KeyValue(Key.of(key), Bytes.utf8(value), at, at, 1, LeaseId.NONE);
    }
}
