/** The kubelet's HTTPS API: logs, exec, port forwarding and metrics. */
@NullMarked
package io.kvorum.kubelet.server;

import org.jspecify.annotations.NullMarked;
