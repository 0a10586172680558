/** SPDY/3.1 as kubelets and container runtimes use it for exec, attach and port-forward. */
@NullMarked
package io.kvorum.spdy;

import org.jspecify.annotations.NullMarked;
