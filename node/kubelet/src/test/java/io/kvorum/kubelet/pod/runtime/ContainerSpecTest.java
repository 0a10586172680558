package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.kvorum.cri.runtime.Image;
import io.kvorum.cri.runtime.Int64Value;
import io.kvorum.cri.runtime.LinuxContainerSecurityContext;
import io.kvorum.cri.runtime.SELinuxOption;
import io.kvorum.cri.runtime.SecurityProfile.ProfileType;
import io.kvorum.cri.runtime.SupplementalGroupsPolicy;
import io.kvorum.kubelet.pod.state.PodFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContainerSpecTest {
    private static LinuxContainerSecurityContext security(PodSecurityContext ofPod, SecurityContext own) {
        return security(ofPod, own, Image.getDefaultInstance());
    }

    private static LinuxContainerSecurityContext security(PodSecurityContext ofPod, SecurityContext own, Image image) {
        Container container = PodFixture.container("main");
        container.setSecurityContext(own);
        Pod pod = new PodBuilder(new PodFixture().main("main").pod())
                .editSpec()
                .withSecurityContext(ofPod)
                .withContainers(container)
                .endSpec()
                .build();
        return new ContainerSpec(pod, container)
                .config(new ContainerSpec.Given(
                        0,
                        Optional.of(image),
                        Map.of(),
                        List.of(),
                        List.of(),
                        1L << 30,
                        new SeccompProfiles(Path.of("/var/lib/kubelet/seccomp"), false),
                        Optional.empty()))
                .getLinux()
                .getSecurityContext();
    }

    @Test
    void containerAppArmorProfileOverridesThePodProfile() {
        PodSecurityContext ofPod = new PodSecurityContextBuilder()
                .withNewAppArmorProfile(null, "Unconfined")
                .build();
        SecurityContext own = new SecurityContextBuilder()
                .withNewAppArmorProfile("only-read", "Localhost")
                .build();

        assertThat(security(ofPod, new SecurityContext()).getApparmor().getProfileType())
                .isEqualTo(ProfileType.Unconfined);
        assertThat(security(ofPod, own).getApparmor().getProfileType()).isEqualTo(ProfileType.Localhost);
        assertThat(security(ofPod, own).getApparmor().getLocalhostRef()).isEqualTo("only-read");
        assertThat(security(new PodSecurityContext(), new SecurityContext()).hasApparmor())
                .isFalse();
    }

    @Test
    void imageGroupsAreOmittedUnderTheStrictPolicy() {
        PodSecurityContext strict = new PodSecurityContextBuilder()
                .withSupplementalGroupsPolicy("Strict")
                .build();

        assertThat(security(strict, new SecurityContext()).getSupplementalGroupsPolicy())
                .isEqualTo(SupplementalGroupsPolicy.Strict);
        assertThat(security(new PodSecurityContext(), new SecurityContext()).getSupplementalGroupsPolicy())
                .isEqualTo(SupplementalGroupsPolicy.Merge);
    }

    @Test
    void aGroupWithoutAUserUsesTheImagesUser() {
        PodSecurityContext group =
                new PodSecurityContextBuilder().withRunAsGroup(3000L).build();
        Image ofNumber = Image.newBuilder()
                .setUid(Int64Value.newBuilder().setValue(1000))
                .build();
        Image ofName = Image.newBuilder().setUsername("nobody").build();

        assertThat(security(group, new SecurityContext(), ofNumber)
                        .getRunAsGroup()
                        .getValue())
                .isEqualTo(3000);
        assertThat(security(group, new SecurityContext(), ofNumber)
                        .getRunAsUser()
                        .getValue())
                .isEqualTo(1000);
        assertThat(security(group, new SecurityContext(), ofName)
                        .getRunAsGroup()
                        .getValue())
                .isEqualTo(3000);
        assertThat(security(group, new SecurityContext(), ofName).getRunAsUsername())
                .isEqualTo("nobody");
        assertThat(security(new PodSecurityContext(), new SecurityContext(), ofNumber)
                        .hasRunAsUser())
                .isFalse();
    }

    @Test
    void containerGroupOverridesThePodGroup() {
        PodSecurityContext ofPod = new PodSecurityContextBuilder()
                .withRunAsUser(1L)
                .withRunAsGroup(3000L)
                .build();
        SecurityContext own = new SecurityContextBuilder().withRunAsGroup(4000L).build();

        assertThat(security(ofPod, own).getRunAsGroup().getValue()).isEqualTo(4000);
        assertThat(security(ofPod, own).getRunAsUser().getValue()).isEqualTo(1);
    }

    @Test
    void nodeCanApplyADefaultSeccompProfile() {
        SeccompProfiles usual = new SeccompProfiles(Path.of("/profiles"), false);
        SeccompProfiles strict = new SeccompProfiles(Path.of("/profiles"), true);

        assertThat(usual.of(null).getProfileType()).isEqualTo(ProfileType.Unconfined);
        assertThat(strict.of(null).getProfileType()).isEqualTo(ProfileType.RuntimeDefault);
        assertThat(strict.of(new SeccompProfile(null, "Unconfined")).getProfileType())
                .isEqualTo(ProfileType.Unconfined);
        assertThat(strict.of(new SeccompProfile("till.json", "Localhost")).getLocalhostRef())
                .isEqualTo("/profiles/till.json");
    }

    @Test
    void aSidecarHasAtMostTheOomScoreOfTheSmallestContainer() {
        Container main = new ContainerBuilder(PodFixture.container("main"))
                .withNewResources()
                .addToRequests("memory", new Quantity("512Mi"))
                .endResources()
                .build();
        Pod pod = new PodFixture().sidecar("side").main(main).pod();

        assertThat(new ContainerSpec(pod, pod.getSpec().getInitContainers().getFirst())
                        .resources(1L << 30)
                        .getOomScoreAdj())
                .isEqualTo(500);
    }

    @Test
    void seLinuxOptionsOfAContainerReplaceThoseOfThePod() {
        PodSecurityContext ofPod = new PodSecurityContextBuilder()
                .withNewSeLinuxOptions()
                .withLevel("s0:c1")
                .endSeLinuxOptions()
                .build();
        SecurityContext own = new SecurityContextBuilder()
                .withNewSeLinuxOptions()
                .withType("spc_t")
                .endSeLinuxOptions()
                .build();

        assertThat(security(ofPod, new SecurityContext()).getSelinuxOptions().getLevel())
                .isEqualTo("s0:c1");
        assertThat(security(ofPod, own).getSelinuxOptions())
                .isEqualTo(SELinuxOption.newBuilder().setType("spc_t").build());
    }
}
