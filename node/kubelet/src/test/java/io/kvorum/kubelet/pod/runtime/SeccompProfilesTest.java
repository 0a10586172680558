package io.kvorum.kubelet.pod.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.SeccompProfile;
import io.kvorum.kubelet.desired.SetupFailed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeccompProfilesTest {
    private final SeccompProfiles profiles = new SeccompProfiles(Path.of("/var/lib/kubelet/seccomp"), false);

    @Test
    void localhostProfileIsResolvedBelowTheDirectory() {
        assertThat(profiles.of(new SeccompProfile("shop/audit.json", "Localhost"))
                        .getLocalhostRef())
                .isEqualTo("/var/lib/kubelet/seccomp/shop/audit.json");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/tmp/allow.json", "../pods/1/allow.json", "a/../../allow.json"})
    void pathOutsideTheDirectoryIsRejected(String path) {
        assertThatThrownBy(() -> profiles.of(new SeccompProfile(path, "Localhost")))
                .isInstanceOf(SetupFailed.class);
    }
}
