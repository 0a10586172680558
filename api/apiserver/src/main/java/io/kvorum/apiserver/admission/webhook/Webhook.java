package io.kvorum.apiserver.admission.webhook;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.admission.dynamic.MatchConditions;
import io.kvorum.apiserver.admission.dynamic.MatchCriteria;
import io.kvorum.apiserver.webhook.WebhookAddress;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** One webhook of a configuration that has passed validation. Immutable. */
final class Webhook {
    private static final Duration LONGEST = Duration.ofSeconds(30);
    private static final List<String> KNOWN_REVIEWS = List.of("v1", "v1beta1");

    private final GroupVersionResource resource;
    private final String configuration;
    private final ObjectNode tree;
    private final MatchCriteria criteria;
    private final MatchConditions conditions;
    private final WebhookAddress address;

    /**
     * @param resource the resource of the webhook configuration
     * @param configuration the name of the webhook configuration
     * @param tree the webhook; must not be modified afterwards
     */
    Webhook(GroupVersionResource resource, String configuration, ObjectNode tree) {
        this.resource = resource;
        this.configuration = configuration;
        this.tree = tree;
        this.criteria = MatchCriteria.ofWebhook(tree);
        this.conditions = new MatchConditions(Tree.objects(tree, "matchConditions"));
        this.address = WebhookAddress.of(Tree.at(tree, "clientConfig"));
    }

    /** Returns the webhook's name, such as {@code pods.example.com}. */
    String name() {
        return Tree.text(tree, "name");
    }

    /** Returns an ID that is unique among the webhooks of the same type (mutating or validating). */
    String id() {
        return configuration + "/" + name();
    }

    String configuration() {
        return configuration;
    }

    /** Returns the command that removes the webhook. */
    String removal() {
        return "kubectl delete %s %s"
                .formatted(resource.resource().substring(0, resource.resource().length() - 1), configuration);
    }

    MatchCriteria criteria() {
        return criteria;
    }

    MatchConditions conditions() {
        return conditions;
    }

    /** Returns true for {@code failurePolicy: Ignore}. */
    boolean mayFail() {
        return Tree.text(tree, "failurePolicy").equals("Ignore");
    }

    Duration timeout() {
        Duration wanted = Duration.ofSeconds(Math.max(1, Tree.numberOr(10, tree, "timeoutSeconds")));
        return wanted.compareTo(LONGEST) > 0 ? LONGEST : wanted;
    }

    /** Returns true if the webhook supports dry-run requests. */
    boolean takesDryRun() {
        return List.of("None", "NoneOnDryRun").contains(Tree.text(tree, "sideEffects"));
    }

    boolean wantsToSeeChanges() {
        return Tree.text(tree, "reinvocationPolicy").equals("IfNeeded");
    }

    /** Returns the first AdmissionReview version that both the webhook and this server support. */
    String reviewVersion() {
        return Tree.texts(tree, "admissionReviewVersions").stream()
                .filter(KNOWN_REVIEWS::contains)
                .findFirst()
                .orElse(KNOWN_REVIEWS.getFirst());
    }

    WebhookAddress address() {
        return address;
    }
}
