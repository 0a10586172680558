/** The facts that the probes gather and the checks judge. */
@NullMarked
package io.kvorum.status.doctor.facts;

import org.jspecify.annotations.NullMarked;
