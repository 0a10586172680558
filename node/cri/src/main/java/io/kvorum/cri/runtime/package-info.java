/** Generated messages of the Container Runtime Interface. */
@NullMarked
package io.kvorum.cri.runtime;

import org.jspecify.annotations.NullMarked;
