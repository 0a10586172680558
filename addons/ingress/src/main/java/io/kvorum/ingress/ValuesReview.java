package io.kvorum.ingress;

import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Decides which values Traefik runs with, and reports the others in events and in the cluster status. Not thread-safe. */
final class ValuesReview {
    private static final Logger LOG = LoggerFactory.getLogger(ValuesReview.class);

    private final ObjectApi api;
    private final Installation installation;
    private final CrdInstaller gatewayKinds;
    private final EventRecorder events;
    private final LongSupplier nanoTime;
    /** The last warning, with the resourceVersion of the object that the warning concerns. */
    private String reported = "";

    private long reportedNanos;

    ValuesReview(
            ObjectApi api,
            Installation installation,
            CrdInstaller gatewayKinds,
            EventRecorder events,
            LongSupplier nanoTime) {
        this.api = api;
        this.installation = installation;
        this.gatewayKinds = gatewayKinds;
        this.events = events;
        this.nanoTime = nanoTime;
    }

    /** Values and the objects that they describe. */
    record Choice(ObjectNode values, Release release) {
        static Choice of(ObjectNode values, ClusterState site) {
            return new Choice(values, Release.of(values, site));
        }
    }

    /**
     * Returns the configured values if they can be applied, or else the previous values. If neither is available, Traefik is not
     * installed.
     */
    Optional<Choice> choose(Optional<HelmChartConfig> config, ClusterState site) {
        Optional<ObjectNode> previous = installation.acceptedValues();
        if (config.isEmpty() && previous.isPresent() && !isConfigurationServed()) {
            return previous.flatMap(values -> ifRendered(values, site));
        }
        try {
            ObjectNode values = config.map(object -> object.chartValues(api)).orElseGet(Json::object);
            Choice choice = Choice.of(values, site);
            // Compares the text, because a number has another node type after it has been stored.
            if (!previous.map(ObjectNode::toString).equals(Optional.of(values.toString()))) {
                Optional<String> reason = previous.flatMap(accepted -> reasonToHoldBack(accepted, choice, site));
                if (reason.isPresent()) {
                    reportNotApplied(config, "ValuesHeldBack", reason.get(), true);
                    return previous.flatMap(accepted -> ifRendered(accepted, site));
                }
                validate(choice.release());
            }
            report(
                    config,
                    "UnsupportedValues",
                    String.join("; ", choice.release().unapplied().warnings()));
            ProblemReport.VALUES.clear(api);
            return Optional.of(choice);
        } catch (InvalidValues e) {
            // unreadable values may restrict access, so they are never replaced by the defaults
            reportNotApplied(config, "ValuesRejected", String.valueOf(e.getMessage()), previous.isPresent());
            return previous.flatMap(values -> ifRendered(values, site));
        }
    }

    /** An unknown key may be a misspelling of the restriction that the update removes. */
    private static Optional<String> reasonToHoldBack(ObjectNode previous, Choice update, ClusterState site) {
        UnappliedValues unapplied = update.release().unapplied();
        List<String> removed =
                unapplied.unknown().isEmpty() ? List.of() : new RemovedRestrictions(update, site).since(previous);
        return removed.isEmpty()
                ? Optional.empty()
                : Optional.of("the update removes %s, and has unknown keys: %s"
                        .formatted(String.join(", ", removed), unapplied.describeUnknown()));
    }

    /** Empty if only another release can read the values. Traefik's objects then remain as they are. */
    private static Optional<Choice> ifRendered(ObjectNode values, ClusterState site) {
        try {
            return Optional.of(Choice.of(values, site));
        } catch (InvalidValues e) {
            return Optional.empty();
        }
    }

    /**
     * Returns true if the API serves the HelmChartConfig kind. While the kind is not served, a missing HelmChartConfig does not mean
     * that the user has deleted it.
     */
    private boolean isConfigurationServed() {
        return api.findAt(ApiResource.of(HelmChartConfig.class).pathIn(Names.NAMESPACE))
                .isPresent();
    }

    private void validate(Release release) {
        if (release.hasGatewayApi()) {
            gatewayKinds.ensure();
        }
        release.unapplied().rejectRestricting();
        installation.validate(release.manifests());
    }

    /** The status omits the cause, which may quote a value. */
    private void reportNotApplied(Optional<HelmChartConfig> config, String reason, String cause, boolean hasPrevious) {
        String outcome = hasPrevious ? "the previous configuration stays" : "Traefik is not installed";
        report(config, reason, "%s; %s until the values are corrected".formatted(cause, outcome));
        ProblemReport.VALUES.publish(
                api,
                "the values of the HelmChartConfig traefik are not applied (%s), and %s".formatted(reason, outcome));
    }

    private void report(Optional<HelmChartConfig> config, String reason, String message) {
        String current =
                config.map(object -> object.getMetadata().getResourceVersion()).orElse("") + message;
        boolean isNew = !current.equals(reported);
        if (!message.isEmpty() && isNew) {
            LOG.atWarn()
                    .addKeyValue("reason", message)
                    .log("not all values of the HelmChartConfig traefik are applied");
        }
        long now = nanoTime.getAsLong();
        if (!message.isEmpty() && (isNew || now - reportedNanos >= RolloutMonitor.REPEAT.toNanos())) {
            config.ifPresent(object -> events.warning(object, reason, message));
            reportedNanos = now;
        }
        reported = current;
    }
}
