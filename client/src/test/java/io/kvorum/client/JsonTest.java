package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.Status;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JsonTest {
    private static KubernetesResource readUntyped(String apiVersion, String kind) {
        String text = "{\"apiVersion\": \"%s\", \"kind\": \"%s\"}".formatted(apiVersion, kind);
        return Json.read(text, KubernetesResource.class);
    }

    @Test
    void onlyStatusIsRegisteredSoThatNoOtherClassesAreLoaded() {
        assertThat(readUntyped("v1", "Status")).isInstanceOf(Status.class);
        assertThat(readUntyped("gateway.networking.k8s.io/v1", "Gateway"))
                .isInstanceOf(GenericKubernetesResource.class);
    }

    @Test
    void managedFieldsAreSkippedButTextThatLooksLikeThemIsKept() {
        byte[] json = """
                [{"data":{"managedFields":"[1]"},"metadata":{"annotations":{"a":"\\"managedFields\\":[}"},
                  "managedFields":[{"manager":"]","fieldsV1":{"f:data":{}}}],"name":"a"}},{}]""".getBytes(StandardCharsets.UTF_8);

        ConfigMap read = Json.readWithoutManagedFields(json, 1, ConfigMap.class);

        assertThat(read.getMetadata().getManagedFields()).isEmpty();
        assertThat(read.getMetadata().getName()).isEqualTo("a");
        assertThat(read.getMetadata().getAnnotations()).containsEntry("a", "\"managedFields\":[}");
        assertThat(read.getData()).containsEntry("managedFields", "[1]");
    }
}
