package io.kvorum.torture.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.grpc.StatusRuntimeException;
import io.kvorum.torture.cluster.MemberConnection;
import io.kvorum.torture.history.RunStatistics;
import java.time.Duration;
import java.util.Random;

/** Overwrites one key with large values, whose history the watchers compare, and deletes it. Not thread-safe. */
public final class LargeValues {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BYTES = 1_400_000;

    private final RunStatistics tally;
    private final Random random;

    public LargeValues(RunStatistics tally, Random random) {
        this.tally = tally;
        this.random = random;
    }

    public void write(MemberConnection connection, int count) {
        ByteString key = ByteString.copyFromUtf8("large/" + random.nextLong());
        try {
            for (int i = 0; i < count; i++) {
                String value = "%016x".formatted(random.nextLong()).repeat(1 + random.nextInt(MAX_BYTES / 16));
                connection
                        .kv(TIMEOUT)
                        .put(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(ByteString.copyFromUtf8(value))
                                .build());
            }
            connection
                    .kv(TIMEOUT)
                    .deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
        } catch (StatusRuntimeException e) {
            tally.failed(e.getStatus());
        }
    }
}
