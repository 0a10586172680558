package io.kvorum.controllers.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevisionsTest {
    private static final PodTemplateSpec TEMPLATE = new PodTemplateSpecBuilder()
            .withNewSpec()
            .withHostname("web")
            .endSpec()
            .build();

    @Test
    void highestRevisionIsCurrentAmongEqualTemplates() {
        Deployment deployment = new DeploymentBuilder()
                .withNewSpec()
                .withTemplate(TEMPLATE)
                .endSpec()
                .build();

        assertThat(Revisions.current(deployment, List.of(set("a", "1"), set("b", "2"))))
                .contains(set("b", "2"));
    }

    private static ReplicaSet set(String name, String revision) {
        return new ReplicaSetBuilder()
                .withNewMetadata()
                .withName(name)
                .addToAnnotations(Revisions.REVISION, revision)
                .endMetadata()
                .withNewSpec()
                .withTemplate(TEMPLATE)
                .endSpec()
                .build();
    }
}
