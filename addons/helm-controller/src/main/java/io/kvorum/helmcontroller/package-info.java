/** HelmChart and HelmChartConfig, as K3s has them: a Job runs Helm for each. */
@NullMarked
package io.kvorum.helmcontroller;

import org.jspecify.annotations.NullMarked;
