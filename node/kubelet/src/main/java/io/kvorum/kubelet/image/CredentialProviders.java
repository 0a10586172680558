package io.kvorum.kubelet.image;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The image credential provider plugins of a CredentialProviderConfig. Thread-safe. */
public final class CredentialProviders {
    public static final CredentialProviders NONE = new CredentialProviders(List.of());

    private final List<CredentialProvider> providers;

    private CredentialProviders(List<CredentialProvider> providers) {
        this.providers = providers;
    }

    /**
     * Reads a configuration file, or a directory of them. As in K3s, a missing configuration means that there are no providers.
     *
     * @param plugins the directory of the plugins, which need not exist before the first pull
     * @throws IllegalArgumentException if the configuration is invalid; the message contains none of its values
     */
    public static CredentialProviders read(Path configuration, Path plugins) {
        List<CredentialProvider> providers = new ArrayList<>();
        try {
            for (Path file : files(configuration)) {
                JsonNode document = document(file);
                if (!document.path("kind").asString("").equals("CredentialProviderConfig")
                        || document.path("providers").isEmpty()) {
                    throw new IllegalArgumentException(
                            file + " must be a CredentialProviderConfig with at least one provider");
                }
                document.path("providers").forEach(entry -> providers.add(new CredentialProvider(entry, plugins)));
            }
        } catch (IOException failure) {
            throw new IllegalArgumentException("cannot read %s: %s".formatted(configuration, failure), failure);
        }
        return new CredentialProviders(List.copyOf(providers));
    }

    private static JsonNode document(Path file) throws IOException {
        try {
            return YamlDocuments.readSettings(Files.readString(file));
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException(file + " is not valid YAML");
        }
    }

    /** @throws IllegalArgumentException if a configuration that the administrator has named is missing or invalid */
    public static void check(String configuration) {
        if (!configuration.isEmpty()
                && read(Path.of(configuration), Path.of("/")).providers.isEmpty()) {
            throw new IllegalArgumentException("no configuration file found at " + configuration);
        }
    }

    private static List<Path> files(Path configuration) throws IOException {
        if (!Files.isDirectory(configuration)) {
            return Files.exists(configuration) ? List.of(configuration) : List.of();
        }
        return Directories.names(configuration).stream()
                .filter(name -> name.matches(".*\\.(json|ya?ml)"))
                .sorted()
                .map(configuration::resolve)
                .toList();
    }

    /** Returns the credentials of all providers that match the image. A provider that fails is logged and skipped. May block. */
    public List<AuthConfig> of(String image) {
        return providers.stream()
                .flatMap(provider -> provider.credentialsFor(image).stream())
                .toList();
    }
}
