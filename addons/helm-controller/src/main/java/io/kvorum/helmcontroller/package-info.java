/** K3s-compatible HelmChart and HelmChartConfig resources. A Job runs Helm for each chart. */
@NullMarked
package io.kvorum.helmcontroller;

import org.jspecify.annotations.NullMarked;
