package io.kvorum.e2e.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Await;
import io.kvorum.e2e.fixture.Lab;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the lab's loop disks, without which the power cuts could not find a missing sync. */
class LoopDiskTest {
    @RegisterExtension
    final Lab lab = new Lab("loopd", "10.168.0", 1).withLoopDisks();

    @Test
    void powerOffDropsUnsyncedDataAndKeepsSyncedData() {
        // Repeated, because the kernel or a sync by another test may write the data before the power is off.
        Await.until("the loss of unsynced data", Duration.ofMinutes(3), () -> {
            inEachDirectory("echo synced >file; sync file .");
            inEachDirectory("echo unsynced >>file");

            lab.powerOff("h1");
            lab.powerOn("h1");

            assertThat(inEachDirectory("head -n 1 file")).isEqualTo("synced\nsynced\n");
            return !inEachDirectory("cat file").contains("unsynced");
        });
    }

    private String inEachDirectory(String commands) {
        String script = "for d in /etc /var/lib/rancher; do cd $d; %s; done".formatted(commands);
        return lab.exec("h1", Duration.ofMinutes(1), "sh", "-ec", script).expectSuccess();
    }
}
