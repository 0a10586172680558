package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrillSettingsTest {
    @Test
    void aDrillUsesTheBuiltInNetworkAndSendsNoAuditEvents(@TempDir Path dataDir) {
        ServerConfig config = ConfigFixture.read(
                dataDir,
                "--backup-drill --flannel-backend none --disable-kube-proxy --kube-apiserver-arg audit-webhook-config-file=/siem.yaml --kube-apiserver-arg audit-policy-file=/policy.yaml");

        assertThat(config.cluster().flannelBackend()).isEqualTo("vxlan");
        assertThat(config.cluster().leadsServices()).isTrue();
        assertThat(config.apiserverArguments()).isEmpty();
    }

    @Test
    void theAuditLogStays() {
        assertThat(BackupOptions.withoutAuditWebhook(
                        List.of("audit-log-path=/a", "audit-policy-file=/p", "audit-webhook-mode=batch")))
                .containsExactly("audit-log-path=/a", "audit-policy-file=/p");
    }
}
