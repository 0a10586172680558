/** Judges facts. The checks are pure functions. */
@NullMarked
package io.kvorum.status.doctor.check;

import org.jspecify.annotations.NullMarked;
