package io.kvorum.e2e.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Lab;
import io.kvorum.e2e.fixture.ScriptedCluster;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores the backups of earlier releases. The README in {@code stored-data} describes the samples. */
class StoredBackupTest {
    private static final String USB = "/var/lib/usb";

    @RegisterExtension
    final Lab lab = new Lab("oldbkp", "10.94.75", 1);

    private final ScriptedCluster site = new ScriptedCluster(lab);

    @ParameterizedTest
    @ValueSource(strings = {"1.0.0", "1.1.0"})
    void siteIsRestoredWithItsObjectsAndItsVolume(String release) {
        site.run("mount --mkdir -t tmpfs usb %1$s; tar -xzf %2$s -C %1$s"
                .formatted(
                        USB,
                        Lab.repository()
                                .resolve("tests/e2e/src/test/resources/stored-data/backup-" + release + ".tar.gz")));

        assertThat(site.run("k3s backup restore --token secret --backup-target " + USB))
                .contains("shop/data-till-0");
        // The host has no images, so no pod can write the file again.
        site.start("h1", "server", "--disable", "traefik,metrics-server", "--backup-disable-schedule");

        assertThat(site.await("h1", "cat " + ScriptedCluster.DATA + "/storage/pvc-*_shop_data-till-0/receipt"))
                .isEqualTo("4711");
        assertThat(site.await("h1", """
                        kubectl -n shop get secret db -o jsonpath={.data.password} | base64 -d; echo
                        kubectl -n shop get configmap settings -o jsonpath='{.data.opening}{"\\n"}'
                        kubectl -n shop get statefulset/till deployment/web service/web -o name
                        """).lines())
                .containsExactly(
                        "correct-horse", "07:00", "statefulset.apps/till", "deployment.apps/web", "service/web");
        site.awaitOutput("kubectl -n shop get pvc data-till-0 -o jsonpath={.status.phase}", "Bound");
    }
}
