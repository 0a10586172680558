/** Disruption budgets. */
@NullMarked
package io.kvorum.kinds.policy;

import org.jspecify.annotations.NullMarked;
