package io.kvorum.kubelet.pod.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerRestartRuleOnExitCodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartRulesTest {
    private static Container container(String name, String policy) {
        return new ContainerBuilder(PodFixture.container(name))
                .withRestartPolicy(policy)
                .build();
    }

    private static Container withRule(String name, String policy, String operator, int exitCode) {
        return new ContainerBuilder(container(name, policy))
                .addNewRestartPolicyRule()
                .withAction("Restart")
                .withExitCodes(new ContainerRestartRuleOnExitCodes(operator, List.of(exitCode)))
                .endRestartPolicyRule()
                .build();
    }

    private static PodFixture pod(String policy) {
        return new PodFixture().policy(policy).sandbox(0, true);
    }

    private static Action startedAgain(String name) {
        return new Action.StartContainer(name, 1, "sandbox-0", RestartBackoff.after(Duration.ZERO));
    }

    @Test
    void containerRestartPolicyOverridesThePodRestartPolicy() {
        PodFixture both = pod("Never")
                .main(container("keeps", "Always"))
                .main(container("once", null))
                .exited("keeps", 0, 0)
                .exited("once", 0, 1);
        assertThat(both.plan().actions()).containsExactly(startedAgain("keeps"));
        assertThat(PodPhase.of(both.situation())).isEqualTo(PodPhase.RUNNING);

        PodFixture once = pod("Always").main(container("once", "Never")).exited("once", 0, 0);
        assertThat(PodPhase.of(once.situation())).isEqualTo(PodPhase.SUCCEEDED);
        PodFixture failed = pod("Always").main(container("once", "Never")).exited("once", 0, 3);
        assertThat(PodPhase.of(failed.situation())).isEqualTo(PodPhase.FAILED);
    }

    @Test
    void exitCodeThatMatchesARuleCausesARestartRegardlessOfPolicy() {
        Container trainer = withRule("a", "Never", "In", 42);
        PodFixture retried = pod("Never").main(trainer).exited("a", 0, 42);
        assertThat(retried.plan().actions()).containsExactly(startedAgain("a"));
        assertThat(PodPhase.of(retried.situation())).isEqualTo(PodPhase.RUNNING);

        PodFixture broken = pod("Never").main(trainer).exited("a", 0, 1);
        assertThat(PodPhase.of(broken.situation())).isEqualTo(PodPhase.FAILED);

        Container anyOther = withRule("a", "Never", "NotIn", 42);
        assertThat(pod("Never").main(anyOther).exited("a", 0, 1).plan().actions())
                .containsExactly(startedAgain("a"));
    }

    @Test
    void anInitContainerIsRetriedByItsRulesUntilItSucceeds() {
        Container init = withRule("i", "Never", "In", 42);
        PodFixture retried = pod("Never").init(init).main("a").exited("i", 0, 42);
        assertThat(retried.plan().actions()).containsExactly(startedAgain("i"));
        assertThat(PodPhase.of(retried.situation())).isEqualTo(PodPhase.PENDING);

        PodFixture broken = pod("Always").init(init).main("a").exited("i", 0, 1);
        assertThat(PodPhase.of(broken.situation())).isEqualTo(PodPhase.FAILED);

        Container always = withRule("i", "Never", "NotIn", 42);
        PodFixture done = pod("Never").init(always).main("a").exited("i", 0, 0);
        assertThat(done.plan().actions())
                .containsExactly(new Action.StartContainer("a", 0, "sandbox-0", Duration.ZERO));
    }

    @Test
    void aContainerStoppedForANewImageRestartsRegardlessOfPolicy() {
        Container updated = new ContainerBuilder(PodFixture.container("a"))
                .withImage("busybox:2")
                .build();
        PodFixture pod = pod("Never").main(updated).running("a", 0);
        assertThat(pod.plan().actions()).singleElement().isInstanceOf(Action.ReplaceContainer.class);

        PodFixture stopped = pod("Never").main(updated).exited("a", 0, 0);
        stopped.notes.put(
                "a",
                ContainerRecord.EMPTY
                        .launched("a-0", Duration.ofSeconds(80), true, true)
                        .withReplaced("a-0"));
        assertThat(stopped.plan().actions()).containsExactly(startedAgain("a"));
        assertThat(PodPhase.of(stopped.situation())).isEqualTo(PodPhase.RUNNING);
    }
}
