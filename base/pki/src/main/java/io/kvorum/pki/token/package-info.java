/** Service account tokens: JSON Web Tokens that authenticate a pod as a service account. */
@NullMarked
package io.kvorum.pki.token;

import org.jspecify.annotations.NullMarked;
