/** Audit logging: writes events in upstream's format to a file, according to a policy. */
@NullMarked
package io.kvorum.apiserver.audit;

import org.jspecify.annotations.NullMarked;
