/** The kubelet's reads from and writes to the API server. */
@NullMarked
package io.kvorum.kubelet.api;

import org.jspecify.annotations.NullMarked;
