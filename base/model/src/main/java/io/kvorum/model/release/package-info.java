/** The releases beside which this one runs, and the expiry of the code that they need. */
@NullMarked
package io.kvorum.model.release;

import org.jspecify.annotations.NullMarked;
