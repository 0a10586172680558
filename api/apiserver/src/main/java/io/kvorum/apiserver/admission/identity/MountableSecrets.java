package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.cluster.Fields;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The Secrets that pods may use under a ServiceAccount with the annotation {@value #ANNOTATION}. Immutable. */
record MountableSecrets(String account, Set<String> secrets, Set<String> pullSecrets) {
    private static final String ANNOTATION = "kubernetes.io/enforce-mountable-secrets";
    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "True", "TRUE");

    /** Returns the Secrets that the ServiceAccount allows; empty if the account does not restrict Secrets. */
    static Optional<MountableSecrets> of(JsonNode account) {
        return Optional.of(account)
                .filter(_ -> TRUE.contains(Tree.text(account, "metadata", "annotations", ANNOTATION)))
                .map(_ -> new MountableSecrets(
                        Fields.name(account), names(account, "secrets"), names(account, "imagePullSecrets")));
    }

    private static Set<String> names(JsonNode account, String field) {
        return Tree.objects(account, field).stream()
                .map(each -> Tree.text(each, "name"))
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the violation for a new pod's first reference to a Secret that is not allowed. */
    Optional<String> violationOfPod(JsonNode spec) {
        Stream<String> volumes = Tree.objects(spec, "volumes").stream()
                .filter(volume -> volume.has("secret"))
                .flatMap(volume -> unlisted("volume with", Tree.text(volume, "secret", "secretName")));
        return Stream.of(
                        volumes,
                        ofContainers("init container", spec.path("initContainers")),
                        ofContainers("container", spec.path("containers")),
                        ofPullSecrets(Tree.objects(spec, "imagePullSecrets")))
                .flatMap(each -> each)
                .findFirst();
    }

    Optional<String> violationOfEphemeralContainers(JsonNode spec) {
        return ofContainers("ephemeral container", spec.path("ephemeralContainers"))
                .findFirst();
    }

    private Stream<String> ofContainers(String role, JsonNode containers) {
        return containers.valueStream().flatMap(container -> {
            String user = role + " " + Tree.text(container, "name");
            return Stream.concat(
                    Tree.objects(container, "env").stream()
                            .filter(variable -> Tree.has(variable, "valueFrom", "secretKeyRef"))
                            .flatMap(variable -> unlisted(
                                    "%s with envVar %s referencing".formatted(user, Tree.text(variable, "name")),
                                    Tree.text(variable, "valueFrom", "secretKeyRef", "name"))),
                    Tree.objects(container, "envFrom").stream()
                            .filter(source -> source.has("secretRef"))
                            .flatMap(source -> unlisted(
                                    user + " with envFrom referencing", Tree.text(source, "secretRef", "name"))));
        });
    }

    private Stream<String> ofPullSecrets(List<? extends JsonNode> references) {
        return IntStream.range(0, references.size())
                .filter(index -> !pullSecrets.contains(Tree.text(references.get(index), "name")))
                .mapToObj(index -> notAllowed(
                        "imagePullSecrets[%d].name".formatted(index),
                        Tree.text(references.get(index), "name"),
                        "imagePullSecret"));
    }

    private Stream<String> unlisted(String user, String secret) {
        return secrets.contains(secret)
                ? Stream.empty()
                : Stream.of(notAllowed(user + " secret.secretName", secret, "secret"));
    }

    private String notAllowed(String field, String name, String kind) {
        return "%s=\"%s\" is not allowed because service account %s does not reference that %s"
                .formatted(field, name, account, kind);
    }
}
