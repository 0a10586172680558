/** The bundled crictl, a command-line client for the container runtime. */
@NullMarked
package io.kvorum.crictl;

import org.jspecify.annotations.NullMarked;
