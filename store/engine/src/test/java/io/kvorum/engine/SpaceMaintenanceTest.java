package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Alarm;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceMaintenanceTest {
    @TempDir
    private Path directory;

    @Test
    void noSpaceAlarmIsDisarmedOnlyWhenTheDataIsBelowTheQuota() {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withQuotaBytes(1 << 20))) {
            script.put("big", "x".repeat(1_200_000));
            assertThatThrownBy(() -> script.put("a", "1")).isInstanceOf(StoreException.Full.class);
            script.store().spaceMaintenance().check();
            assertThat(script.store().maintenance().alarms()).isNotEmpty();

            script.delete("big");
            script.store().compactPhysically(script.store().revision(), AuthCheck.ANYONE);
            script.restart();
            script.store().readBarrier();
            script.store().spaceMaintenance().check();

            assertThat(script.store().maintenance().alarms()).isEmpty();
            script.put("a", "1");
        }
    }

    @Test
    void historyIsCompactedEarlyOnlyNearTheQuota() {
        try (TestStore script = TestStore.with(EngineConfig.in(directory).withQuotaBytes(4 << 20))) {
            script.put("large", "1".repeat(1_200_000));
            assertThat(compactedAfterTwoChecks(script)).isEqualTo(Revision.ZERO);

            script.put("large", "2".repeat(1_200_000));
            Revision current = script.store().revision();

            assertThat(compactedAfterTwoChecks(script)).isEqualTo(current);
        }
    }

    /** The restart commits the size. */
    private static Revision compactedAfterTwoChecks(TestStore script) {
        script.restart();
        script.store().readBarrier();
        script.store().spaceMaintenance().compactNearQuota();
        script.put("small", "1");
        script.store().spaceMaintenance().compactNearQuota();
        return script.store().status().compacted();
    }

    @Test
    void corruptAlarmIsKeptAndBlocksDisarming() {
        try (TestStore script = TestStore.in(directory)) {
            Maintenance maintenance = script.store().maintenance();
            maintenance.raise(new Alarm(maintenance.self().value(), Alarm.Kind.NO_SPACE));
            maintenance.raise(new Alarm(maintenance.self().value(), Alarm.Kind.CORRUPT));

            script.store().spaceMaintenance().check();

            assertThat(maintenance.alarms()).hasSize(2);
        }
    }

    @Test
    void failedDefragmentationDeletesItsCopyAndKeepsTheData() throws IOException {
        try (TestStore script = TestStore.in(directory)) {
            script.put("a", "1");
            // Makes the last step fail, which replaces the file "current".
            Files.createDirectories(directory.resolve("state/current.new/blocked"));

            assertThatThrownBy(() -> script.store().maintenance().defragment()).isInstanceOf(StoreException.class);

            assertThat(directory.resolve("state/2")).doesNotExist();
            script.put("b", "2");
            script.restart();
            assertThat(script.get("a")).contains("1");
            assertThat(script.get("b")).contains("2");
        }
    }
}
