package io.kvorum.server.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RuntimeClassesTest {
    @Test
    void podCanSelectEachConfiguredRuntimeByName() {
        assertThat(RuntimeClasses.all())
                .extracting(each -> each.getMetadata().getName() + " -> " + each.getHandler())
                .contains("crun -> crun", "nvidia -> nvidia", "spin -> spin");
    }
}
