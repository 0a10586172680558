/** The pod workers, which run each pod's sync loop: observe, plan, act, report. */
@NullMarked
package io.kvorum.kubelet.pod;

import org.jspecify.annotations.NullMarked;
