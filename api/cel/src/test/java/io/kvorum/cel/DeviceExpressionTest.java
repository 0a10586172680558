package io.kvorum.cel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class DeviceExpressionTest {
    private static final JsonNode CARD = JsonMapper.shared().readTree("""
            {"name":"gpu-0",
             "attributes":{"model":{"string":"A5000"},"index":{"int":3},"shared":{"bool":true},
                           "driverVersion":{"version":"1.2.3"},"pci.example.org/root":{"string":"pci0"},"modes":{"strings":["a","b"]},
                           "firmware":{"versions":["1.2.3","2.0.0"]}},
             "capacity":{"memory":{"value":"16Gi"}}}""");

    private static boolean matches(String text) throws Exception {
        return DeviceExpression.compile(text).matches("gpu.example.com", CARD, CostBudget.ofRequest());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device.driver == 'gpu.example.com' && !device.allowMultipleAllocations",
                "device.attributes['gpu.example.com'].model == 'A5000' && device.attributes['gpu.example.com'].index > 2",
                "device.attributes['gpu.example.com'].shared",
                "device.attributes['gpu.example.com'].driverVersion.isGreaterThan(semver('1.2.0'))",
                "device.attributes['gpu.example.com'].driverVersion.compareTo(semver('1.2.3')) == 0",
                "device.attributes['pci.example.org'].root == 'pci0' && 'b' in device.attributes['gpu.example.com'].modes",
                "semver('2.0.0') in device.attributes['gpu.example.com'].firmware",
                "device.capacity['gpu.example.com'].memory.compareTo(quantity('10Gi')) >= 0",
                "'model' in device.attributes['gpu.example.com'] && !('model' in device.attributes['other.example'])",
                "!has(device.attributes['other.example'].model) && has(device.attributes['gpu.example.com'].model)",
                "'gpu.example.com' in device.attributes && device.attributes['other.example'].size() == 0",
                "cel.bind(own, device.attributes['gpu.example.com'], own.shared && own.model.startsWith('A'))",
            })
    void expressionSeesDeviceAttributes(String text) throws Exception {
        assertThat(matches(text)).as(text).isTrue();
    }

    @Test
    void missingAttributeIsAnError() {
        assertThatThrownBy(() -> matches("device.attributes['other.example'].model == 'x'"))
                .isInstanceOf(EvaluationFailed.class)
                .hasMessageContaining("no such key: model");
        assertThatThrownBy(() -> matches("device.attributes['gpu.example.com'].model"))
                .isInstanceOf(EvaluationFailed.class)
                .hasMessage("must evaluate to true or false");
    }

    @Test
    void nonBooleanExpressionIsRejected() {
        assertThatThrownBy(() -> DeviceExpression.compile("device.driver")).isInstanceOf(CompilationFailed.class);
        assertThatThrownBy(() -> DeviceExpression.compile("device.model == 'x'"))
                .isInstanceOf(CompilationFailed.class);
        assertThatThrownBy(() -> DeviceExpression.compile("true" + " ".repeat(10_240)))
                .isInstanceOf(CompilationFailed.class);
    }
}
