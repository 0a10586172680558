package io.kvorum.kubelet.image;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.cri.runtime.Image;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Pulls an image from its registry with the credentials that apply, and records who may use it. Thread-safe. */
public record RegistryPulls(CriClient cri, ImagePulls.NodeCredentials ownCredentials, PullRecords records) {
    /** @param configurations the Docker configurations of pull secrets, in Base64 */
    public void pullWith(List<String> configurations, String namespace, String image, Duration timeout) {
        pull(PullCredentials.in(configurations.stream(), image), namespace, image, timeout);
    }

    void pull(List<AuthConfig> ofPod, String namespace, String image, Duration timeout) {
        Consumer<Optional<AuthConfig>> puller = auth -> cri.pullImage(image, auth, timeout);
        if (ofPod.isEmpty()) {
            bring(nodeAttempts(image), puller);
            cri.imageStatus(image).ifPresent(pulled -> records.pulledByNode(pulled.getId()));
            return;
        }
        // The same image may be on the node under another name.
        Set<String> before = cri.listImages().stream().map(Image::getId).collect(Collectors.toSet());
        if (cri.imageStatus(image).isEmpty()) {
            records.begin(image, namespace);
        }
        try {
            Stream<AuthConfig> attempts = Stream.concat(ofPod.stream(), ownCredentials.provided(image).stream());
            AuthConfig used = bring(attempts.map(Optional::of).toList(), puller).orElseThrow();
            cri.imageStatus(image)
                    .map(Image::getId)
                    .ifPresent(id -> records.pulledWith(used, id, namespace, before.contains(id)));
        } finally {
            records.end(image, namespace);
        }
    }

    /**
     * Returns the credentials to try for a pod that has none of its own. One attempt has no credentials, so that the runtime uses those of
     * its own configuration.
     */
    private List<Optional<AuthConfig>> nodeAttempts(String image) {
        List<Optional<AuthConfig>> attempts = new ArrayList<>();
        ownCredentials.provided(image).forEach(each -> attempts.add(Optional.of(each)));
        attempts.add(Optional.empty());
        ownCredentials.of(CredentialScope.ofImage(image).registry()).forEach(each -> attempts.add(Optional.of(each)));
        return attempts;
    }

    /** Tries the credentials in order, as long as the registry is reachable and rejects them. */
    private static Optional<AuthConfig> bring(
            List<Optional<AuthConfig>> attempts, Consumer<Optional<AuthConfig>> puller) {
        for (Optional<AuthConfig> attempt : attempts.subList(0, attempts.size() - 1)) {
            try {
                puller.accept(attempt);
                return attempt;
            } catch (CriException rejected) {
                if (rejected.kind() != CriException.Kind.FAILED && rejected.kind() != CriException.Kind.NOT_FOUND) {
                    throw rejected;
                }
            }
        }
        puller.accept(attempts.getLast());
        return attempts.getLast();
    }
}
