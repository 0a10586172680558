package io.kvorum.volumebackup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupHookTest {
    @Test
    void theDefaultsAreThoseOfVelero() {
        assertThat(hook(Map.of("command", "/bin/sync")))
                .contains(new BackupHook("first", List.of("/bin/sync"), Duration.ofSeconds(30), false));
    }

    @Test
    void allAnnotationsApplyAndTheTimeoutIsCapped() {
        assertThat(hook(Map.of(
                        "command", "[\"sh\", \"a b\"]", "container", "db", "timeout", "9h", "on-error", "Continue")))
                .contains(new BackupHook("db", List.of("sh", "a b"), Duration.ofMinutes(15), true));
    }

    @Test
    void fsfreezeIsNotRun() {
        assertThat(hook(Map.of("command", "[\"/sbin/fsfreeze\", \"--freeze\", \"/data\"]")))
                .isEmpty();
    }

    @Test
    void invalidAnnotationsAreNamed() {
        assertThatThrownBy(() -> hook(Map.of("command", "['sh']")))
                .hasMessageContaining("velero.io/command of pod shop/db");
        assertThatThrownBy(() -> hook(Map.of("command", "sync", "timeout", "30")))
                .hasMessageContaining("velero.io/timeout");
    }

    private static Optional<BackupHook> hook(Map<String, String> settings) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withNamespace("shop")
                .withName("db")
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("first")
                .endContainer()
                .endSpec()
                .build();
        settings.forEach((key, value) -> pod.getMetadata().getAnnotations().put(BackupHook.PRE + key, value));
        return BackupHook.of(pod, BackupHook.PRE);
    }
}
