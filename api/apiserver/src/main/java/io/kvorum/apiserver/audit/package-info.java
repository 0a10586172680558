/** Who asked for what, and what came of it: events in upstream's form, by a policy, in a file. */
@NullMarked
package io.kvorum.apiserver.audit;

import org.jspecify.annotations.NullMarked;
