/** Writes the support archive, without secrets. */
@NullMarked
package io.kvorum.status.doctor.bundle;

import org.jspecify.annotations.NullMarked;
