/** Reads HelmCharts that K3s or earlier releases have stored. */
@NullMarked
package io.kvorum.helmcontroller.migration;

import org.jspecify.annotations.NullMarked;
