package io.kvorum.status.doctor.facts;

import java.util.List;

/** The admission webhooks, and the results of dry-run writes. No writes are tried if there are no webhooks. */
public record WebhookFacts(List<Webhook> webhooks, List<DryRun> dryRuns) {
    public WebhookFacts {
        webhooks = List.copyOf(webhooks);
        dryRuns = List.copyOf(dryRuns);
    }

    /**
     * One webhook of a configuration.
     *
     * @param resource the configuration's resource in the singular, as kubectl accepts it
     * @param service its Service as {@code NAMESPACE/NAME}; empty if it has a URL
     * @param lacksEndpoints true if that Service is missing or has no ready endpoint
     */
    public record Webhook(
            String resource,
            String configuration,
            String name,
            boolean failsClosed,
            String service,
            Fact<Boolean> lacksEndpoints) {}

    /** A dry-run create of an object such as {@code a Pod in default}. */
    public record DryRun(String object, Fact<Outcome> outcome) {}

    /** The HTTP status of a write, and the message of a rejection. */
    public record Outcome(int status, String message) {}
}
