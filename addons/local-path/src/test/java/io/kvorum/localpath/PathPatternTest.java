package io.kvorum.localpath;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PathPatternTest {
    private static final PersistentVolumeClaim CLAIM = new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .withNamespace("shop")
            .withName("db")
            .addToLabels("tier", "gold")
            .addToAnnotations("example.com/folder", "../..")
            .endMetadata()
            .build();

    @ParameterizedTest
    @CsvSource({
        "{{ .PVC.Namespace }}/{{ .PVC.Name }}, shop/db",
        "{{.PVC.Namespace}}/{{.PVC.Name}}/{{.PVName}}/, shop/db/pvc-1",
        "{{ .PVC.Namespace }}/{{ .PVC.Name }}/{{ .PVC.Labels.tier }}, shop/db/gold",
        "{{ .PVC.Namespace }}/{{ .PVC.Name }}/{{ index .PVC.Labels \"tier\" }}-{{ .PVC.Labels.none }}, shop/db/gold-",
        "{{ .PVC.Namespace }} {{- \"/\" -}} {{ .PVC.Name }}, shop/db",
        "{{ .PVC.Owner }}, Owner is not defined",
        "{{ .PVC.Labels }}, is not a string",
        "{{ if .PVName }}a{{ end }}, unsupported action",
        "{{ .PVC.Namespace }}/{{ .PVC.Name, its braces do not match",
        "{{ .PVC.Namespace }}_{{ .PVC.Name }}, could collide with the directory of another claim",
        "{{ .PVC.Namespace }}/{{ .PVC.Name }}2, could collide with the directory of another claim",
    })
    void theDirectoryNameFollowsTheGoTemplate(String pattern, String answer) {
        String output;
        try {
            output = new PathPattern(pattern, false).directory("pvc-1", CLAIM);
        } catch (IllegalStateException rejected) {
            output = rejected.getMessage();
        }

        assertThat(output).contains(answer);
    }

    @Test
    void anAdministratorCanAllowUnsafePatterns() {
        assertThat(new PathPattern("{{ .PVC.Namespace }}_{{ .PVC.Name }}", true).directory("pvc-1", CLAIM))
                .isEqualTo("shop_db");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/etc",
                "",
                ".",
                "../{{ .PVName }}",
                "{{ .PVC.Namespace }}/{{ .PVC.Name }}/{{ index .PVC.Annotations \"example.com/folder\" }}/../x"
            })
    void noPatternEscapesTheStoragePath(String pattern) {
        assertThatThrownBy(() -> new PathPattern(pattern, true).directory("pvc-1", CLAIM))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is not a subdirectory of the storage path");
    }
}
