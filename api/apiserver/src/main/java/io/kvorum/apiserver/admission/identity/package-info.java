/** Admission plugins for certificates, nodes, RBAC and service accounts. */
@NullMarked
package io.kvorum.apiserver.admission.identity;

import org.jspecify.annotations.NullMarked;
