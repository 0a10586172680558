/** ValidatingAdmissionPolicy and MutatingAdmissionPolicy. */
@NullMarked
package io.kvorum.apiserver.admission.policy;

import org.jspecify.annotations.NullMarked;
