/** API Priority and Fairness: which requests are answered at once, which wait, and which are sent away. */
@NullMarked
package io.kvorum.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
