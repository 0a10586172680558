/** Runs the checks of {@code k3s doctor}, and serves the facts that it requests from each server. */
@NullMarked
package io.kvorum.status.doctor;

import org.jspecify.annotations.NullMarked;
