package io.kvorum.ingress;

import io.kvorum.client.ApiResource;
import io.kvorum.client.EventRecorder;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Decides which values Traefik runs with, and reports the others as events. Used by one thread. */
final class ValuesReview {
    private static final Logger LOG = LoggerFactory.getLogger(ValuesReview.class);

    private final ObjectApi api;
    private final Installation installation;
    private final Definitions gatewayKinds;
    private final EventRecorder events;
    /** The last warning, with the resourceVersion of the object that it is about. */
    private String reported = "";

    ValuesReview(ObjectApi api, Installation installation, Definitions gatewayKinds, EventRecorder events) {
        this.api = api;
        this.installation = installation;
        this.gatewayKinds = gatewayKinds;
        this.events = events;
    }

    /** Returns the configured values if they can be applied, or else the previous ones. Without either, Traefik is not installed. */
    Optional<AcceptedValues> choose(Optional<HelmChartConfig> config, Site site, boolean isUpgrading) {
        Optional<AcceptedValues> previous = installation.acceptedValues();
        if (config.isEmpty() && previous.isPresent() && !isConfigurationServed()) {
            return previous;
        }
        ObjectNode given = Json.object();
        try {
            config.ifPresent(object -> given.setAll(object.chartValues(api)));
            AcceptedValues values = previous.map(accepted -> accepted.changedTo(given))
                    .orElseGet(() -> new AcceptedValues(given, isUpgrading, isUpgrading));
            Release release = Release.of(values, site);
            if (!previous.equals(Optional.of(values))) {
                validate(release, values);
            }
            report(config, "UnsupportedValues", remarks(release, values));
            return Optional.of(values);
        } catch (InvalidValues e) {
            String outcome = previous.isPresent() || isUpgrading
                    ? "the previous configuration stays"
                    : "Traefik is not installed";
            report(config, "ValuesRejected", e.getMessage() + "; " + outcome + " until the values are corrected");
            return previous.isEmpty() && isUpgrading ? ifValid(AcceptedValues.asNginxReadThem(given), site) : previous;
        }
    }

    /** While the kind is not served, a missing object does not mean that the user has deleted it. */
    private boolean isConfigurationServed() {
        return api.findAt(ApiResource.of(HelmChartConfig.class).pathIn(Names.NAMESPACE))
                .isPresent();
    }

    private Optional<AcceptedValues> ifValid(AcceptedValues values, Site site) {
        try {
            validate(Release.of(values, site), values);
            return Optional.of(values);
        } catch (InvalidValues e) {
            return Optional.empty();
        }
    }

    private void validate(Release release, AcceptedValues values) {
        // nginx ignored such values as well, so the upgrade opens nothing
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
