/** Approves, signs and deletes CertificateSigningRequests. */
@NullMarked
package io.kvorum.controllers.certificates;

import org.jspecify.annotations.NullMarked;
