/** Admission control, the fourth request stage: mutates and validates objects before they are stored. */
@NullMarked
package io.kvorum.apiserver.admission;

import org.jspecify.annotations.NullMarked;
