/** Installs Traefik as K3s does, configured by the HelmChartConfig {@code traefik}. */
@NullMarked
package io.kvorum.ingress;

import org.jspecify.annotations.NullMarked;
