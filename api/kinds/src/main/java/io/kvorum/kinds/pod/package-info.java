/** Defaults and validation of pod specs and pod templates. */
@NullMarked
package io.kvorum.kinds.pod;

import org.jspecify.annotations.NullMarked;
