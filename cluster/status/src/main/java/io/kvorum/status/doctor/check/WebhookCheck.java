package io.kvorum.status.doctor.check;

import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.WebhookFacts;
import java.util.List;
import java.util.Optional;

/** Finds admission webhooks that block writes. A webhook that rejects only some objects enforces a policy, and is not reported. */
final class WebhookCheck {
    private WebhookCheck() {}

    static CheckResult judge(String self, Fact<WebhookFacts> fact) {
        var result = new ResultBuilder("webhooks");
        result.require("webhook configurations", fact).ifPresent(facts -> {
            facts.webhooks()
                    .forEach(webhook -> problem(result, webhook, facts.dryRuns())
                            .ifPresent(problem -> result.add(new Finding(
                                    Finding.Severity.ERROR,
                                    "webhook %s %s".formatted(webhook.name(), problem),
                                    "The API server rejects the writes that it matches, which can include those that would repair it. Repair its backend, or save and delete its configuration. Its rules are not enforced until you apply that again.",
                                    self,
                                    "kubectl get %1$s %2$s -o yaml > %3$s && kubectl delete %1$s %2$s"
                                            .formatted(
                                                    webhook.resource(),
                                                    FixCommands.quote(webhook.configuration()),
                                                    FixCommands.quote(webhook.configuration() + ".yaml"))))));
            for (WebhookFacts.DryRun write : facts.dryRuns()) {
                String subject = "dry run of " + write.object();
                result.require(subject, write.outcome())
                        .filter(WebhookCheck::isInconclusive)
                        .ifPresent(outcome -> result.skip(subject, outcome.message()));
            }
        });
        return result.build("no admission webhook blocks writes");
    }

    private static Optional<String> problem(
            ResultBuilder result, WebhookFacts.Webhook webhook, List<WebhookFacts.DryRun> writes) {
        if (webhook.failsClosed()
                && result.require(webhook.name(), webhook.lacksEndpoints()).orElse(false)) {
            return Optional.of("blocks writes: its Service %s has no ready endpoint".formatted(webhook.service()));
        }
        String failure = "failed calling webhook \"%s\": ".formatted(webhook.name());
        String removal = "; to remove the webhook, run: kubectl delete %s %s"
                .formatted(webhook.resource(), webhook.configuration());
        for (WebhookFacts.DryRun write : writes) {
            String message = message(write);
            if (message.contains(failure) && message.endsWith(removal)) {
                return Optional.of("blocks the creation of %s: %s"
                        .formatted(
                                write.object(),
                                message.substring(message.indexOf(failure) + failure.length())
                                        .replace(removal, "")));
            }
        }
        String denial = "admission webhook \"%s\" denied the request".formatted(webhook.name());
        return !writes.isEmpty()
                        && writes.stream().allMatch(write -> message(write).contains(denial))
                ? Optional.of("denies all dry-run writes, including those in kube-system")
                : Optional.empty();
    }

    private static boolean isInconclusive(WebhookFacts.Outcome outcome) {
        boolean isPolicy = outcome.status() == 403
                || outcome.status() == 422
                || outcome.message().contains("denied the request");
        return outcome.status() >= 300 && !isPolicy && !outcome.message().contains("failed calling webhook");
    }

    private static String message(WebhookFacts.DryRun write) {
        return write.outcome().known().map(WebhookFacts.Outcome::message).orElse("");
    }
}
