package io.kvorum.crictl;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.RuntimeChannel;
import io.kvorum.etcdctl.wire.UnixChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestartedRuntimeTest {
    @TempDir
    private Path directory;

    /** The second runtime simulates the first one after its restart. */
    @Test
    void clientReconnectsAfterARuntimeRestart() throws Exception {
        try (FakeRuntime before = new FakeRuntime(directory);
                FakeRuntime after = new FakeRuntime(directory);
                RuntimeChannel again = new RuntimeChannel(after.socket);
                UnixChannel channel = UnixChannel.open(before.socket, again)) {
            CriClient client = new CriClient(channel, () -> {});
            assertThat(client.version().getRuntimeName()).isEqualTo("containerd");

            before.stop();

            assertThat(client.version().getRuntimeName()).isEqualTo("containerd");
        }
    }
}
