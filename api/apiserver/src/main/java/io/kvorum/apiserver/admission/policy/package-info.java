/** Admission policies: what users' expressions ask of requests. */
@NullMarked
package io.kvorum.apiserver.admission.policy;

import org.jspecify.annotations.NullMarked;
