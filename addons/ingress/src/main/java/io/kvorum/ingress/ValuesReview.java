package io.kvorum.ingress;

import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.event.EventRecorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Decides which values Traefik runs with, and reports the others as events. Not thread-safe. */
final class ValuesReview {
    private static final Logger LOG = LoggerFactory.getLogger(ValuesReview.class);

    private final ObjectApi api;
    private final Installation installation;
    private final CrdInstaller gatewayKinds;
    private final EventRecorder events;
    /** The last warning, with the resourceVersion of the object that the warning concerns. */
    private String reported = "";

    ValuesReview(ObjectApi api, Installation installation, CrdInstaller gatewayKinds, EventRecorder events) {
        this.api = api;
        this.installation = installation;
        this.gatewayKinds = gatewayKinds;
        this.events = events;
    }

    /** Values and the objects that they describe. */
    record Choice(AcceptedValues values, Release release) {
        static Choice of(AcceptedValues values, ClusterState site) {
            return new Choice(values, Release.of(values, site));
        }
    }

    /**
     * Returns the configured values if they can be applied, or else the previous values. If neither is available, Traefik is not
     * installed.
     */
    Optional<Choice> choose(Optional<HelmChartConfig> config, ClusterState site, boolean isUpgrading) {
        Optional<AcceptedValues> previous = installation.acceptedValues();
        if (config.isEmpty() && previous.isPresent() && !isConfigurationServed()) {
            return previous.map(values -> Choice.of(values, site));
        }
        Optional<ObjectNode> readable = Optional.empty();
        try {
            ObjectNode given = config.map(object -> object.chartValues(api)).orElseGet(Json::object);
            readable = Optional.of(given);
            AcceptedValues values = previous.map(accepted -> accepted.changedTo(given))
                    .orElseGet(() -> new AcceptedValues(given, isUpgrading, isUpgrading));
            Choice choice = Choice.of(values, site);
            if (!previous.equals(Optional.of(values))) {
                validate(choice.release(), values);
            }
            report(config, "UnsupportedValues", remarks(choice.release(), values));
            return Optional.of(choice);
        } catch (InvalidValues e) {
            // unreadable values may restrict access, so they are never replaced by the defaults
            Optional<Choice> fallback = previous.isEmpty() && isUpgrading
                    ? readable.flatMap(given -> ifValid(AcceptedValues.asNginxReadThem(given), site))
                    : previous.map(values -> Choice.of(values, site));
            report(
                    config,
                    "ValuesRejected",
                    "%s; %s until the values are corrected"
                            .formatted(e.getMessage(), outcome(fallback.isPresent(), isUpgrading)));
            return fallback;
        }
    }

    private static String outcome(boolean hasFallback, boolean isUpgrading) {
        if (hasFallback) {
            return "the previous configuration stays";
        }
        return isUpgrading ? "nginx keeps serving its last routes" : "Traefik is not installed";
    }

    /**
     * Returns true if the API serves the HelmChartConfig kind. While the kind is not served, a missing HelmChartConfig does not mean
     * that the user has deleted it.
     */
    private boolean isConfigurationServed() {
        return api.findAt(ApiResource.of(HelmChartConfig.class).pathIn(Names.NAMESPACE))
                .isPresent();
    }

    private Optional<Choice> ifValid(AcceptedValues values, ClusterState site) {
        try {
            Choice choice = Choice.of(values, site);
            validate(choice.release(), values);
            return Optional.of(choice);
        } catch (InvalidValues e) {
            return Optional.empty();
        }
    }

    private void validate(Release release, AcceptedValues values) {
        // nginx also ignored unsupported values that restrict access, so the upgrade allows no new access
        if (!release.restricting().isEmpty() && !values.keepsPlacement()) {
            throw new InvalidValues(
                    "unsupported values that could restrict access: " + String.join(", ", release.restricting()));
        }
        if (release.hasGatewayApi()) {
            gatewayKinds.ensure();
        }
        installation.validate(release.manifests());
    }

    private static String remarks(Release release, AcceptedValues values) {
        List<String> remarks = new ArrayList<>();
        if (!release.unsupported().isEmpty()) {
            remarks.add("unsupported values have no effect: " + String.join(", ", release.unsupported()));
        }
        if (!values.effective().equals(values.values())) {
            remarks.add(
                    "the values for image, placement, persistence and ACME, which nginx ignored, take effect at the next change of any value");
        }
        return String.join("; ", remarks);
    }

    private void report(Optional<HelmChartConfig> config, String reason, String message) {
        String current =
                config.map(object -> object.getMetadata().getResourceVersion()).orElse("") + message;
        if (!message.isEmpty() && !current.equals(reported)) {
            LOG.atWarn()
                    .addKeyValue("reason", message)
                    .log("not all values of the HelmChartConfig traefik are applied");
            config.ifPresent(object -> events.warning(object, reason, message));
        }
        reported = current;
    }
}
