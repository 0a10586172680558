package io.kvorum.helmcontroller;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the server's configuration says of the Jobs that run Helm.
 *
 * @param image for charts that name none
 * @param apiPort of each server, for charts that run before there is a pod network
 * @param resources of the container, in JSON; null for none
 * @param environment such as {@code HTTPS_PROXY}
 */
public record HelmSettings(
        String image, int apiPort, @Nullable String resources, Map<String, String> environment) {
    /** Comes with the distribution, under the name of K3s's image, which does the same. */
    public static final String IMAGE = "rancher/klipper-helm:v0.10.0-build20260513";

    public HelmSettings {
        environment = Map.copyOf(environment);
    }
}
