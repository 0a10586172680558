package io.kvorum.helmcontroller;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The server's settings for the Jobs that run Helm.
 *
 * @param image the default Job image
 * @param apiPort the servers' API port, for bootstrap charts that run before the pod network exists
 * @param resources the container's resources as JSON; null for none
 * @param environment variables such as {@code HTTPS_PROXY}
 */
public record HelmSettings(
        String image, int apiPort, @Nullable String resources, Map<String, String> environment) {
    /** The bundled image. It has the name and behavior of K3s's image. */
    public static final String IMAGE = "rancher/klipper-helm:v0.10.0-build20260513";

    public HelmSettings {
        environment = Map.copyOf(environment);
    }
}
