package io.kvorum.kubelet.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cri.runtime.AuthConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialProvidersTest {
    private static final String CONFIGURATION = """
            kind: CredentialProviderConfig
            providers:
              - name: login
                apiVersion: credentialprovider.kubelet.k8s.io/v1
                matchImages: ["*.shop.test"]
                defaultCacheDuration: 1h
                args: [till]
                env: [{name: PASSWORD, value: sesame}]
            """;

    @TempDir
    private Path directory;

    private CredentialProviders providers(String configuration, String responseFields) throws IOException {
        Path plugin = Files.writeString(directory.resolve("login"), """
                #!/bin/sh
                cat >>"$0.requests"
                cat <<END
                {"kind": "CredentialProviderResponse", "apiVersion": "credentialprovider.kubelet.k8s.io/v1", %s,
                 "auth": {"*.shop.test": {"username": "$1", "password": "$PASSWORD"}, "other.test": {"username": "other"}}}
                END
                """.formatted(responseFields));
        assertThat(plugin.toFile().setExecutable(true)).isTrue();
        return CredentialProviders.read(Files.writeString(directory.resolve("config.yaml"), configuration), directory);
    }

    @ParameterizedTest
    @CsvSource({"Global, , 1", "Registry, 1m, 2", "Image, , 3", "Global, 0s, 4"})
    void responsesAreCachedAsThePluginSpecifies(String key, @Nullable String lifetime, int calls) throws IOException {
        CredentialProviders providers = providers(
                CONFIGURATION,
                "\"cacheKeyType\": \"" + key + (lifetime == null ? "" : "\", \"cacheDuration\": \"" + lifetime) + "\"");

        for (String image : List.of("a.shop.test/till:1", "a.shop.test/till:2", "a.shop.test/db", "b.shop.test/db")) {
            assertThat(providers.of(image))
                    .containsExactly(AuthConfig.newBuilder()
                            .setUsername("till")
                            .setPassword("sesame")
                            .build());
        }

        assertThat(providers.of("other.test/till")).isEmpty();
        assertThat(directory.resolve("login.requests"))
                .content()
                .hasLineCount(calls)
                .contains("\"a.shop.test/till\"");
    }

    @Test
    @Timeout(20)
    void aPluginMayWriteMoreThanAPipeHolds() throws IOException {
        CredentialProviders providers = providers(CONFIGURATION, "\"cacheKeyType\": \"Global\"" + " ".repeat(1 << 20));

        assertThat(providers.of("a.shop.test/till"))
                .extracting(AuthConfig::getPassword)
                .containsExactly("sesame");
    }

    @Test
    void aPluginThatFailsProvidesNothing() throws IOException {
        CredentialProviders providers = providers(CONFIGURATION, "invalid");
        assertThat(providers.of("a.shop.test/till")).isEmpty();
        Files.delete(directory.resolve("login"));
        assertThat(providers.of("a.shop.test/till")).isEmpty();
    }

    @Test
    void anInvalidConfigurationIsRejectedWithoutItsValues() {
        for (String invalid : List.of(
                "",
                CONFIGURATION.replace("}]", ""),
                CONFIGURATION.replace("login", "../login"),
                CONFIGURATION + "    tokenAttributes: {}")) {
            assertThatThrownBy(() -> providers(invalid, ""))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("sesame");
        }
    }
}
