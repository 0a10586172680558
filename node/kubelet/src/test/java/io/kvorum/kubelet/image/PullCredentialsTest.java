package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.kvorum.cri.runtime.AuthConfig;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PullCredentialsTest {
    @ParameterizedTest
    @CsvSource({
        "registry.local, registry.local/web:1, true",
        "https://registry.local/v2/, registry.local/web:1, true",
        "*.registry.local, eu.registry.local/web, true",
        "*.registry.local, registry.local/web, false",
        "*.registry.local, a.b.registry.local/web, false",
        "my-*.registry.local, my-own.registry.local/web, true",
        "registry.local, registry.local:5000/web, false",
        "registry.local:5000, registry.local:5000/web, true",
        "registry.local/team, registry.local/team/web, true",
        "registry.local/team, registry.local/others/web, false",
        "https://index.docker.io/v1/, busybox, true",
        "docker.io/library, busybox:1, true",
        "docker.io/rancher, busybox:1, false",
        "registry.local, team/web, false",
    })
    void aKeyMatchesImagesByUpstreamsRules(String key, String image, boolean isFor) {
        assertThat(CredentialScope.ofKey(key).covers(CredentialScope.ofImage(image)))
                .isEqualTo(isFor);
    }

    @Test
    void allMatchingCredentialsAreTriedMostSpecificFirst() {
        Map<String, Secret> secrets = Map.of(
                "one", secret("{'auths':{'reg.local':{'username':'all'},'reg.local/b':{'username':'b'}}}"),
                "two",
                        secret("{'auths':{'reg.local/a':{'auth':'%s'},'*.local':{'username':'glob'}}}"
                                .formatted(base64("a:x:y"))),
                "odd", secret("{'auths':{"));
        PullCredentials credentials = new PullCredentials((namespace, name) -> Optional.ofNullable(secrets.get(name)));

        assertThat(credentials.of(pod("one", "odd", "two", "missing"), "reg.local/a/web:1"))
                .extracting(AuthConfig::getUsername)
                .containsExactly("a", "all", "glob");
        assertThat(credentials.of(pod("two"), "reg.local/a/web:1").getFirst().getPassword())
                .isEqualTo("x:y");
    }

    private static Secret secret(String json) {
        return new SecretBuilder()
                .addToData(".dockerconfigjson", base64(json.replace('\'', '"')))
                .build();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Pod pod(String... secrets) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .endMetadata()
                .withNewSpec()
                .withImagePullSecrets(
                        Arrays.stream(secrets).map(LocalObjectReference::new).toList())
                .endSpec()
                .build();
    }
}
