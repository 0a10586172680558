package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAttributeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceCapacity;
import io.kvorum.scheduler.devices.AllocationFailed;
import io.kvorum.scheduler.devices.DeviceSelectors;
import org.junit.jupiter.api.Test;

class DeviceExpressionsTest {
    private static final Device CARD = new DeviceBuilder()
            .withName("card-0")
            .addToAttributes(
                    "model", new DeviceAttributeBuilder().withString("A5000").build())
            .addToAttributes("index", new DeviceAttributeBuilder().withInt(3L).build())
            .addToAttributes(
                    "driver", new DeviceAttributeBuilder().withVersion("1.2.3").build())
            .addToAttributes(
                    "idle", new DeviceAttributeBuilder().withBool(false).build())
            .addToAttributes(
                    "ports", new DeviceAttributeBuilder().withInts(1L, 2L).build())
            .addToAttributes(
                    "modes", new DeviceAttributeBuilder().withStrings("a", "b").build())
            .addToAttributes("unknown", new DeviceAttributeBuilder().build())
            .addToCapacity("memory", new DeviceCapacity(null, new Quantity("16Gi")))
            .build();

    private final DeviceExpressions expressions = new DeviceExpressions();

    private boolean matches(String expression) {
        return expressions.matches(
                "cel.bind(card, device.attributes['d.example.com'], " + expression + ")", "d.example.com", CARD);
    }

    @Test
    void theSchedulerSeesADeviceAsItsDriverDescribesIt() {
        assertThat(matches("card.model == 'A5000' && card.index == 3 && !card.idle"))
                .isTrue();
        assertThat(matches("card.driver.isGreaterThan(semver('1.2.0'))")).isTrue();
        assertThat(matches("2 in card.ports && 'b' in card.modes")).isTrue();
        assertThat(matches("device.capacity['d.example.com'].memory.isLessThan(quantity('8Gi'))"))
                .isFalse();
    }

    @Test
    void costLimitAppliesToAllSelectorsOfOneSearch() {
        Device wordy = new DeviceBuilder(CARD)
                .addToAttributes(
                        "notes",
                        new DeviceAttributeBuilder()
                                .withString("-".repeat(1 << 24))
                                .build())
                .build();
        String costly = "device.attributes['d.example.com'].notes != 'none'";
        DeviceSelectors search = expressions.forSearch();

        assertThat(search.matches(costly, "d.example.com", wordy)).isTrue();
        assertThatThrownBy(() -> {
                    for (int device = 0; device < 100; device++) {
                        search.matches(costly, "d.example.com", wordy);
                    }
                })
                .isInstanceOf(AllocationFailed.class)
                .hasMessageContaining("cost limit exceeded");
        assertThat(expressions.forSearch().matches(costly, "d.example.com", wordy))
                .isTrue();
    }

    @Test
    void evaluationErrorNamesTheDevice() {
        assertThatThrownBy(() -> matches("card.colour == 'red'"))
                .isInstanceOf(AllocationFailed.class)
                .hasMessageContaining("device card-0 of driver d.example.com")
                .hasMessageContaining("no such key: colour");
        assertThatThrownBy(() -> matches("card.unknown == 1")).hasMessageContaining("the attribute has no value");
    }
}
