package io.kvorum.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

class LifecycleTest {
    @Test
    void clustersAreIndependentAndLeaveNothingBehind() throws IOException {
        Path kubeconfig;
        URI url;
        try (Kvorum first = Kvorum.builder().nodes(2).start();
                Kvorum second = Kvorum.start()) {
            kubeconfig = first.newNamespace().kubeconfig();
            url = first.url();
            first.await("node", "node-2").within(Duration.ZERO).condition("Ready");
            second.await("node", "node-2").within(Duration.ZERO).deleted();
        }

        assertThat(kubeconfig).doesNotExist();
        assertThatThrownBy(() -> new Socket(url.getHost(), url.getPort()).close())
                .isInstanceOf(ConnectException.class);
    }

    @Test
    void closedClusterRejectsCalls() {
        Kvorum kvorum = Kvorum.start();
        kvorum.close();
        kvorum.close();

        assertThatIllegalStateException().isThrownBy(kvorum::newNamespace).withMessage("this Kvorum is closed");
    }

    @Test
    void runtimeContainsNoNativeCode() throws IOException {
        List<String> names = new ArrayList<>();
        try (var jar = new ZipInputStream(Kvorum.class.getResourceAsStream("runtime.jar"))) {
            for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
                names.add(entry.getName());
            }
        }

        assertThat(names)
                .contains("io/kvorum/testcluster/Commands.class")
                .noneMatch(Pattern.compile("\\.(so|dll|dylib)$|^io/kvorum/backend/")
                        .asPredicate());
    }
}
